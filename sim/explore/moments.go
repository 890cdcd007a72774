package explore

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/pod"
)

// In a Job with more than maxPods pods, three represent the others. Of more than maxChanges
// changes, only the first and the last ones give moments.
const (
	maxPods    = 8
	maxChanges = 48
)

// A plan holds the strikes that can be added to a case, as far as they concern one Job.
type plan struct {
	*jobTrace
	aim     strike        // selects the Job
	after   time.Duration // strikes must be later than this
	chosen  []int         // the pods that are targets
	moments []time.Duration
	partial bool // some pods or changes were left out
}

func newPlan(j *jobTrace, aim strike, after time.Duration) *plan {
	p := &plan{jobTrace: j, aim: aim, after: after}
	changes := slices.Clone(j.changes)
	if n := len(j.pods); n > maxPods {
		p.chosen, p.partial = []int{0, n / 2, n - 1}, true
		changes = []time.Duration{changes[0], changes[len(changes)-1]}
	} else {
		for i := range n {
			p.chosen = append(p.chosen, i)
		}
	}
	for _, i := range p.chosen {
		var last podState
		for _, s := range j.pods[i].states {
			changes = append(changes, s.since)
			if len(last.running) > 0 && s.since-last.since <= time.Second {
				p.moments = append(p.moments, (last.since+s.since)/2) // in a very short run
			}
			last = s
		}
	}
	changes = slices.DeleteFunc(append(changes, after), func(at time.Duration) bool { return at < max(after, j.created) || at > j.ended })
	slices.Sort(changes)
	if changes = slices.Compact(changes); len(changes) > maxChanges {
		changes, p.partial = slices.Delete(changes, maxChanges/2, len(changes)-maxChanges/2), true
	}
	if n := len(changes); n > 0 && j.ended == forever {
		changes = append(changes, changes[n-1]+time.Minute)
	}
	grace := apitime.Seconds(field.ValueOr(j.spec().TerminationGracePeriodSeconds, pod.DefaultTerminationGracePeriodSeconds))
	for i := 1; i < len(changes); i++ {
		from, to := changes[i-1], changes[i]
		// A container that ignores SIGTERM can just finish its work if the signal comes within the grace period.
		for n, at := range []time.Duration{from + time.Second, from + (to-from)/2, to - grace + time.Second, to - time.Second} {
			justTried := n == 0 && i > 1 && from-changes[i-2] <= time.Second
			if at = j.created + (at - j.created).Truncate(time.Second); from < at && at < to && !justTried {
				p.moments = append(p.moments, at)
			}
		}
		p.moments = append(p.moments, to) // the strike is requested first, and races with the change
	}
	slices.Sort(p.moments)
	p.moments = slices.Compact(p.moments)
	return p
}

// strikes returns each way in which d can hit the Job, in the order of the pods and then of time.
func (p *plan) strikes(d *Disruption) []strike {
	var list []strike
	add := func(at time.Duration, pod int, container string) {
		s := p.aim
		s.Disruption, s.at, s.pod = d, at-p.created, pod
		if container != p.spec().Containers[0].Name {
			s.container = container
		}
		if at > p.after && at <= p.ended && !slices.Contains(list, s) {
			list = append(list, s)
		}
	}
	switch d.On {
	case beforeSchedule:
		if at := p.created.Truncate(time.Second); p.scheduled && at > p.after {
			list = append(list, strike{Disruption: d, at: at})
		}
	case EachJob:
		for _, at := range p.moments {
			add(at, 0, "")
		}
	}
	for _, i := range p.chosen {
		switch pod := p.pods[i]; d.On {
		case BeforeEachPod:
			add(pod.states[0].since, 0, "")
		case beforeEachContainer:
			for _, name := range p.containers() {
				add(pod.states[0].since, 0, name)
			}
		case EachPod, EachContainer:
			for _, at := range p.moments {
				state := pod.stateAt(at)
				if state.exposed && d.On == EachPod {
					add(at, i, "")
				}
				for _, name := range state.running {
					if state.exposed && d.On == EachContainer {
						add(at, i, name)
					}
				}
			}
		}
	}
	return list
}
