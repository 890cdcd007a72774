package kubelet

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/pod"
)

// Rejection describes why a kubelet refused to admit a pod that is bound to its
// node (upstream: HandlePodAdditions, rejectPod).
type Rejection struct {
	// Reason and Message are the reason and message of the rejection event.
	// Reason also becomes the pod's status.reason.
	Reason, Message string
}

// reject returns the decision for a pod that fails admission. If an earlier kubelet admitted the
// pod, its running containers are stopped with the minimum grace period. The pod then becomes
// Failed, with no container statuses (upstream: HandlePodCleanups, SyncTerminatingRuntimePod).
func (s *podSync) reject(r *Rejection) Decision {
	for i := range s.size {
		run := s.run(i)
		s.alive = s.alive || run.alive()
		if run.alive() && !run.Stopping {
			s.note(noteKilling, i, "")
			s.order(Action{Kind: Stop, Container: i, Grace: minimumGraceSeconds * time.Second, PodGraceSeconds: minimumGraceSeconds})
		}
	}
	d := Decision{Status: *s.old, IsOver: true, Actions: s.actions}
	if !s.alive {
		d.Status, d.StatusChanged, d.Remove = s.rejected(r), true, s.pod.DeletionTimestamp != nil
		s.because(ruleAdmission, "the kubelet did not run the pod: {0}", jobsim.NameArg(r.Reason))
	}
	d.Events, d.Why = s.pool.Events(s.events), s.pool.Reasons(s.why)
	return d
}

// rejected returns the status of a pod that failed admission.
func (s *podSync) rejected(r *Rejection) pod.Status {
	status := pod.Status{
		ObservedGeneration: s.pod.Generation, Phase: pod.Failed, Reason: r.Reason, Message: "Pod was rejected: " + r.Message,
		QOSClass: s.old.QOSClass, StartTime: s.old.StartTime,
	}
	for _, c := range s.old.Conditions {
		if !podrules.IsKubeletCondition(c.Type) {
			status.Conditions = append(status.Conditions, c)
		}
	}
	if status.StartTime == nil {
		status.StartTime = s.pool.Time(apitime.Whole(s.now))
	}
	return status
}
