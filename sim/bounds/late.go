package bounds

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
)

// noticed returns the maximum time that the controller takes to notice that a pod has ended and to
// create the next pod.
func (s *subject) noticed() time.Duration {
	if s.slots > createdAtOnce {
		return plus(2*time.Second, times(s.slots/createdAtOnce, time.Second))
	}
	return time.Second
}

// rounds returns how many full waves of parallel pods can succeed before the Job's last pod starts.
func (s *subject) rounds() int64 {
	if !s.pods.maySucceed {
		return 0
	}
	return (s.completions - 1) / s.slots
}

// notAfter returns an upper bound on the Job's end time, with an explanation.
func (s *subject) notAfter() (time.Duration, string) {
	bound, why := s.lastEnd()
	if _, isIgnored := s.culprits[job.ActionIgnore]; isIgnored || s.pods.mayHang {
		bound = math.MaxInt64
	}
	if s.deadline > 0 && bound >= s.deadline { // a process stopped at the deadline may exit later than it would have on its own
		bound = plus(bound, s.pods.stop)
	}
	if limit := plus(s.deadline, plus(s.pods.stop, s.noticed())); s.deadline > 0 && limit < bound {
		why = fmt.Sprintf("the deadline of %s ends the Job, its pods end within %s of it, and that is noticed within a second", s.deadline, s.pods.stop)
		return limit, why
	}
	return bound, why
}

// lastEnd returns the latest time at which the Job can end if no pod hangs, with an explanation.
// Until the last pod starts, one of three things is always true: a failing pod is running, a
// back-off is in progress, or pods that will succeed use all the parallelism. The bound is
// therefore the sum of the failed runs, their back-off delays, the waves of successful pods and the
// last pod's run.
func (s *subject) lastEnd() (time.Duration, string) {
	failures := s.failures()
	longest := s.pods.longest
	rounds := s.rounds()
	turn := plus(longest, s.noticed())
	stop := s.pods.stop // time to stop the other pods when the Job fails
	if s.slots == 1 {
		stop = 0
	}
	switch {
	case s.perIndex:
		return s.lastIndex(turn, stop)
	case s.restarts && failures > 0 && !s.pods.isCut:
		return s.lastRestart()
	}
	waited := s.waits(failures)
	successes := times(rounds, turn)
	failedRuns := times(failures, longest)
	lastPod := plus(turn, stop)
	bound := plus(successes, plus(failedRuns, plus(waited, lastPod)))
	why := fmt.Sprintf("a pod lasts at most %s", longest)
	if failures > 0 {
		why += fmt.Sprintf("; up to %s in a row can precede the last pod, with %s of back-off in total", legible.Count(failures, "failure"), shownTime(waited))
	}
	return bound, why + afterRounds(rounds)
}

// lastIndex is lastEnd for a Job with backoffLimitPerIndex. An index in back-off still uses up one
// unit of parallelism, because the controller creates indexes in order.
func (s *subject) lastIndex(turn, stop time.Duration) (time.Duration, string) {
	failures := s.failures()
	waited := s.waits(failures)
	if s.slots > 1 { // another pod's exit can postpone the sync after a back-off by up to a second
		waited = plus(waited, times(failures, time.Second))
	}
	index := plus(times(failures, s.pods.longest), plus(waited, turn))
	rounds := ceil(s.completions, s.slots)
	why := fmt.Sprintf("an index takes at most %s (%s of %s, and %s of back-off during which no other index starts in its place); the indexes run in %s",
		shownTime(index), legible.Count(failures+1, "run"), s.pods.longest, shownTime(waited), legible.Count(rounds, "round"))
	return plus(times(rounds, index), stop), why
}

// lastRestart returns the latest end of a Job with restartPolicy OnFailure. The Job fails at the
// restart that reaches the limit, so a successful pod usually has at least one restart fewer.
func (s *subject) lastRestart() (time.Duration, string) {
	failures, rounds, noticed := s.failures(), s.rounds(), s.noticed()
	life := plus(s.slowest(failures-1).at, s.pods.longest)
	limit := plus(s.slowest(failures).at, s.pods.longest-s.pods.again)
	limit = plus(limit, s.pods.startDelay()) // a restart counts once the container runs
	if s.pods.briefest <= noticed {          // it may succeed before the last restart is noticed
		life = max(life, plus(limit, noticed))
	}
	bound := plus(times(rounds, plus(life, noticed)), plus(limit, plus(s.pods.stop, 2*noticed)))
	return bound, fmt.Sprintf("a pod lasts at most %s until restart %d, which ends the Job", shownTime(limit), failures) + afterRounds(rounds)
}

// afterRounds returns a phrase that says how many waves of successful pods run before the last pod,
// or "" if there are none.
func afterRounds(rounds int64) string {
	if rounds == 0 {
		return ""
	}
	return fmt.Sprintf("; this follows %s of successful pods", legible.Count(rounds, "round"))
}

// restarted is one restart of a container, linked to the previous restart.
type restarted struct {
	at     time.Duration // time since the container's first run began
	length time.Duration // length of the run that preceded this restart
	before *restarted
}

// slowest returns the chain of container restarts that reaches the given count as late as possible.
// A long run resets the crash-loop back-off, so it is not always slowest. Each run therefore lasts
// either its maximum time or the longest time that avoids the reset.
func (s *subject) slowest(restarts int64) *restarted {
	longest := s.pods.again
	crashLoop := s.crashLoop.Delays()
	var latest [maxRamp]*restarted // indexed by the number of delays since the back-off was last reset
	latest[0] = &restarted{}
	for range min(restarts, maxRuns) {
		var next [maxRamp]*restarted
		add := func(delays int, from *restarted, length, period time.Duration) {
			at := plus(from.at, period)
			if next[delays] == nil || at > next[delays].at {
				next[delays] = &restarted{at: at, length: length, before: from}
			}
		}
		for delays, r := range latest {
			if r == nil {
				continue
			}
			if delays == 0 { // the first restart has no delay
				add(1, r, longest, longest)
				continue
			}
			wait := crashLoop.After(delays)
			kept, period := s.longestKept(wait)
			if kept >= s.pods.failing {
				nextDelays := min(delays+1, maxRamp-1)
				if wait == crashLoop.Max { // further delays are all the same
					nextDelays = delays
				}
				add(nextDelays, r, kept, period)
			}
			if longest > kept { // the back-off is reset
				add(1, r, longest, max(longest, backoff.CrashLoopReset))
			}
		}
		latest = next
	}
	best := &restarted{}
	for _, r := range latest {
		if r != nil && r.at >= best.at {
			best = r
		}
	}
	if more := restarts - maxRuns; more > 0 {
		_, period := s.longestKept(crashLoop.Max)
		slowestRestart := max(longest, period)
		return &restarted{at: plus(best.at, times(more, slowestRestart))}
	}
	return best
}

// longestKept returns the longest run that does not reset a crash-loop back-off with the given wait. The run
// may be shorter than any that the container has. period bounds the time for such a run and its wait.
func (s *subject) longestKept(wait time.Duration) (run, period time.Duration) {
	run = min(s.pods.again, backoff.CrashLoopReset)
	tooLong := backoff.CrashLoopReset - wait
	if !s.crashLoop.Expires() || run < tooLong {
		return run, plus(run, wait)
	}
	// Any run below tooLong keeps the back-off, so none is longest. Prefer an example in whole seconds.
	run = tooLong - time.Second
	if s.pods.failing < tooLong {
		run = max(run, s.pods.failing)
	}
	return run, backoff.CrashLoopReset
}

// lengths returns the lengths of the runs before this restart, oldest first.
func (r *restarted) lengths() (list []time.Duration) {
	for ; r.before != nil; r = r.before {
		list = append(list, r.length)
	}
	slices.Reverse(list)
	return list
}

// shownTime formats a duration, describing a saturated value as "290 years or more".
func shownTime(d time.Duration) string {
	if d == math.MaxInt64 {
		return "290 years or more"
	}
	return d.String()
}
