package explore

import (
	"cmp"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// A trace records when the Jobs and pods of one run changed.
type trace struct {
	jobs      []*jobTrace // in the order of their creation
	byUID     map[jobsim.UID]*jobTrace
	pods      map[jobsim.UID]*podTrace
	stems     map[string]int // how many Jobs have each stem
	revisions int
	// signaled is set if SIGTERM has ended a regular or init container.
	signaled bool
}

type jobTrace struct {
	*job.Job // as it was created
	// stem is the part of the name that is not generated.
	stem      string
	scheduled bool // by a CronJob
	// ordinal counts the earlier Jobs, and nth the earlier Jobs with the same stem.
	ordinal, nth   int
	created, ended time.Duration
	changes        []time.Duration
	pods           []*podTrace // in the order of their creation
}

type podTrace struct {
	name, node string
	states     []podState
}

type podState struct {
	since time.Duration
	// exposed is set if the pod is on a node and has not been counted.
	exposed bool
	running []string
}

// exitTerminated is the exit code of a process that SIGTERM has ended.
const exitTerminated = 128 + 15

// follow records the changes in c from now on, and calls added for each present and future Job.
func (t *trace) follow(c *sim.Cluster, added func(*jobTrace)) {
	t.byUID, t.pods, t.stems = map[jobsim.UID]*jobTrace{}, map[jobsim.UID]*podTrace{}, map[string]int{}
	observe := func(e sim.WatchEvent) {
		t.revisions++
		switch o := e.Object.(type) {
		case *job.Job:
			if t.byUID[o.UID] == nil {
				added(t.add(o, e.At))
			}
			if j := t.byUID[o.UID]; j.ended == forever {
				j.changes = append(j.changes, e.At)
				if o.Status.Finished() || e.Type == sim.Deleted {
					j.ended = e.At
				}
			}
		case *pod.Pod:
			t.observePod(o, e)
		}
	}
	for _, j := range c.Jobs("") {
		observe(sim.WatchEvent{At: c.Elapsed(), Object: j})
	}
	c.Watch(observe)
}

func (t *trace) add(o *job.Job, now time.Duration) *jobTrace {
	j := &jobTrace{Job: o, stem: cmp.Or(o.GenerateName, o.Name), ordinal: len(t.jobs), created: now, ended: forever}
	if owner := o.ControllerOf(); owner != nil && owner.Kind == cronjob.Kind {
		j.stem, j.scheduled = owner.Name, true
	}
	j.nth = t.stems[j.stem]
	t.stems[j.stem]++
	t.jobs, t.byUID[o.UID] = append(t.jobs, j), j
	return j
}

func (t *trace) observePod(o *pod.Pod, e sim.WatchEvent) {
	p := t.pods[o.UID]
	if p == nil {
		owner := o.ControllerOf()
		if owner == nil || t.byUID[owner.UID] == nil {
			return
		}
		p = &podTrace{name: o.Name}
		t.pods[o.UID] = p
		t.byUID[owner.UID].pods = append(t.byUID[owner.UID].pods, p)
	}
	counted := o.IsTerminal() && !o.HasFinalizer(job.TrackingFinalizer)
	state := podState{since: e.At, exposed: o.Spec.NodeName != "" && !counted && e.Type != sim.Deleted}
	for s := range o.Status.AllContainers() {
		if s.State.Running != nil {
			state.running = append(state.running, s.Name)
		}
		if end := s.State.Terminated; end != nil && end.ExitCode == exitTerminated && !o.Spec.HasSidecar(s.Name) {
			t.signaled = true
		}
	}
	if n := len(p.states); n > 0 && p.states[n-1].since == e.At {
		p.states = p.states[:n-1]
	}
	p.node, p.states = o.Spec.NodeName, append(p.states, state)
}

// stateAt returns the pod's state before any change at the given time.
func (p *podTrace) stateAt(at time.Duration) podState {
	i, _ := slices.BinarySearchFunc(p.states, at, func(s podState, at time.Duration) int { return cmp.Compare(s.since, at) })
	if i == 0 {
		return podState{}
	}
	return p.states[i-1]
}

func (j *jobTrace) spec() *pod.Spec { return &j.Spec.Template.Spec }

// containers returns the names of the init containers, followed by the regular ones.
func (j *jobTrace) containers() []string {
	return legible.Each(slices.Concat(j.spec().InitContainers, j.spec().Containers), func(c pod.Container) string { return c.Name })
}

func (j *jobTrace) matches(s strike) bool {
	return s.job == "" && s.nth == j.ordinal || s.job == j.stem && s.nth == j.nth
}
