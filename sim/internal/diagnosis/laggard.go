package diagnosis

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim/pod"
)

// This file ranks the pods that a Job's deadline ended.

// A lag says how far a pod was from doing its work. Workers often wait for each other, so one pod's
// lag can give its peers a lesser lag.
type lag int

const (
	notBehind lag = iota
	restarted
	inInit
	lacksRoom
	unstartable
)

func (g GonePod) lag() lag {
	isRegular := func(c containerWithRole) bool { return c.role == Regular }
	switch {
	case g.Kind == Unschedulable || g.Kind == FailedCreate:
		return lacksRoom
	case g.Blocks():
		return unstartable
	case g.Role == Init && !slices.ContainsFunc(containersIn(g.events, &pod.Spec{}), isRegular):
		return inInit
	case g.Role == Regular && g.isFailing():
		return restarted
	}
	return notBehind
}

// isWorseThan reports whether the pod is clearly further behind than a newer pod with the same lag.
func (g GonePod) isWorseThan(newer GonePod) bool {
	mayOnlyWait := newer.Kind == Running || newer.Kind == CrashLoop // a wait for a peer can time out
	restartedMore := g.Starts > newer.Starts+1
	initializedLonger := newer.Kind == Running && newer.Created.Sub(g.Created) > ordinaryWait
	return mayOnlyWait && restartedMore || initializedLonger
}

// laggards returns one pod for each lag, furthest behind first. A pod counts if it existed throughout the last
// tenth of the time between from and to, or has crashed into a back-off. So does a pod that was refused for that
// long, which has no name.
func (s *Snapshot) laggards(from, to time.Time) []GonePod {
	lastTenth, creations := to.Add(-to.Sub(from)/10), s.creations()
	worst := make([]GonePod, unstartable+1) // indexed by lag
	for _, g := range slices.Backward(s.Gone) {
		stayed := to.Sub(g.Deleted) <= eventLag
		if g.Deleted.IsZero() { // the event may have been dropped, but a pod that failed earlier would have been replaced
			mayHaveSucceeded := g.lag() == restarted && s.Missing.Succeeded > 0
			stayed = !mayHaveSucceeded && !slices.ContainsFunc(creations, g.Created.Before)
		}
		newer := worst[g.lag()]
		isInBackOff := g.lag() == restarted && g.Kind == CrashLoop && g.Reason != ""
		if stayed && (g.Created.Before(lastTenth) || isInBackOff) && (newer.Kind == "" || g.isWorseThan(newer)) {
			worst[g.lag()] = g
		}
	}
	if worst[lacksRoom].Kind == "" && s.Refusal.Since.Before(lastTenth) {
		worst[lacksRoom] = GonePod{Finding: s.Refusal}
	}
	slices.Reverse(worst)
	return slices.DeleteFunc(worst, func(g GonePod) bool { return g.lag() == notBehind })
}

// runBesideRestart returns another pod's longest run until the deadline, if the pod that was furthest behind had
// only restarted once. That restart may be harmless. It returns the zero Stint if there is no such run.
func (u TimeUse) runBesideRestart(deadline time.Time) (run Stint) {
	if len(u.laggards) == 0 || u.laggards[0].lag() != restarted || u.laggards[0].Starts > 2 {
		return Stint{}
	}
	for _, s := range u.long {
		ranToTheEnd := s.Kind == Running && deadline.Sub(s.To) <= eventLag
		if ranToTheEnd && s.Pod != u.laggards[0].Pod && s.Length() > run.Length() {
			run = s
		}
	}
	return run
}
