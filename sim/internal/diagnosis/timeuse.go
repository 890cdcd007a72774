package diagnosis

import (
	"cmp"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/internal/history"
)

// TimeUse is how an exported Job and its pods spent the time until the deadlines that they reached.
type TimeUse struct {
	// Total is the time until the Job's deadline, and Shares divide it. Both are zero if the Job did not reach one.
	Total  time.Duration
	Shares []history.Share
	// Waits took a tenth or more of a deadline that the Job or their pod reached.
	Waits []Stint
	// Main is the wait or run that used up the Job's deadline, if there is one. If another pod was behind
	// during that run, Main has that pod's trouble as its cause, because workers often wait for each other.
	Main Stint
	// RunningPod is the pod of that run, or "" if Main is a wait.
	RunningPod string
	// OtherRun, if not zero, is a long run that may be a hang, although a restart of another pod ranks above it.
	OtherRun Stint

	lastFailure time.Time // when a container last failed or was being restarted, or zero
	long        stints    // the stints that took over half of Total
	laggards    []GonePod // the pods that were behind at the Job's deadline, furthest first
	hasSuccess  bool      // whether a pod has succeeded, which shows that the pods need not all run together
}

// TimeUse returns how the Job and its pods spent their time.
func (s *Snapshot) TimeUse(now time.Time) (u TimeUse) {
	if c := Decision(&s.Job); s.failedByDeadline() && !s.FailedEarly() && !s.SuspendedPastDeadline(c.At) {
		from, to := s.Job.TimeToDeadline(c)
		u = s.divide(from, to, s.untracedPods(from))
	}
	for _, p := range s.Pods {
		if limit := p.Spec.ActiveDeadlineSeconds; limit != nil && p.Disruption.Kind == PodDeadline {
			u.Waits = append(u.Waits, p.stints(now).of(p.Name).waitsOnNode(*limit)...)
		}
	}
	spec := &s.Job.Spec.Template.Spec
	for _, g := range s.Gone {
		if g.Kind == PodDeadline {
			u.Waits = append(u.Waits, g.trail(spec).stints().of(g.Pod).waitsOnNode(field.ValueOr(spec.ActiveDeadlineSeconds, 0))...)
		}
	}
	return u
}

// waitsOnNode returns the long waits that count toward a pod's own deadline, which starts when the pod has a node.
func (l stints) waitsOnNode(deadlineSeconds int64) stints {
	return slices.DeleteFunc(l.longWaits(apitime.Seconds(deadlineSeconds)), func(s Stint) bool { return s.Kind == Unschedulable })
}

// TimeUse returns how the Job spent the time that its events cover. pods are its exported pods.
func (t Trace) TimeUse(pods []SavedPod) TimeUse {
	s := &Snapshot{Pods: pods, events: t.events}
	for _, g := range t.pods {
		if !slices.ContainsFunc(pods, func(p SavedPod) bool { return p.Name == g.Pod }) {
			s.Gone = append(s.Gone, g)
		}
	}
	from := history.Later(t.events.withReason("SuccessfulCreate", "FailedCreate").first(), t.events.withReason("Resumed").last())
	if from.IsZero() {
		return TimeUse{}
	}
	to := t.Ended
	deletions := t.events.withReason("SuccessfulDelete")
	if deletions.last().After(from) { // the Job's own event comes only when these pods have ended
		to = deletions.last()
	}
	mentioned := max(countOf(t.events.withReason("SuccessfulCreate")), countOf(deletions))
	return s.divide(from, to, int(mentioned)-len(s.Gone)-len(pods))
}

// untracedPods returns how many pods the Job's status counts, of which the export shows nothing. start is the Job's start time.
func (s *Snapshot) untracedPods(start time.Time) int {
	n := s.Missing.Active + s.Missing.Failed + s.Missing.Succeeded
	for _, g := range s.Gone {
		if wasSuspended := !g.Deleted.IsZero() && g.Deleted.Before(start); !wasSuspended { // the status omits such a pod
			n--
		}
	}
	return n
}

// divide returns how the Job spent the time between from and to. untraced counts the pods of which the export shows nothing.
func (s *Snapshot) divide(from, to time.Time, untraced int) TimeUse {
	all := append(s.stintsOfPods(from, to), s.refusals(to, untraced > 0)...)
	for _, phase := range s.backOffs(to) {
		all = append(all, Stint{Phase: phase})
	}
	all = all.within(from, to)
	switch {
	case untraced == 1 && s.runsOnePodAtATime():
		all = append(all, all.gaps(from, to)...)
	case untraced > 0 || len(all) == 0:
		all = append(all, newStint(history.Unknown, from, to))
	case s.Job.Spec.PodFailurePolicy != nil: // the status omits ignored pods, and their events may have expired
		first := slices.MinFunc(all, func(a, b Stint) int { return a.From.Compare(b.From) })
		all = append(all, newStint(history.Unknown, from, first.From))
	}
	u := TimeUse{Total: to.Sub(from), Shares: all.divide(from, to), lastFailure: s.lastFailure(all)}
	u.long = legible.Where(all, func(s Stint) bool { return s.Length() > u.Total/2 })
	u.laggards = s.laggards(from, to)
	u.OtherRun = u.runBesideRestart(to)
	u.hasSuccess = s.Job.Status.Succeeded > 0
	u.Main = all.main(from, to, u.lastFailure)
	if u.Main.Activity == history.Running {
		u.RunningPod = u.Main.Pod
		if len(u.laggards) > 0 && u.laggards[0].Pod != u.RunningPod && u.mayAwait(u.laggards[0]) {
			u.Main.Finding = u.laggards[0].Finding
		}
	}
	u.Waits = all.longWaits(u.Total)
	if u.Main.isWait() {
		u.Waits = append(u.Waits, u.Main) // it may be one of many short waits
	}
	return u
}

// backOffs returns the Job controller's delays that began before end.
func (s *Snapshot) backOffs(end time.Time) []history.Phase {
	pods := s.histories()
	phases := s.Job.BackOffs(pods)
	for _, last := range s.Job.LastBackOffs(pods, end) {
		// A refusal shows that the controller was no longer waiting.
		refusals := s.events.withReason("FailedCreate").where(func(e *jobsim.Event) bool { return e.LastTimestamp.After(last.From) })
		last.To = history.Earlier(last.To, refusals.first())
		phases = append(phases, last)
	}
	return phases
}

func (s *Snapshot) runsOnePodAtATime() bool { return field.ValueOr(s.Job.Spec.Parallelism, 0) == 1 }

// stintsOfPods returns stints for all the time between from and to in which the known pods may have been active.
func (s *Snapshot) stintsOfPods(from, to time.Time) (all stints) {
	creations := s.creations()
	add := func(own stints, created, end time.Time) { // a time is zero if it is unknown
		if end.IsZero() && s.runsOnePodAtATime() {
			if next := slices.IndexFunc(creations, created.Before); next >= 0 {
				end = creations[next]
			}
		}
		created, end = cmp.Or(created, from), cmp.Or(end, to)
		all = append(all, own.within(created, end)...)
		all = append(all, own.gaps(created, end)...)
	}
	for _, p := range s.Pods {
		add(p.stints(to).of(p.Name), p.History.Created, p.activeUntil(to))
	}
	for _, g := range s.Gone {
		t := g.trail(&s.Job.Spec.Template.Spec)
		add(t.stints().of(g.Pod), g.Created, t.end)
	}
	return all
}

// histories returns the known pods in order of creation. Of a pod that is gone, only the creation time is set.
func (s *Snapshot) histories() []*history.Pod {
	pods := legible.Each(s.Pods, func(p SavedPod) *history.Pod { return p.History })
	for _, g := range s.Gone {
		pods = append(pods, &history.Pod{Common: history.Common{Created: g.Created}})
	}
	slices.SortStableFunc(pods, func(a, b *history.Pod) int { return a.Created.Compare(b.Created) })
	return pods
}

// creations returns when the known pods were created, in order.
func (s *Snapshot) creations() []time.Time {
	times := legible.Each(s.histories(), func(p *history.Pod) time.Time { return p.Created })
	return slices.CompactFunc(times, time.Time.Equal)
}

// maxRefusalPause is the longest pause in a series of FailedCreate events. The controller retries each minute, but
// soon records only one event in five minutes.
const maxRefusalPause = 6 * time.Minute

// refusalsMayHaveEnded reports whether the Job may have got a pod that the export does not show, because
// the FailedCreate events cease too long before the Job's end.
func (s *Snapshot) refusalsMayHaveEnded() bool {
	if knowsAllPods := s.Missing.Failed <= len(s.Gone); knowsAllPods {
		return false
	}
	failures := s.events.withReason("FailedCreate")
	pause := min(failures.last().Sub(failures.first()), time.Minute) + eventLag // the delays double
	if countOf(failures) >= throttledCount {
		pause = maxRefusalPause
	}
	return Decision(&s.Job).At.Sub(failures.last()) > pause
}

// refusals returns the times in which the API server refused the Job's pods. Each lasts until the next creation of a pod
// or until end, unless the events cease too early. lacksCreations is set if the export does not show every creation.
func (s *Snapshot) refusals(end time.Time, lacksCreations bool) (l stints) {
	failures := s.events.withReason("FailedCreate")
	var previous time.Time
	for _, next := range append(s.creations(), end) {
		series := failures.where(func(e *jobsim.Event) bool { return e.FirstTimestamp.Before(next) && !e.LastTimestamp.Before(previous) })
		// If an event spans the previous creation, it does not show when the refusals began again.
		if len(series) > 0 && !series.first().Before(previous) {
			last := series[len(series)-1]
			r := newStint(history.NoPod, series.first(), history.Earlier(last.LastTimestamp, next))
			retryDelay := min(r.Length()+eventLag, maxRefusalPause) // the delays double
			r.MayBeLonger = lacksCreations || next.Sub(r.To) > retryDelay
			if !r.MayBeLonger {
				r.To = next
			}
			l = append(l, r.because(refusalIn(last)))
		}
		previous = next
	}
	return l
}
