package diagnosis

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/history"
)

// A Snapshot is the state of a Job and its pods according to one export.
type Snapshot struct {
	// Job is empty if only the pods were exported.
	Job history.Job
	// Pods are in order of creation. Missing counts the other pods in the Job's status.
	Pods    []SavedPod
	Missing history.PodCounts
	// Gone lists the pods that only events show, if their events end with a problem.
	Gone []Finding
	// Unexported is the problem of the newest pod, if that pod is active and only its events were exported.
	Unexported Finding
	// Refusal is the API server's latest refusal to create a pod, if no pod has been created or has
	// ended since, and the Job needed one.
	Refusal Finding
	// LacksPodsSince is when a pod was last created or ended, if the Job has fewer active pods than it
	// wants. Otherwise it is zero.
	LacksPodsSince time.Time
	// HasEvents is set if the export has an event of the Job or of one of its pods.
	HasEvents bool
}

// A Finding is a cause in an export. Its Kind is empty if nothing was found.
type Finding struct {
	Cause
	// Pod is the name of the pod, if the cause is about one.
	Pod string
	// Since is when the wait began, if the cause is a wait and that is known.
	Since time.Time
}

// SavedPod is an exported pod.
type SavedPod struct {
	Pod
	History *history.Pod
	// State says what the pod is doing. Its Kind is empty if the pod has ended.
	State Finding
	// RunningSince is when the first running container started, apart from sidecars, or zero.
	RunningSince time.Time
	// LastEvent has the reason and message of the pod's latest event, if it has any.
	LastEvent Cause
}

// NewSnapshot diagnoses an exported Job, which has its defaults or is nil. pods are in order of creation.
func NewSnapshot(j *job.Job, pods []*pod.Pod, events Events) *Snapshot {
	s := &Snapshot{}
	if j != nil {
		s.Job.Observe(history.Revision{At: history.LatestTime(j), Object: j})
	}
	var histories []*history.Pod
	for _, p := range pods {
		own := events.on(pod.Kind, &p.ObjectMeta)
		saved := s.diagnosePod(*p, own)
		s.Pods, histories, s.HasEvents = append(s.Pods, saved), append(histories, saved.History), s.HasEvents || len(own) > 0
	}
	if j != nil {
		s.Missing = s.Job.Missing(histories)
		s.diagnoseCreation(j, pods, events)
	}
	return s
}

func (s *Snapshot) diagnosePod(p pod.Pod, events []*jobsim.Event) SavedPod {
	h := &history.Pod{}
	h.Observe(history.Revision{At: history.LatestTime(&p), Object: &p})
	for i, c := range h.Containers { // the kubelet counts a restart when it loses track of a container that it stops
		if n := len(c.Runs); n == 2 && c.Runs[1].End != nil && c.Runs[1].End.Reason == pod.ReasonContainerStatusUnknown && c.Runs[0].End.Reason == pod.ReasonContainerStatusUnknown {
			h.Containers[i].Runs = c.Runs[:1]
		}
	}
	for _, e := range events {
		addEvent(h, e)
	}
	if p.IsTerminal() && h.Ended.Before(h.Stopping) { // the deletion did not end the pod
		p.DeletionTimestamp = nil
	}
	if c := Decision(&s.Job); p.DeletionTimestamp != nil {
		h.Withdrawn = c != nil && !h.Stopping.Before(c.At) || field.ValueOr(s.Job.Spec.Suspend, false)
	}
	// An export does not show whether a node that shut down was a spot node.
	saved := SavedPod{Pod: Pod{Pod: &p, Withdrawn: h.Withdrawn, NodeShutDown: true}, History: h}
	if n := len(events); n > 0 {
		saved.LastEvent = Cause{Reason: events[n-1].Reason, Message: events[n-1].Message}
	}
	if p.IsTerminal() {
		return saved
	}
	for _, c := range h.Containers {
		if n := len(c.Runs); n > 0 && c.Runs[n-1].End == nil && !c.Sidecar {
			saved.RunningSince = history.Earlier(saved.RunningSince, c.Runs[n-1].Started)
		}
	}
	saved.NodeLost = ShowsLostNode(&p)
	state := Present(h, saved.Pod)
	switch problem := lastProblem(events); {
	case state.Kind == Unschedulable && len(p.Spec.SchedulingGates) > 0:
		state = Cause{Kind: Gated, Reason: "SchedulingGated", Detail: p.Spec.SchedulingGates[0].Name}
	case state.Kind == Unschedulable:
		if c := p.Status.Condition(pod.Scheduled); c != nil {
			state.Reason = c.Reason
		}
	case state.Kind == Starting && h.FirstStart().IsZero() && (problem.Kind == FailedMount || problem.Kind == FailedSandbox):
		if c := p.Status.Condition("PodReadyToStartContainers"); c == nil || c.Status != jobsim.ConditionTrue {
			state = problem
		}
	}
	saved.State = Finding{Cause: state, Pod: p.Name}
	if p.Status.Phase != pod.Running {
		saved.State.Since = h.Created
	}
	return saved
}

// diagnoseCreation finds the Job's pods that no longer exist, and determines whether the Job can
// create the pods that it needs.
func (s *Snapshot) diagnoseCreation(j *job.Job, pods []*pod.Pod, all Events) {
	changed, active, known := field.ValueOr(j.Status.StartTime, j.CreationTimestamp), s.Missing.Active, map[string]bool{}
	for _, p := range s.Pods {
		changed, known[p.Name] = history.Later(changed, history.Later(p.History.Created, p.History.Ended)), true
		if !p.IsTerminal() && !p.Withdrawn {
			active++
		}
	}
	events := all.on(job.Kind, &j.ObjectMeta)
	for _, e := range events {
		s.HasEvents = true
		if name, ok := createdPod(e); ok {
			changed, s.Unexported = history.Later(changed, e.LastTimestamp), Finding{}
			if c := lastProblem(all.on(pod.Kind, &jobsim.ObjectMeta{Namespace: j.Namespace, Name: name})); !known[name] && c.Kind != "" {
				s.Gone = append(s.Gone, Finding{Cause: c, Pod: name})
				if s.Missing.Active > 0 && c.Blocks() {
					s.Unexported = Finding{Cause: c, Pod: name, Since: e.LastTimestamp}
				}
			}
		}
	}
	wanted := int(*j.Spec.Parallelism)
	found := job.Controller{}.Plan(job.Observation{Now: changed, Job: j, Pods: pods}).Findings
	if done := int(max(found.Succeeded, j.Status.Succeeded)); j.Spec.Completions != nil {
		failed, _ := job.ParseIndexes(field.ValueOr(j.Status.FailedIndexes, "")) // none if it is invalid
		wanted = min(wanted, int(*j.Spec.Completions)-done-failed.Count())
	} else if done > 0 {
		wanted = 0
	}
	waits := Unfinished(Job{Job: &s.Job}).Kind == AwaitsNextSync && found.FinishedCondition == nil
	if active >= wanted || !waits && !s.pastDeadline() {
		return
	}
	if waits {
		s.LacksPodsSince = changed
	}
	for _, e := range events {
		if e.Reason == "FailedCreate" && !e.LastTimestamp.Before(changed) {
			message := creationError(e.Message)
			since := history.Earlier(s.Refusal.Since, history.Later(changed, e.FirstTimestamp))
			s.Refusal = Finding{Cause: Cause{Kind: FailedCreate, Reason: e.Reason, Message: message}, Since: since}
		}
	}
}

func (s *Snapshot) pastDeadline() bool {
	c := Decision(&s.Job)
	return c != nil && c.Reason == job.ReasonDeadlineExceeded
}

// Obstacle returns the reason why a pod of the Job cannot be created or cannot start. It returns
// the zero Finding if the Job's outcome is already decided.
func (s *Snapshot) Obstacle() Finding {
	if Decision(&s.Job) != nil {
		return Finding{}
	}
	if i := slices.IndexFunc(s.Pods, func(p SavedPod) bool { return p.State.Blocks() }); i >= 0 {
		return s.Pods[i].State
	}
	if s.Unexported.Kind != "" {
		return s.Unexported
	}
	return s.Refusal
}

// A wait is unusually long if it exceeds these limits. longStart applies to starting or stopping a
// pod, and longCreation to creating the first pod. longBackOff applies to creating a replacement
// pod, and allows for the longest default back-off.
const longStart, longCreation, longBackOff = 5 * time.Minute, time.Minute, 11 * time.Minute

// Overdue returns a wait that has lasted unusually long although the export shows no reason for it.
// For a pod, the reason and message are from its latest event.
func (s *Snapshot) Overdue(now time.Time) Finding {
	if Decision(&s.Job) != nil || s.Obstacle().Kind != "" {
		return Finding{}
	}
	limit := longCreation
	for _, p := range s.Pods {
		slowStart := (p.State.Kind == Starting || p.State.Kind == Unschedulable) && p.History.FirstStart().IsZero() && p.Status.Phase != pod.Running && now.Sub(p.History.Created) > longStart
		slowStop := p.State.Kind == Terminating && now.Sub(*p.DeletionTimestamp) > longStart
		if slowStart || slowStop {
			wait := p.State
			wait.Reason, wait.Message = p.LastEvent.Reason, p.LastEvent.Message
			return wait
		}
		if p.Status.Phase == pod.Failed || p.DeletionTimestamp != nil || s.Job.Status.Failed > 0 {
			limit = longBackOff
		}
	}
	// A pod that is missing may have ended a moment ago.
	if s.Missing != (history.PodCounts{}) || s.LacksPodsSince.IsZero() || now.Sub(s.LacksPodsSince) <= limit {
		return Finding{}
	}
	return Finding{Cause: Cause{Kind: AwaitsNextSync}, Since: s.LacksPodsSince}
}

// LimitReached is like the function [LimitReached], but infers its answer from the Job's status.
// failures is how many pods had failed; it is 0 if restarts used up the limit.
func (s *Snapshot) LimitReached() (failures int, byRestarts bool) {
	if c := Decision(&s.Job); c == nil || c.Reason != job.ReasonBackoffLimitExceeded {
		return 0, false
	}
	for _, p := range s.Pods {
		if !p.Withdrawn && (p.Status.Phase == pod.Failed || p.DeletionTimestamp != nil) {
			failures++
		}
	}
	limit := int(*s.Job.Spec.BackoffLimit)
	if s.Job.Spec.Template.Spec.RestartPolicy == pod.RestartOnFailure && failures <= limit {
		return 0, true
	}
	// The status also counts the pods that were deleted when the Job failed, and leaves out ignored failures.
	return max(limit+1, min(failures, int(s.Job.Status.Failed))), false
}

// LacksRuns reports whether a container has had runs that the export no longer shows.
func (s *Snapshot) LacksRuns() bool {
	return slices.ContainsFunc(s.Pods, func(p SavedPod) bool {
		return slices.ContainsFunc(p.History.Containers, func(c history.Container) bool { return int(c.LatestRun()) > len(c.Runs) })
	})
}
