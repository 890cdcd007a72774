package scenario

import (
	"slices"
	"time"
)

// Moment is a time at which something notable, such as a pod's start, happened when jobsim ran a scenario. The
// generator places actions at or next to such times to provoke races.
type Moment struct {
	At   time.Duration
	What Happening
}

// Happening says what happened at a Moment, for example that a pod was created or that the Job finished.
type Happening int

// These are the changes to pods and Jobs that the generator can time an action against.
const (
	PodCreated Happening = iota // the controller created a pod, often at the end of a back-off
	PodStarted
	PodEnded
	PodRemoved
	JobSynced   // the controller changed the Job's status
	Deadline    // the Job's deadline passed
	JobFinished // the Job got the condition Complete or Failed
	JobExpired  // ttlSecondsAfterFinished has elapsed
	happenings
)

// Probe runs a scenario in jobsim and returns the times at which its pods and Jobs changed, in order. The generator
// uses these times to place actions. Package ours sets the variable, to avoid an import cycle.
var Probe func(*Scenario) []Moment

// probe caches the times at which pods and Jobs changed in a trial run of a scenario that is still being generated.
type probe struct {
	moments []Moment
	actions int // number of actions and faults that the scenario had in that run
}

// stale is how many actions and faults can be added to a scenario before its cached event times must be recomputed.
const stale = 2

// moments returns the times at which pods and Jobs change when jobsim runs the scenario. The result is cached until the
// generator has added a few more actions or faults.
func (s *Scenario) moments() []Moment {
	if p := s.probe; p.moments == nil || len(s.Actions)+len(s.Faults) >= p.actions+stale {
		s.probe = probe{Probe(s), len(s.Actions) + len(s.Faults)}
	}
	return s.probe.moments
}

// when returns a random time for an action. To provoke races, the time is often within a nanosecond of another action
// or of a change to a pod or Job.
func (r *random) when(s *Scenario) time.Duration {
	switch n := r.IntN(100); {
	case n < 12 && len(s.Actions) > 0:
		return r.beside(s.Actions[r.IntN(len(s.Actions))].At)
	case n < 60:
		if at, ok := r.happening(s); ok {
			return r.beside(at)
		}
	}
	return r.anyTime()
}

// beside returns at-1ns, at or at+1ns, chosen at random. The result is at least 1ns.
func (r *random) beside(at time.Duration) time.Duration {
	return max(1, at+time.Duration(r.IntN(3)-1))
}

// happening returns a random time at which a pod or Job changes when jobsim runs s, or false if nothing changes. It
// sometimes adds a second, to hit the sync that the change triggers. Each kind of change is equally likely. Early times
// are preferred, because an action scheduled early affects more of the run.
func (r *random) happening(s *Scenario) (time.Duration, bool) {
	moments := s.moments()
	var sorts []Happening
	for h := range happenings {
		if slices.ContainsFunc(moments, func(m Moment) bool { return m.What == h }) {
			sorts = append(sorts, h)
		}
	}
	if len(sorts) == 0 {
		return 0, false
	}
	sort := sorts[r.IntN(len(sorts))]
	var times []time.Duration
	for _, m := range moments {
		if m.What == sort && (len(times) == 0 || times[len(times)-1] != m.At) {
			times = append(times, m.At)
		}
	}
	if r.IntN(2) == 0 {
		times = times[:min(len(times), 3)]
	}
	at := times[r.IntN(len(times))]
	if r.IntN(4) == 0 {
		at += batched
	}
	return at, true
}

// batched is the delay between a pod change and the sync that it triggers (upstream: SyncJobBatchPeriod).
const batched = time.Second

// anyTime returns a random time in the first three minutes, preferring early times.
func (r *random) anyTime() time.Duration {
	return r.below([]time.Duration{5 * time.Second, 30 * time.Second, 3 * time.Minute}[r.IntN(3)])
}
