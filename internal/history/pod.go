package history

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/apitime"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// Pod is what the revisions of a pod show. A time that is zero is not known, or
// has not come.
type Pod struct {
	Common
	Spec pod.Spec
	// Exact is whether it is known when it was removed, and not only that.
	Exact bool
	// Bound is when it got its node.
	Bound time.Time
	// Unschedulable is why it had no node, as the scheduler said last.
	Unschedulable string
	// Ended is when it had succeeded or failed, by its containers. reported is when its status said so; zero: that is
	// not known.
	Ended, Reported time.Time
	// Stopping is when its deletion was asked for, and grace how long it may take.
	Stopping time.Time
	Grace    time.Duration
	Status   pod.Status // of the latest revision
	// Containers are those of the spec, init containers first.
	Containers []Container
	// Withdrawn is set by the caller if the Job controller or the garbage collector deleted the pod
	// before it ended. Such a pod is not replaced because of a failure.
	Withdrawn bool
}

// Container is what became of one container.
type Container struct {
	Name string
	// Init is set for an init container that is not a sidecar.
	Init, Sidecar bool
	// Runs are its runs, and waits what it waited for before and between them, each
	// until something else came.
	Runs  []Run
	Waits []Wait
}

// Run is one run of a container.
type Run struct {
	// Number is counted from 1.
	Number            int32
	Started, Finished time.Time
	// End is how it ended; nil: it has not.
	End *pod.ContainerStateTerminated
	// FailedProbe is "liveness" or "startup" if that probe stopped the run. Revisions do not show it.
	FailedProbe string
}

// Wait is a reason for which a container waits.
type Wait struct {
	// After is the number of the run after which it waits; 0: there was none.
	After           int32
	From            time.Time
	Reason, Message string
}

// Observe implements [Object].
func (f *Pod) Observe(v Revision) {
	p := v.Object.(*pod.Pod)
	if f.Created.IsZero() {
		for i := range p.Spec.InitContainers {
			c := &p.Spec.InitContainers[i]
			f.Containers = append(f.Containers, Container{Name: c.Name, Init: !c.IsSidecar(), Sidecar: c.IsSidecar()})
		}
		for i := range p.Spec.Containers {
			f.Containers = append(f.Containers, Container{Name: p.Spec.Containers[i].Name})
		}
	}
	f.Common.Observe(v)
	f.Spec, f.Status = p.Spec, p.Status
	var scheduled pod.Condition
	if c := p.Status.Condition(pod.Scheduled); c != nil {
		scheduled = *c
	}
	if f.Bound.IsZero() && p.Spec.NodeName != "" {
		f.Bound = v.moment(scheduled.LastTransitionTime)
	}
	if scheduled.Status == jobsim.ConditionFalse {
		f.Unschedulable = scheduled.Message
	}
	if f.Stopping.IsZero() && p.DeletionTimestamp != nil {
		f.Grace = graceOf(&p.ObjectMeta)
		f.Stopping = v.moment(p.DeletionTimestamp.Add(-f.Grace))
	}
	for c := range p.Status.AllContainers() {
		f.observeContainer(v, c)
	}
	if f.Ended.IsZero() && p.IsTerminal() {
		f.Ended = v.moment(f.LatestFinish())
		if v.Exact {
			f.Reported = v.At
		}
	}
	if v.Deleted {
		f.Removed, f.Exact = Later(v.At, f.Ended), v.Exact
	}
}

func (f *Pod) observeContainer(v Revision, s *pod.ContainerStatus) {
	for i := range f.Containers {
		if c := &f.Containers[i]; c.Name == s.Name {
			c.observe(v, s)
			return
		}
	}
}

// observe takes in the status of a container. LastTerminationState is the run before
// the one that State shows; while the container waits, State shows none, and
// RestartCount still counts up to the run that has ended (kubelet:
// convertToAPIContainerStatuses).
func (c *Container) observe(v Revision, s *pod.ContainerStatus) {
	number := s.RestartCount + 1
	previous := number - 1
	if s.State.Waiting != nil {
		previous = number
	}
	if t := s.LastTerminationState.Terminated; t != nil && previous > 0 {
		c.run(previous).finish(v, t)
	}
	switch {
	case s.State.Running != nil:
		c.run(number).start(v, s.State.Running.StartedAt)
	case s.State.Terminated != nil:
		c.run(number).finish(v, s.State.Terminated)
	case s.State.Waiting != nil:
		c.wait(v, s.State.Waiting, c.LatestRun())
	}
}

// Exited records the end of a run as the container runtime saw it, with exact times. Revisions
// can miss a run that is followed at once by the next.
func (c *Container) Exited(number int32, end *pod.ContainerStateTerminated, failedProbe string) {
	*c.run(number) = Run{Number: number, Started: end.StartedAt, Finished: end.FinishedAt, End: end, FailedProbe: failedProbe}
}

// run returns the run of that number, and adds it if it is new.
func (c *Container) run(number int32) *Run {
	i := len(c.Runs)
	for i > 0 && c.Runs[i-1].Number > number {
		i--
	}
	if i > 0 && c.Runs[i-1].Number == number {
		return &c.Runs[i-1]
	}
	c.Runs = append(c.Runs, Run{})
	copy(c.Runs[i+1:], c.Runs[i:])
	c.Runs[i] = Run{Number: number}
	return &c.Runs[i]
}

// LatestRun is the number of the latest run, which is how many there were: some may be
// in no revision, because two runs may follow each other within one. 0: there was none.
func (c *Container) LatestRun() int32 {
	if len(c.Runs) == 0 {
		return 0
	}
	return c.Runs[len(c.Runs)-1].Number
}

func (c *Container) wait(v Revision, w *pod.ContainerStateWaiting, after int32) {
	if n := len(c.Waits); n > 0 && c.Waits[n-1].Reason == w.Reason && c.Waits[n-1].After == after {
		c.Waits[n-1].Message = w.Message
		return
	}
	c.Waits = append(c.Waits, Wait{After: after, From: v.At, Reason: w.Reason, Message: w.Message})
}

func (r *Run) start(v Revision, stored time.Time) {
	if r.Started.IsZero() {
		r.Started = v.moment(stored)
	}
}

// finish notes the end of the run, the first time that it is seen.
func (r *Run) finish(v Revision, t *pod.ContainerStateTerminated) {
	if r.End != nil {
		return
	}
	r.End = t
	r.Finished = v.moment(t.FinishedAt)
	if r.Started.IsZero() {
		r.Started = t.StartedAt
	}
	// A container that could not be started has 1970 as its start (kubelet: a zero
	// time of the runtime).
	if r.Started.Unix() <= 0 || r.Started.After(r.Finished) {
		r.Started = r.Finished
	}
}

// LatestFinish is when the last of the containers ended; zero: not known.
func (f *Pod) LatestFinish() time.Time {
	var t time.Time
	for i := range f.Containers {
		for _, r := range f.Containers[i].Runs {
			t = Later(t, r.Finished)
		}
	}
	return t
}

// FirstStart is when the first of the containers started; zero: none has.
func (f *Pod) FirstStart() time.Time {
	var t time.Time
	for i := range f.Containers {
		for _, r := range f.Containers[i].Runs {
			t = Earlier(t, r.Started)
		}
	}
	return t
}

// Last implements [Object].
func (f *Pod) Last() time.Time { return Later(f.Over(), f.LatestFinish()) }

// Over is when the pod ended or was removed; zero: neither has come.
func (f *Pod) Over() time.Time {
	if !f.Ended.IsZero() {
		return f.Ended
	}
	return f.Removed
}

// Outcome implements [Object].
func (f *Pod) Outcome() Outcome {
	switch {
	case f.Status.Phase == pod.Succeeded:
		return Succeeded
	case f.Status.Phase == pod.Failed:
		return Failed
	}
	return f.Common.Outcome()
}

// Index is the completion index; empty: the pod has none.
func (f *Pod) Index() string { return f.Meta.Annotations[job.CompletionIndexAnnotation] }

func podTimes(o jobsim.Object) []*time.Time { return []*time.Time{new(o.(*pod.Pod).Status.Latest())} }

// graceOf is how long the deletion of an object may take.
func graceOf(m *jobsim.ObjectMeta) time.Duration {
	if m.DeletionGracePeriodSeconds == nil {
		return 0
	}
	return apitime.Seconds(max(0, *m.DeletionGracePeriodSeconds))
}

// IsPull reports whether a reason says that an image does not arrive (upstream:
// pkg/kubelet/images/types.go).
func IsPull(reason string) bool {
	switch reason {
	case pod.ReasonImagePullBackOff, pod.ReasonErrImagePull, pod.ReasonErrImageNeverPull, "InvalidImageName", "ErrRegistryUnavailable", "ImageInspectError":
		return true
	}
	return false
}

// WaitsAfter is whether the container waits for another run.
func (c *Container) WaitsAfter(r *Run) bool {
	n := len(c.Waits)
	return n > 0 && c.Waits[n-1].After == r.Number && c.Waits[n-1].Reason == pod.ReasonCrashLoopBackOff
}

// LatestFinishOfAll is when the last container ended, if all have.
func (f *Pod) LatestFinishOfAll() time.Time {
	var t time.Time
	for i := range f.Containers {
		n := len(f.Containers[i].Runs)
		if n > 0 && f.Containers[i].Runs[n-1].End == nil {
			return time.Time{}
		}
		if n > 0 {
			t = Later(t, f.Containers[i].Runs[n-1].Finished)
		}
	}
	return t
}

// PullWait is the first wait of a container for its image.
type PullWait struct {
	Wait
	Container string
}

// PullWaits returns the first wait of each container for its image.
func (f *Pod) PullWaits() []PullWait {
	var list []PullWait
	for _, c := range f.Containers {
		for _, w := range c.Waits {
			if IsPull(w.Reason) {
				list = append(list, PullWait{w, c.Name})
				break
			}
		}
	}
	return list
}
