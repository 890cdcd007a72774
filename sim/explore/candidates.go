package explore

import (
	"slices"
	"time"
)

// candidates holds all the strikes that can be added to a case.
type candidates struct {
	plans   []*plan  // one for each Job that may be disrupted
	named   []strike // one for each Moment, without a disruption
	partial bool     // some pods, changes or steps were left out
}

// candidatesAfter returns the strikes that can follow the disruptions of a trial.
func (x *explorer) candidatesAfter(t *Trial) *candidates {
	c := new(candidates)
	plans := map[*jobTrace]*plan{}
	for _, j := range t.jobs {
		if !x.mayDisrupt(j) {
			continue
		}
		p := newPlan(j, x.selector(t, j), t.disruptedAt)
		plans[j] = p
		c.plans = append(c.plans, p)
		if p.partial {
			c.partial = true
		}
	}
	named := t.strikesAtMoments(plans)
	if len(named) > maxSteps {
		c.partial = true
	}
	c.named = spread(named, maxSteps)
	return c
}

// mayDisrupt reports whether the search may disrupt the Job. Of a CronJob, only the first Job is disrupted.
func (x *explorer) mayDisrupt(j *jobTrace) bool {
	if j.isLaterRun() {
		return false
	}
	return x.Jobs == nil || x.Jobs(j.Job)
}

// selector returns a strike that has only the fields that select the Job j of the trial t. The fields
// select the same Job in later runs.
func (x *explorer) selector(t *Trial, j *jobTrace) strike {
	chosen := j.aliases[0] // the empty name, which all Jobs have
	if !x.byOrdinal {
		chosen = t.chooseAlias(j)
	}
	return strike{job: chosen.name, nth: chosen.nth, source: j.source.ID}
}

// strikesAtMoments returns a strike, without a disruption, for each [Moment] that the trial reached
// after its last disruption. It omits the moments of pods that the plans have not chosen.
func (t *Trial) strikesAtMoments(plans map[*jobTrace]*plan) []strike {
	var list []strike
	for i, r := range t.reached {
		if r.disruptionsBefore < len(t.strikes) {
			continue
		}
		s := strike{at: r.at}
		if r.pod != nil {
			p := plans[r.pod.job]
			if p == nil || !slices.Contains(p.chosen, r.pod) {
				continue
			}
			s = p.strikeAt(r.at, r.container)
			s.pod = r.pod.number
		}
		s.moment = r.name
		s.order = i + 1
		list = append(list, s)
	}
	return list
}

// strikes returns each way in which d can happen outside the steps of container runs.
func (c *candidates) strikes(d *Disruption) []strike {
	if d.On == EachMoment {
		return c.namedStrikes(d)
	}
	var list []strike
	for _, p := range c.plans {
		list = append(list, p.strikes(d)...)
	}
	return list
}

// stepStrikes returns each way in which d can happen at the moments inside container runs.
func (c *candidates) stepStrikes(d *Disruption) []strike {
	if !d.On.hasMoments() || d.On == EachMoment {
		return nil
	}
	var list []strike
	for _, p := range c.plans {
		list = append(list, p.stepStrikes(d)...)
	}
	return append(list, c.namedStrikes(d)...)
}

// namedStrikes returns a strike of d for each [Moment] that suits its scope. The scope [EachMoment]
// takes the moments without a pod, and the other scopes take the moments with a pod.
func (c *candidates) namedStrikes(d *Disruption) []strike {
	needsPod := d.On != EachMoment
	var list []strike
	for _, s := range c.named {
		hasPod := s.source != ID{}
		if hasPod == needsPod {
			s.Disruption = d
			list = append(list, s)
		}
	}
	return list
}

// firstLike returns the first candidate that has the same disruption and Job as s, if there is one.
func (c *candidates) firstLike(s strike) (first strike, found bool) {
	for _, other := range slices.Concat(c.strikes(s.Disruption), c.stepStrikes(s.Disruption)) {
		if other.job == s.job && other.nth == s.nth {
			return other, true
		}
	}
	return strike{}, false
}

// strikes returns each way in which d can hit the Job at its moments, in the order of the pods and
// then of time.
func (p *plan) strikes(d *Disruption) []strike {
	var list []strike
	switch d.On {
	case beforeSchedule:
		scheduled := p.scheduled()
		if p.source.cron != nil && scheduled > p.after {
			list = []strike{{Disruption: d, at: scheduled, source: p.source.ID}}
		}
	case EachJob:
		list = p.jobStrikes(d, p.moments)
	case EachPod, EachContainer:
		for _, pod := range p.chosen {
			list = append(list, p.podStrikes(d, pod, p.moments)...)
		}
	case BeforeEachPod, beforeEachContainer:
		for _, pod := range p.chosen {
			list = append(list, p.strikesBefore(d, pod)...)
		}
	case beforeJob, beforeJobWithSidecar, beforeFirstRun, beforeEachOfSeveral:
		if len(p.pods) > 0 && p.isInScope(d.On) {
			list = p.strikesBefore(d, p.pods[0])
		}
	}
	return unique(list)
}

// scheduled returns the time for which a CronJob has created the Job.
func (j *jobTrace) scheduled() time.Duration { return j.created.Truncate(time.Second) }

// isInScope reports whether the Job has what the scope requires.
func (j *jobTrace) isInScope(s Scope) bool {
	switch s {
	case beforeJobWithSidecar:
		return slices.ContainsFunc(j.containers(), j.spec().HasSidecar)
	case beforeFirstRun:
		return j.source.cron != nil
	case beforeEachOfSeveral:
		return len(j.spec().Containers) > 1
	}
	return true
}

// stepStrikes returns each way in which d can hit the Job at the times of its steps. The scope of d
// is [EachJob], [EachPod] or [EachContainer].
func (p *plan) stepStrikes(d *Disruption) []strike {
	var list []strike
	for _, pod := range p.chosen {
		if d.On == EachJob {
			list = append(list, p.jobStrikes(d, p.stepTimes[pod])...)
		} else {
			list = append(list, p.podStrikes(d, pod, p.stepTimes[pod])...)
		}
	}
	return unique(list)
}

// jobStrikes returns a strike of d on the Job for each of the times that the plan allows.
func (p *plan) jobStrikes(d *Disruption, times []time.Duration) []strike {
	var list []strike
	for _, at := range times {
		if p.allows(at) {
			s := p.strikeAt(at, "")
			s.Disruption = d
			list = append(list, s)
		}
	}
	return list
}

// podStrikes returns a strike of d for each of the times at which the pod can be disrupted. With the
// scope [EachContainer], it returns a strike for each container that runs at such a time.
func (p *plan) podStrikes(d *Disruption, pod *podTrace, times []time.Duration) []strike {
	var list []strike
	for _, at := range times {
		state := pod.stateAt(at)
		if !state.disruptable || !p.allows(at) {
			continue
		}
		containers := []string{""} // one strike, which names no container
		if d.On == EachContainer {
			containers = state.running
		}
		for _, container := range containers {
			s := p.strikeAt(at, container)
			s.Disruption = d
			s.pod = pod.number
			list = append(list, s)
		}
	}
	return list
}

// strikesBefore returns the strikes of d on the Job at the creation of the pod, before the pod is
// scheduled. If the scope of d has containers, there is a strike for each of them.
func (p *plan) strikesBefore(d *Disruption, pod *podTrace) []strike {
	podCreated := pod.states[0].since
	if !p.allows(podCreated) {
		return nil
	}
	containers := []string{""} // one strike, which names no container
	switch d.On {
	case beforeEachContainer:
		containers = p.containers()
	case beforeEachOfSeveral:
		containers = containerNames(p.spec().Containers)
	}
	var list []strike
	for _, container := range containers {
		s := p.strikeAt(podCreated, container)
		s.Disruption = d
		list = append(list, s)
	}
	return list
}

// allows reports whether the time lies after the previous disruption, and not after the end of the Job.
func (p *plan) allows(at time.Duration) bool { return p.after < at && at <= p.ended }

// strikeAt returns a strike, without a disruption, on the plan's Job at a time that counts from the
// start of the cluster. container is empty if the strike names no container.
func (p *plan) strikeAt(at time.Duration, container string) strike {
	s := p.selector
	s.at = at - p.created
	s.container = p.qualifier(container)
	return s
}

// unique returns the strikes in order, without the repeated ones.
func unique(list []strike) []strike {
	var kept []strike
	seen := map[strike]bool{}
	for _, s := range list {
		if !seen[s] {
			seen[s] = true
			kept = append(kept, s)
		}
	}
	return kept
}
