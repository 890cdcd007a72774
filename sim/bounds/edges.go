package bounds

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
)

// isUnique reports whether the Job can run in only one way, with a single outcome and run time.
func (s *subject) isUnique() bool {
	p := s.pods
	ends := 0
	for _, may := range []bool{p.maySucceed, p.mayFail, p.mayHang} {
		if may {
			ends++
		}
	}
	hasOneLength := p.containers[0].Shortest == p.containers[0].Longest || !p.maySucceed && !p.mayFail
	return s.isPlain() && ends == 1 && hasOneLength && p.stop == 0
}

// isMonotone reports whether longer runs and more failures always make the Job end later. If so,
// the extreme run times give the extreme end times; see the package documentation.
func (s *subject) isMonotone() bool {
	b := s.cluster.Controller.PodFailureBackOff
	maxHasFraction := b.Max%time.Second != 0 && b.Max < math.MaxInt64
	hasFraction := b.Initial%time.Second != 0 || maxHasFraction
	if s.pods.mayFail && hasFraction {
		return false // the back-off counts from a whole second, so a later failure may avoid it
	}
	if !s.isPlain() || s.mayForgetCrashLoop() {
		return false
	}
	if s.pods.containers[0].isProbed && (s.slots > 1 || s.restarts && s.pods.mayFail) {
		return false // a shorter run can shift the sync that a probe triggers to just before the last exit
	}
	const batching = 2 * time.Second // the time that the controller takes to settle after a change
	if s.restarts && s.pods.mayFail && s.crashLoop.Delays().After(1) <= batching {
		return false // the syncs that one restart triggers can shift the sync after the next
	}
	return s.isSequential() || (s.isOneRound() && !s.pods.mayFail)
}

// earliest returns the lower bound on the Job's end time.
func (s *subject) earliest() End {
	bound, why := s.notBefore()
	best := s.pick(func(a, b *Path) bool { return a.At < b.At })
	if best == nil {
		return End{At: bound, Why: why, IsEndless: bound == math.MaxInt64 && s.pods.mayHang}
	}
	e := End{At: bound, IsExact: best.At == bound, Why: why, Path: *best}
	isBeforeDeadline := s.deadline == 0 || best.At < s.deadline
	isStopped := best.End == job.ReasonDeadlineExceeded || s.restarts && best.End != string(job.Complete)
	isSoonest := s.isMonotone() && (s.pods.stop == 0 || !isStopped)
	if s.isUnique() || isBeforeDeadline && !s.skippedPlans() && (isSoonest || s.isSoonestComplete(best)) {
		e.At, e.IsExact, e.Why = best.At, true, "every run is as short as possible, and the Job cannot end sooner with more or fewer failures"
	}
	return e
}

// isSoonestComplete reports whether the Job ends earliest if every container run is as short as
// possible and succeeds. That holds if all pods start together, because the Job cannot end before
// its first pod does. It also holds if pods run one at a time and the Job cannot fail any sooner.
func (s *subject) isSoonestComplete(best *Path) bool {
	return s.isPlain() && s.pods.maySucceed && (s.isOneRound() || s.slots == 1 && best.At <= s.failure().at())
}

// series describes back-to-back container runs that end a Job, for a lower bound on its duration.
type series struct {
	runs      int64
	each, gap time.Duration // minimum length of a run and minimum gap between two runs
	noticed   time.Duration // time until the controller notices the end of the last run
}

func (s series) at() time.Duration {
	return plus(plus(times(s.runs, s.each), times(s.runs-1, s.gap)), s.noticed)
}

// never is a series of infinite duration. It stands for an outcome that the Job cannot reach.
var never = series{runs: 1, each: math.MaxInt64}

// minNoticeDelay returns the minimum time from a pod's end to the Job controller's next sync. The
// controller batches pod changes for one second, but an earlier change, such as an init container
// exiting, may already have started that timer.
func (s *subject) minNoticeDelay() time.Duration {
	if s.pods.endAtOnce() && (s.slots == 1 || s.pods.endsWithRun()) {
		return time.Second
	}
	return 0
}

// completion returns the fastest series of runs that makes the Job Complete.
func (s *subject) completion() series {
	if !s.pods.maySucceed {
		return never
	}
	c := series{runs: ceil(s.completions, s.slots), each: s.pods.shortest, noticed: s.minNoticeDelay()}
	if s.job.Spec.SuccessPolicy != nil { // one successful index may satisfy the policy
		c.runs = 1
	}
	if s.slots == 1 {
		c.gap = c.noticed
	}
	return c
}

// failure returns the fastest series of runs that makes the Job Failed.
func (s *subject) failure() series {
	_, policyMayFailJob := s.culprits[job.ActionFailJob]
	f := series{runs: ceil(s.limit+1, s.slots), each: s.pods.soonest, noticed: s.minNoticeDelay()}
	switch {
	case !s.pods.mayFail:
		return never
	case policyMayFailJob:
		f.runs = 1
	case s.restarts && s.pods.deadline > 0:
		f.runs = 1
		f.each = min(s.pods.soonest, s.pods.failing)
	case s.perIndex && s.job.Spec.MaxFailedIndexes != nil:
		f.runs = 1
	case s.perIndex:
		f.runs = min(ceil(s.completions, s.slots), ceil(s.ofAll+1, s.slots))
	case s.restarts:
		f.runs = ceil(podrules.FatalRestarts(s.limit), s.slots*int64(len(s.pods.containers)))
		f.each = s.pods.failing
		f.noticed += time.Second // time to notice that the pod is gone
	case s.slots == 1 && s.pods.endsWithRun():
		shortestBackOff := min(s.cluster.Controller.ReplaceAfter(1), s.cluster.Controller.ReplaceAfter(2))
		f.gap = max(0, shortestBackOff-time.Second) // the back-off counts from a whole second
	}
	return f
}

// notBefore returns a lower bound on the Job's end time, with an explanation. The bound is the
// length of the shortest series of runs that can end the Job.
func (s *subject) notBefore() (time.Duration, string) {
	soonest := s.completion()
	if f := s.failure(); f.at() < soonest.at() {
		soonest = f
	}
	bound := soonest.at()
	why := fmt.Sprintf("it takes at least %d runs one after the other, each of %s", soonest.runs, soonest.each)
	switch {
	case bound == math.MaxInt64:
		why = "no run ends"
	case soonest.runs == 1:
		why = fmt.Sprintf("it takes a run of at least %s", soonest.each)
	}
	if s.deadline > 0 && s.deadline < bound {
		return s.deadline, "the deadline ends the Job"
	}
	return bound, why
}

// latest returns the upper bound on the Job's end time.
func (s *subject) latest() End {
	const waited = "the Job waits for a run that hangs; activeDeadlineSeconds would end the Job"
	for i := range s.paths {
		if s.paths[i].IsEndless {
			return End{IsEndless: true, IsExact: true, Why: waited, Path: s.paths[i]}
		}
	}
	if s.pods.mayHang && s.deadline == 0 && s.skippedPlans() { // the path that hangs has too many runs to be shown
		return End{IsEndless: true, IsExact: true, Why: waited}
	}
	if c, ok := s.culprits[job.ActionIgnore]; ok && s.deadline == 0 {
		return End{IsEndless: true, IsExact: c.container >= 0, Why: "the podFailurePolicy ignores failures: there is no limit on replacement pods; activeDeadlineSeconds would end the Job"}
	}
	bound, why := s.notAfter()
	best := s.pick(func(a, b *Path) bool { return a.At > b.At })
	if best == nil {
		return End{At: bound, Why: why}
	}
	e := End{At: bound, IsExact: best.At == bound, Why: why, Path: *best}
	isBeforeDeadline := s.deadline == 0 || best.At < s.deadline
	if s.isUnique() || s.isMonotone() && isBeforeDeadline && !s.pods.mayHang && !s.skippedPlans() {
		e.At, e.IsExact, e.Why = best.At, true, "every run is as long as possible, and the Job cannot end later with more or fewer failures"
	}
	return e
}

// skippedPlans reports whether any extreme scenario was too large to simulate.
func (s *subject) skippedPlans() bool { return len(s.paths) < len(s.plans()) }

func product(a, b int64) int64 { return int64(times(a, time.Duration(b))) }

// pick returns the simulated run of the Job that sorts first according to before. It skips runs
// that never end, and returns nil if no run is left.
func (s *subject) pick(before func(a, b *Path) bool) (best *Path) {
	for i := range s.paths {
		if p := &s.paths[i]; !p.IsEndless && (best == nil || before(p, best)) {
			best = p
		}
	}
	return best
}

// most returns the upper bound on the number of pods.
func (s *subject) most() Pods {
	p := Pods{Most: s.completions, Why: "each completion takes one pod"}
	replaced := s.failures()
	if s.restarts && !s.pods.isCut {
		replaced = 0
	}
	switch {
	case s.perIndex:
		p.Most = product(s.completions, replaced+1)
		p.Why = fmt.Sprintf("each of %d indexes has a first pod, and failures add at most %s to each", s.completions, legible.Count(replaced, "pod"))
		if most := s.completions + s.ofAll; s.pods.mayFail && most < p.Most {
			added := legible.Count(s.ofAll, "pod")
			p.Most = most
			p.Why = fmt.Sprintf("each of %d indexes has one pod, and failures add at most %s before the Job fails", s.completions, added)
		}
	case s.isQueue || !s.pods.maySucceed:
		p.Most = s.slots
		p.Why = fmt.Sprintf("parallelism allows at most %s", legible.Count(s.slots, "pod"))
	}
	if replaced > 0 && !s.perIndex {
		p.Most = int64(plus(time.Duration(p.Most), time.Duration(replaced))) // plus does not overflow
		p.Why += fmt.Sprintf(", and failures add at most %s", legible.Count(replaced, "pod"))
	}
	if c, ok := s.culprits[job.ActionIgnore]; ok {
		const ignored = "the podFailurePolicy ignores failures: there is no limit on replacement pods"
		if s.deadline == 0 {
			return Pods{IsEndless: true, IsExact: c.container >= 0, Why: ignored}
		}
		p.Most = product(s.slots, int64(s.deadline/time.Second)+2)
		p.Why = ignored + " until the deadline, and each replacement takes at least a second"
	}
	return s.withPathToMost(p)
}

// withPathToMost adds the simulated path with the most pods to the bound p. It lowers the bound to
// that path's count if no other path can create more pods.
func (s *subject) withPathToMost(p Pods) Pods {
	if len(s.paths) == 0 {
		return p
	}
	best := slices.MaxFunc(s.paths, func(a, b Path) int { return cmp.Compare(a.Pods, b.Pods) })
	p.Path = best
	p.IsExact = best.Pods == p.Most
	if p.IsExact {
		return p
	}
	triedTheExtremes := s.isMonotone() && !s.skippedPlans()
	if s.isUnique() || triedTheExtremes {
		p.Most = best.Pods
		p.IsExact = true
		p.Why = "the shortest runs let the most pods start before the deadline"
	}
	return p
}
