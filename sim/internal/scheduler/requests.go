package scheduler

import (
	"errors"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/events"
	"github.com/jobsim/jobsim/sim/internal/nodes"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// These are the reasons of a PodScheduled condition that is false.
const (
	reasonUnschedulable  = "Unschedulable"
	reasonSchedulerError = "SchedulerError"
)

// Every flushPeriod, Kubernetes retries the pods that have been unschedulable for maxUnschedulable
// (upstream: DefaultPodMaxInUnschedulablePodsDuration, flushUnschedulablePodsLeftover). This package
// does so only if the pod's condition could not be stored. Other pods have nothing new to report.
const (
	maxUnschedulable = 5 * time.Minute
	flushPeriod      = 30 * time.Second
)

// requestDelays are the delays between the tries of a request (client-go: retry.DefaultBackoff,
// without the jitter).
var requestDelays = [...]time.Duration{10 * time.Millisecond, 50 * time.Millisecond, 250 * time.Millisecond}

// podBackoff is the delay between failed scheduling attempts (upstream: calculateBackoffDuration).
var podBackoff = backoff.Exponential{Initial: time.Second, Max: 10 * time.Second}

// backoffDelay returns how long a pod waits after consecutive failed attempts. At each whole
// second, the scheduler takes the pods whose backoff ended in the previous second (upstream:
// isEntityBackingoff).
func (s *Scheduler) backoffDelay(failures int) time.Duration {
	now := s.opts.Loop.Now()
	return apitime.Whole(now.Add(podBackoff.After(failures))).Add(time.Second).Sub(now)
}

// isRetriable reports whether a failed request may soon succeed (upstream: Retriable).
func isRetriable(err error) bool {
	return errors.Is(err, apiserver.ErrConnectionRefused) || apiserver.HasReason(err, "InternalError") || apiserver.HasReason(err, "ServiceUnavailable")
}

func (s *Scheduler) bind(r *store.Pod, n *nodes.Node) error {
	if now := s.opts.Loop.Timestamp(); len(s.scheduled) == 0 || !s.scheduled[0].LastTransitionTime.Equal(now) {
		s.scheduled = []pod.Condition{{Type: pod.Scheduled, Status: jobsim.ConditionTrue, LastTransitionTime: now}}
	}
	if err := s.opts.Client.Bind(r, n.Name, s.scheduled); err != nil {
		return err
	}
	s.opts.Events.RecordShared(r, s.scheduledNote(n))
	return nil
}

func (s *Scheduler) scheduledNote(n *nodes.Node) *jobsim.EventNote {
	note := s.notes[n]
	if note == nil {
		note = &jobsim.EventNote{Type: jobsim.EventNormal, Reason: "Scheduled", Message: "Successfully assigned " + events.ObjectName + " to " + n.Name}
		field.Put(&s.notes, n, note)
	}
	return note
}

// bindFailures counts a pod's failed bind requests in the current attempt, and its failed attempts.
type bindFailures struct{ requests, attempts int }

// retryBinding retries a failed binding, either soon as part of the same attempt or after the
// backoff (upstream: BindPod, handleBindingCycleError). Another pod may take the capacity
// meanwhile.
func (s *Scheduler) retryBinding(r *store.Pod, err error) {
	f := s.bindFailures[r]
	if isRetriable(err) && f.requests < len(requestDelays) {
		s.scheduleAfter(r, requestDelays[f.requests])
		f.requests++
	} else {
		f = bindFailures{attempts: f.attempts + 1}
		s.scheduleAfter(r, s.backoffDelay(f.attempts))
		s.reportFailure(r, reasonSchedulerError, `running Bind plugin "DefaultBinder": `+err.Error())
	}
	field.Put(&s.bindFailures, r, f)
}

func (s *Scheduler) warn(r *store.Pod, message string) {
	s.opts.Events.Record(r, jobsim.EventNote{Type: jobsim.EventWarning, Reason: "FailedScheduling", Message: message})
}

// reportFailure records an event, and updates the pod's PodScheduled condition if the message is
// new (upstream: handleSchedulingFailure).
func (s *Scheduler) reportFailure(r *store.Pod, reason, message string) {
	s.warn(r, message)
	if old := r.Get().Status.Condition(pod.Scheduled); old == nil || old.Message != message {
		s.setCondition(r, 0, pod.Condition{
			Type: pod.Scheduled, Status: jobsim.ConditionFalse, Reason: reason, Message: message,
			LastTransitionTime: s.opts.Loop.Timestamp(), ObservedGeneration: 1,
		})
	}
}

// setCondition stores a condition of an unbound pod. failures counts the failed tries so far. If
// all tries fail, the pod is requeued after maxUnschedulable (upstream: updatePod, PatchPodStatus).
func (s *Scheduler) setCondition(r *store.Pod, failures int, condition pod.Condition) {
	if r.Removed() || r.Get().Spec.NodeName != "" {
		return
	}
	switch err := s.opts.Client.SetPodCondition(r, condition); {
	case err == nil:
	case failures < len(requestDelays) && (isRetriable(err) || apiserver.HasReason(err, apiserver.ReasonConflict)):
		s.opts.Loop.AfterFunc(requestDelays[failures], func() { s.setCondition(r, failures+1, condition) })
	default:
		s.retryIfWaitingAfter(r, maxUnschedulable+flushPeriod-s.opts.Loop.Elapsed()%flushPeriod)
	}
}
