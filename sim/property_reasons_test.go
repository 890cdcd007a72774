package sim_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// Each time and count in the reasons for a Job and its pods must agree with the revisions.
func TestReasonsAgreeWithTheRun(t *testing.T) {
	t.Parallel()
	matched := map[string]int{}
	for _, seed := range foreverSeeds() {
		s := troubledJobs(seed)
		// A reason states what a component sees and plans, so nothing may be refused or seen late.
		s.cfg.Policies, s.cfg.Faults, s.cfg.WatchLag, s.cfg.KubeletCadence = nil, nil, nil, false
		c := newCluster(t, s.cfg)
		run := &observedRun{troubled: s}
		c.Watch(run.observe)
		require.NoError(t, c.Create(s.jobs[0]))
		require.NoError(t, c.RunFor(reasonHorizon), s.text)

		for _, r := range claimsOf(t, s.text, c.WhyJob("", "j0")) {
			run.checkJobReason(r)
			if r.says(afterLastFailure) {
				matched[afterLastFailure]++
			}
		}
		for _, p := range run.pods {
			if strings.HasSuffix(s.disruption, "loss") && p.created <= disruptionTime {
				continue // the revisions do not show what happens on a lost node
			}
			for _, r := range claimsOf(t, s.text, c.WhyPod("", p.Name)) {
				run.checkPodReason(p, r)
			}
		}
	}
	assertMatched(t, matched, afterLastFailure)
}

const reasonHorizon = 50 * time.Minute

// afterLastFailure is a phrase that a check forbids in some states, so that check would pass if it were reworded.
const afterLastFailure = "after the last failure"

// A claim is a reason that a test compares with a run.
type claim struct {
	jobsim.Reason
	at, until time.Duration
	check     func(ok bool, fault string)
}

func claimsOf(t *testing.T, scenario string, list []sim.Explanation) (claims []claim) {
	for _, e := range list {
		for _, r := range e.Reasons {
			check := func(ok bool, fault string) { assert.True(t, ok, "%s: %s: %s\n%s", fault, e.At, r, scenario) }
			claims = append(claims, claim{Reason: r, at: e.At, until: sinceStart(r.Until), check: check})
		}
	}
	return claims
}

func (c claim) number(i int) int             { return int(c.Args[i].Number) }
func (c claim) duration(i int) time.Duration { return time.Duration(c.Args[i].Number) }
func (c claim) says(words string) bool       { return strings.Contains(c.String(), words) }

// observedRun holds what the revisions of one Job and its pods show.
type observedRun struct {
	*troubled
	job    *job.Job
	pods   []*observedPod
	states []observedState
	// backOffEnd is the end of the latest back-off that a reason has announced.
	backOffEnd time.Duration
}

type observedState struct {
	at                            time.Duration
	active, terminating, restarts int
	status                        job.Status
}

type observedPod struct {
	*pod.Pod
	// stopped is when the pod was deleted or ended, or the horizon.
	created, stopped time.Duration
	isRemoved        bool
	// starts and exits hold the times of each container's runs.
	starts, exits map[string][]time.Duration
}

func (o *observedRun) observe(e sim.WatchEvent) {
	switch object := e.Object.(type) {
	case *job.Job:
		o.job = object
	case *pod.Pod:
		if e.Type == sim.Added {
			o.pods = append(o.pods, &observedPod{Pod: object, created: e.At, stopped: reasonHorizon,
				starts: map[string][]time.Duration{}, exits: map[string][]time.Duration{}})
		}
		i := slices.IndexFunc(o.pods, func(p *observedPod) bool { return p.UID == object.UID })
		o.pods[i].observe(e, object)
	default:
		return
	}
	state := observedState{at: e.At, status: o.job.Status}
	for _, p := range o.pods {
		switch {
		case p.isRemoved || p.IsTerminal():
			continue
		case p.IsActive():
			state.active++
		default:
			state.terminating++
		}
		for s := range p.Status.AllContainers() {
			state.restarts += int(s.RestartCount)
		}
	}
	o.states = append(o.states, state)
}

func (p *observedPod) observe(e sim.WatchEvent, revision *pod.Pod) {
	p.Pod, p.isRemoved = revision, e.Type == sim.Deleted
	if !p.IsActive() {
		p.stopped = min(p.stopped, e.At)
	}
	for s := range p.Status.AllContainers() {
		if run := s.State.Running; run != nil {
			p.starts[s.Name] = append(p.starts[s.Name], sinceStart(run.StartedAt))
		}
		for _, state := range []pod.ContainerState{s.State, s.LastTerminationState} {
			if run := state.Terminated; run != nil {
				p.exits[s.Name] = append(p.exits[s.Name], sinceStart(run.FinishedAt))
			}
		}
	}
}

// held reports whether the condition held at some point in the instant.
func (o *observedRun) held(at time.Duration, condition func(observedState) bool) bool {
	for i, s := range o.states {
		lasts := i == len(o.states)-1 || o.states[i+1].at >= at
		if s.at <= at && lasts && condition(s) {
			return true
		}
	}
	return false
}

// isCalm reports whether only its own containers can end a pod.
func (o *observedRun) isCalm() bool {
	return o.disruption == "" && o.job.Spec.Template.Spec.ActiveDeadlineSeconds == nil
}

// hasTime reports whether the list has the time, apart from the fraction of a second that the API drops.
func hasTime(list []time.Duration, at time.Duration) bool {
	return slices.ContainsFunc(list, func(d time.Duration) bool { return (d - at).Abs() < time.Second })
}

func (o *observedRun) checkJobReason(c claim) {
	held := func(fault string, condition func(observedState) bool) { c.check(o.held(c.at, condition), fault) }
	switch c.Rule().Name {
	case "spec.parallelism", "spec.completions":
		if c.Standing {
			held("wrong successes", func(s observedState) bool { return int(s.status.Succeeded) == c.number(0) })
			return
		}
		held("wrong active pods", func(s observedState) bool { return s.active == c.number(0) })
		if c.number(0) < c.number(1) {
			held("wrong creations", func(s observedState) bool { return s.active == c.number(0)+c.number(2) })
			// A further failure starts another back-off, which is already over if that pod has long been unready.
			hasJustFailed := func(p *observedPod) bool { return p.Status.Phase == pod.Failed && p.stopped == c.at-time.Second }
			c.check(c.at >= o.backOffEnd || slices.ContainsFunc(o.pods, hasJustFailed) || c.says("ends the back-off"), "the back-off ends early")
			o.backOffEnd = 0
		}
	case "pod failure back-off":
		o.checkBackOff(c)
	case "tracking finalizers":
		totals := 2
		if namesAPod := c.Args[0].Name != ""; namesAPod {
			totals = 1
		}
		held("wrong totals", func(s observedState) bool {
			return int(s.status.Succeeded) == c.number(totals) && int(s.status.Failed) == c.number(totals+1)
		})
	case "spec.backoffLimit":
		c.check(c.number(1) == int(*o.job.Spec.BackoffLimit) && c.number(0) >= c.number(1), "wrong limit")
		held("wrong failures", func(s observedState) bool { return s.restarts == c.number(0) || int(s.status.Failed) >= c.number(0) })
	case "FailureTarget":
		held("wrong pods", func(s observedState) bool {
			return c.Standing && s.terminating == c.number(0) || !c.Standing && s.active == c.number(0)
		})
	case "spec.activeDeadlineSeconds":
		c.check(c.duration(0) == c.at-sinceStart(*o.job.Status.StartTime), "wrong time")
	case "spec.ttlSecondsAfterFinished":
		end := sinceStart(o.job.Status.FinishedCondition().LastTransitionTime)
		c.check(max(c.at, c.until) == end+c.duration(0), "wrong time")
	}
}

func (o *observedRun) checkBackOff(c claim) {
	if !o.isCalm() {
		return // the back-off after a stopped pod may count from when the pod became unready
	}
	if o.job.Spec.BackoffLimitPerIndex == nil {
		o.backOffEnd = c.until
	}
	var exits, unready, creations []time.Duration
	for _, p := range o.pods {
		creations = append(creations, p.created)
		if p.Status.Phase != pod.Failed {
			continue
		}
		unready = append(unready, sinceStart(p.Status.Condition(pod.Ready).LastTransitionTime))
		for _, list := range p.exits {
			exits = append(exits, list...)
		}
	}
	from := c.until - c.duration(1)
	c.check(hasTime(exits, from) || hasTime(unready, from) && !c.says(afterLastFailure), "wrong start of the back-off")
	if *o.job.Spec.Parallelism == 1 && o.job.Spec.ActiveDeadlineSeconds == nil && c.until < reasonHorizon {
		c.check(hasTime(creations, c.until), "no pod is created")
	}
}

func (o *observedRun) checkPodReason(p *observedPod, c claim) {
	name := c.Args[0].Name
	runs := slices.Concat(p.starts[name], p.exits[name]) // a container that cannot start only exits
	switch c.Rule().Name {
	case "CrashLoopBackOff":
		c.check(hasTime(p.exits[name], c.until-c.duration(1)), "wrong exit time")
		if o.isCalm() && c.until < p.stopped && !p.Spec.AllContainersCouldRestart() {
			c.check(hasTime(runs, c.until), "wrong restart time")
		}
	case "container restart rules":
		if c.at+6*time.Minute < p.stopped && !p.Spec.AllContainersCouldRestart() && c.at >= disruptionTime {
			restarts := hasTime(p.starts[name], c.at) || slices.Max(runs) > c.at
			c.check(restarts == c.says("restarts it"), "wrong about the restart")
		}
	case "spec.activeDeadlineSeconds":
		c.check(c.duration(0) == c.at-sinceStart(*p.Status.StartTime), "wrong time")
	case "pod termination", "node-pressure eviction", "graceful node shutdown":
		c.check(c.number(1) == len(p.Spec.Containers), "wrong containers")
		explainsFailure := c.number(0) > 0 || c.says("waiting to start")
		c.check(explainsFailure == (p.Status.Phase == pod.Failed), "the count does not explain the phase")
	case "pod phase", "init containers":
		for s := range p.Status.AllContainers() {
			if s.Name == name && s.State.Terminated != nil {
				c.check(int(s.State.Terminated.ExitCode) == c.number(1), "wrong exit code")
			}
		}
		if wasStopped := c.number(1) == 143; wasStopped && len(p.Spec.Containers) == 1 {
			c.check(c.says("probe") || c.says("deleted"), "the cause of the signal is missing")
		}
	}
}

func TestCronJobReasonsAgreeWithTheRun(t *testing.T) {
	t.Parallel()
	for seed := range uint64(20) {
		r := rand.New(rand.NewPCG(seed, 22))
		cron := cronjob.New("c", anyOf(r, "*/5 * * * *", "0,1,30 * * * *"), job.New("c", "x").WithBackoffLimit(0))
		cron.Spec.ConcurrencyPolicy = anyOf(r, cronjob.AllowConcurrent, cronjob.ForbidConcurrent)
		cron.Spec.StartingDeadlineSeconds = anyOf(r, nil, new(int64(200)))
		line := "30% fail after 1m else succeed after " + anyOf(r, "20s", "7m", "12m")
		c := newCluster(t, sim.Config{Seed: seed, Workload: workload.MustParseRun(line)}, cron)

		created := map[string]time.Duration{} // by scheduled time
		kinds := map[string]string{}          // of the existing Jobs
		kept := map[time.Duration][]string{}  // phrases such as "2 failed Job" that were true in an instant
		c.Watch(func(e sim.WatchEvent) {
			j, isJob := e.Object.(*job.Job)
			switch {
			case !isJob:
			case e.Type == sim.Added:
				slot, _ := cronjob.SlotOf(j.ObjectMeta)
				created[slot.UTC().Format(time.RFC3339)] = e.At
			case e.Type == sim.Deleted:
				delete(kinds, j.Name)
			case j.Status.Finished():
				kinds[j.Name] = map[job.ConditionType]string{job.Complete: "successful", job.Failed: "failed"}[j.Status.FinishedCondition().Type]
				counts := map[string]int{}
				for _, kind := range kinds {
					counts[kind]++
				}
				kept[e.At] = append(kept[e.At], fmt.Sprintf(": %d %s Job", counts[kinds[j.Name]], kinds[j.Name]))
			}
		})
		require.NoError(t, c.RunFor(2*time.Hour))

		for _, c := range claimsOf(t, fmt.Sprint("seed ", seed), c.WhyCronJob("", "c")) {
			switch c.Rule().Name {
			case "history limits":
				c.check(slices.ContainsFunc(kept[c.at], c.says), "wrong count")
			case "spec.concurrencyPolicy":
				c.check(created[c.Args[1].Name] == 0 || c.says("delays"), "the Job is created later")
			case "spec.startingDeadlineSeconds":
				c.check(created[c.Args[0].Name] == 0, "the run is not missed")
			case "spec.schedule":
				c.check(c.Standing || created[c.Args[0].Name] == c.at, "no Job is created")
			}
		}
	}
}
