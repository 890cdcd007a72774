package explore

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/shell"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/internal/kubelets"
	"github.com/jobsim/jobsim/sim/workload"
)

// A Moment is a point in a run that has a name instead of a time, such as a step of a program or a
// write of an operator. Several moments may lie in one instant of virtual time.
type Moment struct {
	// Name identifies the moment in the name of a case, so it must be the same in every run. It starts
	// with a lower-case letter, and may also contain digits, hyphens, dots and slashes.
	Name string
	// Text completes the sentence about a disruption, as in "before step 3".
	Text string
	// Namespace, Pod and Container name the container that has reached the moment, or are all empty.
	// With a container, the search tries the disruptions on [EachJob], [EachPod] and [EachContainer].
	// Without one, it tries the disruptions on [EachMoment].
	Namespace, Pod, Container string
}

var validMoment = regexp.MustCompile(`^[a-z][a-z0-9./-]*$`)

// A momentKey identifies a [Moment] within a run.
type momentKey struct {
	name, container string
	pod             *podTrace // nil if the Moment has no pod
}

// A reachedMoment records when a run came to a [Moment].
type reachedMoment struct {
	momentKey
	at                time.Duration
	disruptionsBefore int // how many disruptions had happened
}

// Reach tells the search that the scenario has come to a moment. If the case has a disruption there,
// Reach applies it before it returns, so call it only while you may change the cluster. If a name
// is reached twice, by the same container or without one, only the first time counts.
func (t *Trial) Reach(m Moment) error {
	switch {
	case t.cluster == nil:
		return errNoCluster
	case !validMoment.MatchString(m.Name):
		return fmt.Errorf("explore: moment %q must start with a lower-case letter, followed by lower-case letters, digits, hyphens, dots or slashes", m.Name)
	}
	if apply := t.record(m); apply != nil {
		return apply(t.cluster)
	}
	return nil
}

// record adds a moment to the trace. It returns a function that applies the case's disruption at that
// moment, or nil if there is none.
func (t *Trial) record(m Moment) func(*sim.Cluster) error {
	p := t.pod(m.Namespace, m.Pod)
	if m.Pod != "" && p == nil { // only the pods of Jobs are disrupted
		return nil
	}
	key := momentKey{name: m.Name, container: m.Container, pod: p}
	if t.hasReached[key] {
		return nil
	}
	field.Put(&t.hasReached, key, true)
	t.reached = append(t.reached, reachedMoment{
		momentKey:         key,
		at:                t.cluster.Elapsed(),
		disruptionsBefore: len(t.happened),
	})

	i := slices.IndexFunc(t.strikes, key.triggers)
	if i < 0 {
		return nil
	}
	var j *jobTrace
	if p != nil {
		j = p.job
	}
	return t.applier(t.strikes[i], j, m.Text)
}

// triggers reports whether the strike is to happen at this moment.
func (k momentKey) triggers(s strike) bool {
	if s.moment != k.name {
		return false
	}
	if s.On == EachMoment {
		return k.pod == nil
	}
	return k.pod != nil && k.pod.isSelected(s, k.container)
}

// isSelected reports whether the strike selects that container of the pod.
func (p *podTrace) isSelected(s strike, container string) bool {
	selectsPod := p.job.matches(s) && s.pod == p.number
	return selectsPod && p.job.qualifier(s.container) == p.job.qualifier(container)
}

// observeRun is called before each container run. If the run may exit with code 0 on SIGTERM, it
// records when the run's work ends, so that an earlier exit shows unfinished work.
func (t *Trial) observeRun(a workload.Attempt, o workload.Outcome) {
	p := t.pod(a.Namespace, a.Pod)
	if p == nil {
		return
	}
	delete(p.workEnds, a.Container)
	followsCommand := commandResponds(a, o)
	field.Put(&p.followsCommand, a.Container, followsCommand)

	maySucceedOnTerm := exitsWithZero(o.Term)
	if followsCommand && shell.MayTrap(a.Spec) {
		// The trap may exit with 0 in any step, so the work is the whole command and not its first step.
		o, maySucceedOnTerm = workload.CommandOutcome(a.Spec)
	}
	// The cluster shortens a run with checkpoints, so only observeStep learns when its work ends.
	hasKnownLength := !o.Hang && o.Checkpoint <= 0
	if maySucceedOnTerm && hasKnownLength {
		start := a.Start.Sub(t.start)
		field.Put(&p.workEnds, a.Container, addCapped(start, o.After))
	}
}

// exitsWithZero reports whether a process with that response to SIGTERM exits with code 0. term is
// nil for the default response.
func exitsWithZero(term *workload.Termination) bool {
	if term == nil || term.Ignore {
		return false
	}
	return term.ExitCode == 0
}

// observeStep records a step inside a container run. If the step takes time, the time of its end
// becomes a moment. If it takes none, no time can select it, so it becomes a named [Moment].
func (t *Trial) observeStep(step kubelets.Step) {
	p := t.pod(step.Namespace, step.Pod)
	if p == nil || p.job.isLaterRun() {
		return
	}
	t.steps++
	p.job.steps++
	number := p.steps[step.Container] + 1
	field.Put(&p.steps, step.Container, number)
	workEnd := max(p.workEnds[step.Container], step.At)
	field.Put(&p.workEnds, step.Container, workEnd)

	takesTime := step.At > t.cluster.Elapsed()
	if takesTime {
		p.stepEnds = append(p.stepEnds, step.At)
		return
	}
	apply := t.record(stepMoment(step, number))
	if apply != nil {
		t.cluster.At(step.At, apply) // the kubelet queues the end of the step after this call
	}
}

// stepMoment returns the moment just before the end of a container's step. number counts from 1.
func stepMoment(step kubelets.Step, number int) Moment {
	n := strconv.Itoa(number)
	return Moment{
		Name:      "step" + n,
		Text:      "before step " + n + " ends",
		Namespace: step.Namespace,
		Pod:       step.Pod,
		Container: step.Container,
	}
}
