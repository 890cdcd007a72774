package kubelet

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
)

// epoch is the simulated time at which the tests begin. It is a whole second.
var epoch = time.Date(2026, 1, 5, 9, 0, 0, 0, time.UTC)

// at returns epoch plus d.
func at(d time.Duration) time.Time { return epoch.Add(d) }

// sec returns epoch plus n seconds.
func sec(n float64) time.Time { return at(time.Duration(n * float64(time.Second))) }

// onePod returns a scheduled, Pending pod with the given restart policy and one container named "main".
func onePod(policy pod.RestartPolicy) *pod.Pod {
	grace := int64(30)
	return &pod.Pod{
		ObjectMeta: jobsim.ObjectMeta{Name: "pi-x", Namespace: "default", UID: "u1", Generation: 1},
		Spec: pod.Spec{
			Containers:                    []pod.Container{{Name: "main", Image: "perl", ImagePullPolicy: pod.PullIfNotPresent}},
			RestartPolicy:                 policy,
			TerminationGracePeriodSeconds: &grace,
		},
		Status: pod.Status{
			Phase:      pod.Pending,
			Conditions: []pod.Condition{{Type: pod.Scheduled, Status: jobsim.ConditionTrue, LastTransitionTime: epoch}},
		},
	}
}
