package kubelet

import (
	"time"

	"github.com/jobsim/jobsim/internal/share"
	"github.com/jobsim/jobsim/pod"
)

func init() { share.NewKubelet = func() any { return new(pool) } }

// pool lets pods that go the same way at the same time share the equal parts of
// their Decisions, instead of having a copy each, which is some 3 kB. It changes no value:
// [Kubelet.Sync] returns equal Decisions.
//
// What is equal is found by its address. So the lists and pointers of a pod that was
// observed with a pool are never written to: a change puts new ones in their place, as
// with the objects in a cache.
//
// The zero pool is ready for use. It must not be used by two goroutines at once.
type pool struct {
	parts share.Pool
	// latest are what the latest Syncs came to: in a Job with many pods most are in
	// a situation in which another has just been.
	latest [4]remembered
	next   int // of latest, the one to be overwritten
}

// Sync decides as the Kubelet does. A nil pool shares nothing.
func (p *pool) Sync(k Kubelet, o Observation) Decision {
	if p == nil || o.Pod == nil || o.Rebooted || o.Rejection != nil || o.Cadence != nil {
		return k.Sync(o)
	}
	var in situation
	common := in.find(k, &o)
	if common {
		if d := p.recall(&in); d != nil {
			return *d
		}
	}
	s := newPodSync(k, &o, &p.parts)
	d := s.decide()
	if common && !s.named {
		p.remember(&in, &d)
	}
	return d
}

// remembered is a Sync of which the next pod may have the decision as well.
type remembered struct {
	in       situation
	decision Decision
}

// situation is all that the decision about a pod follows from which has one
// container and is not being deleted, as long as no text of the decision names
// the pod.
type situation struct {
	kubelet    Kubelet
	now        time.Time
	run        Run
	generation int64
	// container is the pod's only one; pods of one template have it in common.
	container       *pod.Container
	restartPolicy   pod.RestartPolicy
	deadline, grace *int64
	status          statusKey
}

// statusKey stands for a status. Lists are equal if they are the same.
type statusKey struct {
	observedGeneration int64
	phase              pod.Phase
	reason, message    string
	hostIP, podIP, qos string
	startTime          *time.Time
	conditions         *pod.Condition
	containers         *pod.ContainerStatus
	nConditions        int
	nContainers        int
}

// find makes it the situation of a pod, and reports whether another one may be in it, too.
func (in *situation) find(k Kubelet, o *Observation) bool {
	p, old := o.Pod, &o.Pod.Status
	if o.Eviction != nil || len(p.Spec.Containers) != 1 || len(p.Spec.InitContainers) != 0 || len(o.Runs) != 1 ||
		p.DeletionTimestamp != nil || len(old.InitContainerStatuses) != 0 {
		return false
	}
	*in = situation{
		kubelet: k, now: o.Now, run: o.Runs[0], generation: p.Generation,
		container: &p.Spec.Containers[0], restartPolicy: p.Spec.RestartPolicy,
		deadline: p.Spec.ActiveDeadlineSeconds, grace: p.Spec.TerminationGracePeriodSeconds,
		status: statusKey{
			observedGeneration: old.ObservedGeneration, phase: old.Phase, reason: old.Reason, message: old.Message,
			hostIP: old.HostIP, podIP: old.PodIP, qos: old.QOSClass, startTime: old.StartTime,
			conditions: first(old.Conditions), containers: first(old.ContainerStatuses),
			nConditions: len(old.Conditions), nContainers: len(old.ContainerStatuses),
		},
	}
	return true
}

func first[T any](list []T) *T {
	if len(list) == 0 {
		return nil
	}
	return &list[0]
}

// recall returns the decision that was remembered for a situation; nil: none.
func (p *pool) recall(in *situation) *Decision {
	for i := range p.latest {
		if p.latest[i].in == *in {
			return &p.latest[i].decision
		}
	}
	return nil
}

// remember keeps a decision for pods that come into the same situation.
func (p *pool) remember(in *situation, d *Decision) {
	p.latest[p.next] = remembered{*in, *d}
	p.next = (p.next + 1) % len(p.latest)
}
