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

// noticed is how long it takes at most that the end of a pod is noticed, and its place
// filled.
func (s *subject) noticed() time.Duration {
	if s.slots > createdAtOnce {
		return plus(2*time.Second, times(s.slots/createdAtOnce, time.Second))
	}
	return time.Second
}

// rounds is how often at most all slots are filled with pods that succeed, before the last pod
// begins.
func (s *subject) rounds() int64 {
	if !s.pods.maySucceed {
		return 0
	}
	return (s.completions - 1) / s.slots
}

// notAfter is a time after which the Job has ended.
func (s *subject) notAfter() (time.Duration, string) {
	bound, why := s.lastEnd()
	if _, isIgnored := s.culprits[job.ActionIgnore]; isIgnored || s.pods.mayHang {
		bound = math.MaxInt64
	}
	if s.deadline > 0 && bound >= s.deadline { // it may stop a process that would have ended sooner by itself
		bound = plus(bound, s.pods.stop)
	}
	if limit := plus(s.deadline, plus(s.pods.stop, s.noticed())); s.deadline > 0 && limit < bound {
		why = fmt.Sprintf("the deadline of %s ends the Job, its pods end within %s of it, and that is noticed within a second", s.deadline, s.pods.stop)
		return limit, why
	}
	return bound, why
}

// lastEnd is when the Job has ended at the latest, if its pods do. It follows from when a pod begins
// at the latest. Until then there is a failed pod, a delay after one, or all slots have pods that do not
// fail: where fewer are wanted than there are slots, and none fails, no other pod begins. So the failures and
// their delays add up, and the pods that succeed do so in rounds.
func (s *subject) lastEnd() (time.Duration, string) {
	failures, longest, rounds := s.failures(), s.pods.longest, s.rounds()
	turn := plus(longest, s.noticed())
	stop := s.pods.stop // of the other pods, when the Job fails
	if s.slots == 1 {
		stop = 0
	}
	switch {
	case s.perIndex:
		return s.lastIndex(turn, stop)
	case s.restarts && failures > 0 && !s.pods.isCut:
		return s.lastRestart()
	}
	waited := waits(failures)
	bound := plus(times(rounds, turn), plus(times(failures, longest), plus(waited, plus(turn, stop))))
	why := fmt.Sprintf("a pod lasts at most %s", longest)
	if failures > 0 {
		why += fmt.Sprintf("; up to %s in a row can precede the last pod, with %s of back-off in total", legible.Count(failures, "failure"), shownTime(waited))
	}
	return bound, why + afterRounds(rounds)
}

// lastIndex is lastEnd with a limit for each index: one that waits holds its slot, because the
// indexes to be created are taken in order.
func (s *subject) lastIndex(turn, stop time.Duration) (time.Duration, string) {
	failures := s.failures()
	waited := waits(failures)
	if s.slots > 1 { // the end of another pod puts the look after a delay off, by less than a second
		waited = plus(waited, times(failures, time.Second))
	}
	index := plus(times(failures, s.pods.longest), plus(waited, turn))
	rounds := ceil(s.completions, s.slots)
	return plus(times(rounds, index), stop), fmt.Sprintf("an index takes at most %s (%s of %s, and %s of back-off during which no other index starts in its place); the indexes run in %s",
		shownTime(index), legible.Count(failures+1, "run"), s.pods.longest, shownTime(waited), legible.Count(rounds, "round"))
}

// lastRestart is lastEnd where containers are restarted. The limit is reached at a restart; a pod
// that succeeds has one less, mostly.
func (s *subject) lastRestart() (time.Duration, string) {
	failures, rounds, noticed := s.failures(), s.rounds(), s.noticed()
	life := plus(s.slowest(failures-1).at, s.pods.longest)
	limit := plus(s.slowest(failures).at, s.pods.longest-s.pods.again)
	if s.pods.briefest <= noticed { // it may succeed before the last restart is noticed
		life = max(life, plus(limit, noticed))
	}
	bound := plus(times(rounds, plus(life, noticed)), plus(limit, plus(s.pods.stop, 2*noticed)))
	return bound, fmt.Sprintf("a pod lasts at most %s until restart %d, which ends the Job", shownTime(limit), failures) + afterRounds(rounds)
}

// afterRounds says that pods succeed before.
func afterRounds(rounds int64) string {
	if rounds == 0 {
		return ""
	}
	return fmt.Sprintf("; this follows %s of successful pods", legible.Count(rounds, "round"))
}

// restarted is a container that begins a run after others.
type restarted struct {
	at     time.Duration // since its first run began
	length time.Duration // of the run before; and so on
	before *restarted
}

// slowest is how a container comes to a restart at the latest. Each run is at its longest, or as long as the
// kubelet remembers the crash loop: after a longer one the restart is at once.
func (s *subject) slowest(restarts int64) *restarted {
	longest := s.pods.again
	kept := min(longest, backoff.CrashLoopReset)
	mayBeKept := s.pods.failing <= backoff.CrashLoopReset
	var latest [ramp]*restarted // by how many delays there were since it began anew
	latest[0] = &restarted{}
	for range min(restarts, maxRuns) {
		var next [ramp]*restarted
		add := func(delays int, from *restarted, length, wait time.Duration) {
			at := plus(from.at, plus(length, wait))
			if next[delays] == nil || at > next[delays].at {
				next[delays] = &restarted{at, length, from}
			}
		}
		for delays, r := range latest {
			if r == nil {
				continue
			}
			if delays > 0 && mayBeKept {
				add(min(delays+1, ramp-1), r, kept, backoff.CrashLoop{}.Delays().After(delays))
			}
			if delays == 0 || longest > kept {
				add(1, r, longest, 0)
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
		return &restarted{at: plus(best.at, times(more, max(longest, kept+backoff.CrashLoop{}.Delays().Max)))}
	}
	return best
}

// lengths are those of the runs before, in their order.
func (r *restarted) lengths() (list []time.Duration) {
	for ; r.before != nil; r = r.before {
		list = append(list, r.length)
	}
	slices.Reverse(list)
	return list
}

// shownTime is a time, or that there are too many years in it for a Duration.
func shownTime(d time.Duration) string {
	if d == math.MaxInt64 {
		return "290 years and more"
	}
	return d.String()
}
