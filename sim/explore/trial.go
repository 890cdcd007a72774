package explore

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/internal/hidden"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/internal/nodes"
	"github.com/jobsim/jobsim/sim/workload"
)

// A Trial is one run of one case. [Search.Run] receives it.
type Trial struct {
	history
	trace
	work disturbed
	// configured is set by Config. hasNodes is set if the scenario lists its nodes.
	configured, hasNodes bool
	spares               int

	happened []string      // a sentence for each disruption that has happened
	latest   time.Duration // when the latest one did
	err      error         // the result of Search.Run
}

// Case returns the name of the case, such as "drain@1s". The undisturbed run is named "none".
func (t *Trial) Case() string { return t.history.String() }

// Config returns cfg with the disruptions of the case added, as steps and as changes to the
// workload. Use the result for one cluster only. Jobs may be created in that cluster at any time.
func (t *Trial) Config(cfg sim.Config) sim.Config {
	t.configured, t.hasNodes, t.work.ignoreTerm = true, len(cfg.Nodes) > 0, t.ignoreTerm
	if cfg.Workload == nil {
		cfg.Workload = workload.Default()
	}
	var err error
	if t.work.base, err = t.work.start(cfg.Workload); err == nil { // otherwise sim.New reports the error
		cfg.Workload = &t.work
	}
	cfg.Steps = append(slices.Clip(cfg.Steps), sim.Step{Do: t.begin})
	return cfg
}

// begin starts to follow the cluster, and schedules each disruption once its Job exists.
func (t *Trial) begin(c *sim.Cluster) error {
	schedule := func(j *jobTrace) {
		for _, s := range t.strikes {
			if s.On != beforeSchedule && j.matches(s) {
				c.At(c.Elapsed()+min(s.at, forever-c.Elapsed()), func(c *sim.Cluster) error { return t.strike(c, s, j) })
			}
		}
	}
	for _, s := range t.strikes {
		if s.On == beforeSchedule {
			c.At(s.at, func(c *sim.Cluster) error { return t.strike(c, s, nil) })
		}
	}
	t.follow(c, schedule)
	return nil
}

// strike applies one disruption to the Job j, which is nil for the scope beforeSchedule.
func (t *Trial) strike(c *sim.Cluster, s strike, j *jobTrace) error {
	target, ok := Target{}, true
	if j != nil {
		target, ok = j.target(s, c.Elapsed())
	}
	target.trial = t
	if !ok {
		return nil
	}
	err := s.Do(c, target)
	if isRefusal(err) {
		return nil
	}
	t.latest = c.Elapsed()
	t.happened = append(t.happened, fmt.Sprintf("At %s, %s%s.", legible.TrimZeros(legible.Duration(c.Elapsed())), s.Text, target.details()))
	return err
}

// target resolves the target of a strike, and reports whether it can be disrupted now.
func (j *jobTrace) target(s strike, now time.Duration) (Target, bool) {
	t := Target{Namespace: j.Namespace, Job: j.Name}
	container := len(j.spec().InitContainers)
	if s.container != "" {
		container = slices.Index(j.containers(), s.container)
	}
	if j.ended != forever || container < 0 {
		return t, false
	}
	if s.On == EachContainer || s.On == beforeEachContainer {
		t.Container = j.spec().Container(container).Name
	}
	if s.On != EachPod && s.On != EachContainer {
		return t, true
	}
	if s.pod >= len(j.pods) {
		return t, false
	}
	p := j.pods[s.pod]
	t.Pod, t.Node = p.name, p.node
	return t, p.stateAt(now + 1).exposed
}

// details returns the names that a sentence about a disruption ends with.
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

// addSpare adds a node, unless the scenario says which nodes there are.
func (t *Trial) addSpare(c *sim.Cluster) error {
	if t.hasNodes || len(c.Objects("Node", "")) > 1+t.spares {
		return nil
	}
	t.spares++
	return disrupterOf(c).AddSpare(fmt.Sprintf("spare-%d", t.spares))
}

// applied reports whether every disruption of the case has happened.
func (t *Trial) applied() bool { return len(t.happened) == len(t.strikes) }

func (t *Trial) result() Result {
	r := Result{Case: t.Case(), Err: t.err, Description: cmp.Or(strings.Join(t.happened, " "), "Nothing is disrupted.")}
	if t.ignoreTerm {
		r.Description += " Containers ignore SIGTERM."
	}
	for _, s := range t.strikes {
		r.Disruptions = append(r.Disruptions, s.Name)
	}
	return r
}

func disrupterOf(c *sim.Cluster) nodes.Disrupter { return hidden.Of(c) }
