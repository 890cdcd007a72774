package explore

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/hidden"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// A Trial is one run of one case. [Search.Run] receives it. Like its cluster, it is not safe for
// concurrent use.
type Trial struct {
	history
	trace
	ctx        context.Context // of the search
	work       disruptedWorkload
	configured bool // Config has been called

	// These fields describe the cluster, which is nil before it is built and after the case has run.
	cluster               *sim.Cluster
	cronRules             cronjob.Controller
	hasNodes, recordsRuns bool
	spares                int // how many spare nodes have been added

	// hadPlans is set if functions of [sim.Cluster.At] were pending at the latest call of Over, and
	// plansEnded is the latest time at which Over saw one pending or just called.
	hadPlans   bool
	plansEnded time.Duration
	idleAt     int // the number of revisions when the cluster was last idle, or -1

	hitsEveryJob bool // a disruption also hits the later Jobs of a CronJob

	attempted   bool          // the time or moment of a disruption has come
	happened    []string      // a sentence for each disruption that has happened
	disruptedAt time.Duration // when the latest one did, or -1
	outcomes    []Outcome
	seed        *uint64 // as in Report.Seed
	skipped     bool
	err         error // the result of Search.Run
}

// Case returns the name of the case, such as "drain@1s". The undisturbed run is named "none".
func (t *Trial) Case() string { return t.history.String() }

// Config returns cfg with the disruptions of the case attached. They are added to the workload and the
// steps only when a cluster is built, so you may still change the result or fill it in from a manifest.
// Use the result for one cluster only. Jobs may be created in that cluster at any time.
func (t *Trial) Config(cfg sim.Config) sim.Config {
	t.configured = true
	hidden.Set(&cfg, t.attach)
	return cfg
}

// Skip leaves the case out of [Report.Results], unless [Search.Run] returns an error for it.
func (t *Trial) Skip() { t.skipped = true }

// attach adds the disruptions to the final configuration of the cluster c, which is being built.
func (t *Trial) attach(cfg *sim.Config, c *sim.Cluster) {
	t.cluster = c
	t.trace = newTrace()
	t.cronRules = cfg.CronJobController
	t.hasNodes = len(cfg.Nodes) > 0
	t.recordsRuns = cfg.RecordRuns
	t.work.ignoreTerm = t.ignoreTerm
	t.work.onRun = t.observeRun
	if cfg.Workload == nil {
		cfg.Workload = workload.Default()
	}
	base, err := t.work.start(cfg.Workload)
	t.work.base = base
	if err == nil { // otherwise sim.New reports the error
		cfg.Workload = &t.work
	}
	cfg.Steps = slices.Concat(cfg.Steps, []sim.Step{{Do: t.begin}}) // a copy, because cases share the list
}

// begin starts to follow the cluster, and schedules the disruptions that have a time.
func (t *Trial) begin(c *sim.Cluster) error {
	for _, s := range t.strikes {
		if s.On == beforeSchedule { // the time counts from the start of the cluster
			c.At(s.at, t.applier(s, nil, ""))
		}
	}
	t.follow(c, func(j *jobTrace) { t.scheduleStrikes(c, j) })
	hidden.Of(c).WatchSteps(t.observeStep)
	return nil
}

// scheduleStrikes schedules the timed disruptions of a Job that has just been created.
func (t *Trial) scheduleStrikes(c *sim.Cluster, j *jobTrace) {
	for _, s := range t.strikes {
		if s.isTimedFromJob() && j.matches(s) {
			c.At(addCapped(c.Elapsed(), s.at), t.applier(s, j, ""))
		}
	}
}

// detach records the seed if the case used chance, and frees the cluster.
func (t *Trial) detach() {
	if t.cluster == nil {
		return
	}
	internals := hidden.Of(t.cluster) // nil if sim.New has failed
	if internals != nil && internals.UsesChance() {
		t.seed = new(t.cluster.Seed())
	}
	t.cluster = nil
}

// dropTrace frees the trace, which can be large. It keeps only whether SIGTERM ended a container.
func (t *Trial) dropTrace() { t.trace = trace{signaled: t.signaled} }

// applier returns a function for [sim.Cluster.At] that calls [Trial.apply] with these arguments.
func (t *Trial) applier(s strike, j *jobTrace, momentText string) func(*sim.Cluster) error {
	return func(c *sim.Cluster) error { return t.apply(c, s, j, momentText) }
}

// apply makes one disruption happen to the Job j, which is nil if the scope has no Job. momentText is
// the text of the [Moment], if there is one. If the target is missing or the cluster refuses the
// disruption, apply returns nil, and the disruption does not count as having happened.
func (t *Trial) apply(c *sim.Cluster, s strike, j *jobTrace, momentText string) error {
	t.attempted = true
	var target Target
	if j != nil {
		var ok bool
		target, ok = j.target(s, c.Elapsed())
		if !ok {
			return nil
		}
	}
	target.trial = t
	err := s.Do(c, target)
	if isRefusal(err) {
		return nil
	}
	t.disruptedAt = c.Elapsed()
	t.laterRevisions = 0
	when := legible.TrimZeros(legible.Duration(c.Elapsed()))
	what := strings.TrimSpace(s.Text + " " + momentText)
	t.happened = append(t.happened, fmt.Sprintf("At %s, %s%s.", when, what, target.details()))
	return err
}

// target returns the objects that a strike selects in the Job. ok is false if they do not exist, or
// cannot be disrupted now.
func (j *jobTrace) target(s strike, now time.Duration) (target Target, ok bool) {
	container := s.container
	if container == "" {
		container = j.spec().Containers[0].Name
	}
	if j.hasEnded() || !slices.Contains(j.containers(), container) {
		return Target{}, false
	}
	target = Target{Namespace: j.Namespace, Job: j.Name}
	if s.On.hasContainer() {
		target.Container = container
	}
	if !s.On.hasPod() {
		return target, true
	}
	if s.pod >= len(j.pods) {
		return Target{}, false
	}
	p := j.pods[s.pod]
	target.Pod = p.name
	target.Node = p.node
	current := p.stateAt(now + time.Nanosecond) // includes the changes of this instant
	return target, current.disruptable
}

// details returns the names that a sentence about a disruption ends with, such as " (Job pay)". It
// returns "" if the target is empty.
func (t Target) details() string {
	var names []string
	if t.Container != "" {
		names = append(names, "container "+t.Container)
	}
	if t.Pod != "" {
		names = append(names, "pod "+t.Pod+" on "+t.Node)
	} else if t.Job != "" {
		names = append(names, "Job "+t.Job)
	}
	if len(names) == 0 {
		return ""
	}
	return " (" + strings.Join(names, " of ") + ")"
}

// addSpare adds a spare node to the default cluster. It adds none if the scenario has nodes of its own,
// either in its configuration or added later.
func (t *Trial) addSpare(c *sim.Cluster) error {
	if t.hasNodes {
		return nil
	}
	defaultAndSpares := 1 + t.spares
	if len(c.Objects("Node", "")) > defaultAndSpares {
		return nil
	}
	t.spares++
	return hidden.Of(c).AddSpare(fmt.Sprintf("spare-%d", t.spares))
}

// applied reports whether every disruption of the case has happened.
func (t *Trial) applied() bool { return len(t.happened) == len(t.strikes) }

// failsWithAllDisruptions reports whether every disruption of the case has happened, and the case has failed.
func (t *Trial) failsWithAllDisruptions() bool { return t.applied() && t.err != nil }

// isSkipped reports whether the case belongs in [Report.Skipped]. An error overrides [Trial.Skip].
func (t *Trial) isSkipped() bool { return t.skipped && t.err == nil }

// isResult reports whether the case belongs in [Report.Results].
func (t *Trial) isResult() bool { return t.applied() && !t.isSkipped() }

// result returns the trial's entry in a [Report].
func (t *Trial) result() Result {
	r := Result{Case: t.Case(), Err: t.err, Outcomes: t.outcomes}
	r.Description = "Nothing is disrupted."
	if len(t.happened) > 0 {
		r.Description = strings.Join(t.happened, " ")
	}
	if t.ignoreTerm {
		r.Description += " Containers ignore SIGTERM."
	}
	for _, s := range t.strikes {
		r.Disruptions = append(r.Disruptions, s.Name)
	}
	return r
}
