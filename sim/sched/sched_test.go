package sched_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sched"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

type schedule func(*sched.Round) error

func (f schedule) Schedule(r *sched.Round) error { return f(r) }

func cpus(n string) pod.ResourceList { return pod.ResourceList{"cpu": pod.Quantity(n)} }

// config returns two nodes of 2 cpus, on which s is the scheduler "mine" and pods run for 10m.
func config(s sched.Scheduler) sim.Config {
	return sim.Config{
		Nodes:       []sim.Node{{Name: "a", Allocatable: cpus("2")}, {Name: "b", Allocatable: cpus("2")}},
		Workload:    workload.MustParseRun("succeed after 10m"),
		Schedulers:  map[string]func() sched.Scheduler{"mine": func() sched.Scheduler { return s }},
		RecordUsage: true, NumberedPods: true,
	}
}

func newJob(name, cpu string, pods int32) *job.Job {
	return job.New(name, "busybox").WithParallelism(pods).WithCompletions(pods).WithSchedulerName("mine").WithRequests(cpus(cpu))
}

func start(t *testing.T, cfg sim.Config, objects ...jobsim.Object) *sim.Cluster {
	t.Helper()
	c, err := sim.New(cfg)
	require.NoError(t, err)
	require.NoError(t, c.Create(objects...))
	return c
}

func TestRoundsHoldTheChanges(t *testing.T) {
	var log []string
	f := new(fifo)
	other := newJob("other", "2", 1)
	other.Spec.Template.Spec.Extra.SchedulerName = "volcano"
	c := start(t, config(schedule(func(r *sched.Round) error {
		log = append(log, fmt.Sprint(r.Elapsed(), r.Arrived(), r.Left(), r.Changed()))
		if r.Elapsed() == 0 {
			r.WakeAt(time.Minute)
			r.WakeAt(time.Minute)
			r.WakeAt(time.Hour)
		}
		return f.Schedule(r)
	})), other, newJob("x", "2", 1), newJob("y", "2", 1), newJob("z", "2", 1))
	c.At(2*time.Minute, func(c *sim.Cluster) error {
		return c.Delete(job.Kind, "", "y", jobsim.DeleteOptions{PropagationPolicy: jobsim.PropagateBackground})
	})
	c.At(3*time.Minute, func(c *sim.Cluster) error { return c.AddNode(sim.Node{Name: "c", Allocatable: cpus("1")}) })
	c.At(4*time.Minute, func(c *sim.Cluster) error { return c.RemoveNode("c") })
	require.NoError(t, c.Run())
	assert.Equal(t, []string{
		"0s [default/x-00001 default/y-00001 default/z-00001] [] [a b]",
		"1m0s [] [] []",
		"2m0s [] [default/y-00001] []",
		"3m0s [] [] [c]",
		"4m0s [] [] [c]",
		"10m0s [] [default/x-00001] [a b]",
		"20m0s [] [default/z-00001] [a]",
	}, log)
	assert.EqualValues(t, 3, c.Totals().Complete, "the built-in scheduler takes any other name")
}

func TestHandles(t *testing.T) {
	cfg := config(schedule(func(r *sched.Round) error {
		for _, p := range r.Arrived() {
			n := r.Nodes()[1]
			require.NoError(t, r.Bind(p, n))
			assert.Equal(t, []int64{1500, 500, math.MaxInt64}, []int64{p.Request("cpu"), n.Free("cpu"), n.Free("memory")})
			assert.EqualValues(t, 1, p.Request("pods"), "a pod takes one of Node.Free(\"pods\")")
			assert.Equal(t, []*sched.Pod{p}, n.Pods())
			assert.Same(t, n, p.Node())
			assert.Equal(t, "x b b", p.Job().Name+" "+p.Object().Spec.NodeName+" "+n.Label("kubernetes.io/hostname"))
			assert.EqualValues(t, 7, *p.Object().Spec.Extra.Priority)
		}
		return nil
	}))
	cfg.PriorityClasses = []sim.PriorityClass{{Name: "usual", Value: 7, GlobalDefault: true}}
	cfg.Faults = []sim.Fault{{Verb: sim.VerbBind}}
	c := start(t, cfg, newJob("x", "1500m", 1))
	require.NoError(t, c.Run())
	assert.Nil(t, c.Job("", "x").Spec.Template.Spec.Extra.Priority)
}

func TestGangs(t *testing.T) {
	spread := newJob("spread", "100m", 3)
	terms := []pod.PodAffinityTerm{{
		TopologyKey: "kubernetes.io/hostname", LabelSelector: &jobsim.LabelSelector{MatchLabels: map[string]string{"job-name": "spread"}},
	}}
	spread.Spec.Template.Spec.Affinity = &pod.Affinity{PodAntiAffinity: &pod.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: terms}}
	for _, j := range []*job.Job{newJob("large", "2", 3), spread} {
		var gang []*sched.Pod
		c := start(t, config(schedule(func(r *sched.Round) error {
			gang = append(gang, r.Arrived()...)
			bound, err := r.BindGang(gang, r.FirstFit)
			if bound {
				gang = nil
			} else {
				assert.EqualValues(t, 2000, r.Nodes()[0].Free("cpu"))
			}
			return err
		})), j)
		require.NoError(t, c.RunFor(time.Hour))
		waiting, _ := c.Unbound()
		assert.Equal(t, 3, waiting, "only two pods of %s fit, so none is bound", j.Name)
		require.NoError(t, c.AddNode(sim.Node{Name: "c", Allocatable: cpus("2")}))
		require.NoError(t, c.Run())
		assert.Equal(t, 70*time.Minute, c.Elapsed().Truncate(time.Minute))
	}
}

func TestPreempt(t *testing.T) {
	f := new(fifo)
	c := start(t, config(schedule(func(r *sched.Round) error {
		if r.Elapsed() == time.Minute && len(r.Arrived()) > 0 {
			victim := r.Nodes()[0].Pods()[0]
			require.NoError(t, errors.Join(r.Preempt(victim), r.Preempt(victim)))
		}
		return f.Schedule(r)
	})), newJob("low", "2", 2).WithBackoffLimit(0))
	c.At(time.Minute, func(c *sim.Cluster) error { return c.Create(newJob("high", "2", 1)) })
	require.NoError(t, c.Run())
	assert.Equal(t, job.Complete, c.Result("", "high").Status)
	assert.Contains(t, c.Result("", "low").String(), "the scheduler preempted the pod on node a")
	assert.NotContains(t, c.Result("", "low").String(), "priority")
}

func TestMisuse(t *testing.T) {
	var foreign *sched.Pod
	var old *sched.Round
	_ = start(t, config(schedule(func(r *sched.Round) error { foreign, old = r.Arrived()[0], r; return nil })), newJob("x", "1", 1)).RunFor(0)
	assert.ErrorContains(t, old.Bind(foreign, old.Nodes()[0]), "valid only during the call of Schedule")

	var c *sim.Cluster
	gang := func(_ bool, err error) error { return err }
	for want, misuse := range map[string]func(r *sched.Round, p, q *sched.Pod, n *sched.Node) error{
		`already assigned to node "a"; bind a pod only if its Waiting`: func(r *sched.Round, p, _ *sched.Pod, n *sched.Node) error {
			return errors.Join(r.Bind(p, n), r.Bind(p, n))
		},
		"does not fit node a (the node has too little room)": func(r *sched.Round, p, q *sched.Pod, n *sched.Node) error {
			return gang(r.BindGang([]*sched.Pod{p, q}, func(*sched.Pod) *sched.Node { return n }))
		},
		"pod default/x-00001 is in the gang twice": func(r *sched.Round, p, _ *sched.Pod, _ *sched.Node) error {
			return gang(r.BindGang([]*sched.Pod{p, p}, r.FirstFit))
		},
		"must not bind or preempt": func(r *sched.Round, p, q *sched.Pod, n *sched.Node) (err error) {
			_, _ = r.BindGang([]*sched.Pod{p}, func(*sched.Pod) *sched.Node { err = r.Bind(q, n); return nil })
			return err
		},
		"nil node":                    func(r *sched.Round, p, _ *sched.Pod, _ *sched.Node) error { return r.Bind(p, nil) },
		"another cluster":             func(r *sched.Round, _, _ *sched.Pod, n *sched.Node) error { return r.Bind(foreign, n) },
		"it is not on a node":         func(r *sched.Round, p, _ *sched.Pod, _ *sched.Node) error { return r.Preempt(p) },
		"WakeAt(0s): the time is not": func(r *sched.Round, _, _ *sched.Pod, _ *sched.Node) error { r.WakeAt(0); return nil },
		"must not change the cluster": func(*sched.Round, *sched.Pod, *sched.Pod, *sched.Node) error { return c.Cordon("a") },
		"panic: oops":                 func(*sched.Round, *sched.Pod, *sched.Pod, *sched.Node) error { panic("oops") },
	} {
		c = start(t, config(schedule(func(r *sched.Round) error { return misuse(r, r.Arrived()[0], r.Arrived()[1], r.Nodes()[0]) })), newJob("x", "2", 2))
		err := c.Run()
		assert.ErrorContains(t, err, "sim: at 0s: scheduler mine: ", want)
		assert.ErrorContains(t, err, want)
		if waiting, _ := c.Unbound(); !strings.HasPrefix(want, "already") {
			assert.Equal(t, 2, waiting, want)
		}
	}

	for _, cfg := range []sim.Config{{ExternalSchedulers: []string{""}}, config(nil), {Schedulers: map[string]func() sched.Scheduler{"mine": nil}}} {
		_, err := sim.New(cfg)
		assert.ErrorContains(t, err, "sim.Config")
	}
}

func TestStaleHandles(t *testing.T) {
	var pods []*sched.Pod
	var nodes []*sched.Node
	done := errors.New("done")
	c := start(t, config(schedule(func(r *sched.Round) error {
		if r.Elapsed() == 0 {
			pods, nodes = r.Arrived(), r.Nodes()
			return nil
		}
		assert.False(t, pods[0].Waiting())
		assert.ErrorContains(t, r.Bind(pods[0], nodes[1]), "bind a pod only if its Waiting method returns true")
		assert.True(t, nodes[0].Removed())
		assert.ErrorContains(t, r.Bind(pods[1], nodes[0]), "node a has been removed")
		return done
	})), newJob("x", "1", 2))
	c.At(time.Minute, func(c *sim.Cluster) error { return errors.Join(c.DeletePod("", "x-00001", nil), c.RemoveNode("a")) })
	assert.ErrorIs(t, c.Run(), done)
}

func TestAStuckRunNamesTheScheduler(t *testing.T) {
	c := start(t, config(new(fifo)), newJob("x", "3", 1))
	assert.ErrorContains(t, c.Run(), "pod default/x-00001: Pending, the scheduler mine has not placed the pod: no node has room")
	assert.Contains(t, c.Result("", "x").String(), "waiting for a node from the scheduler mine (no node has room)")

	gated := newJob("x", "1", 1)
	gated.Spec.Template.Spec.SchedulingGates = []pod.SchedulingGate{{Name: "quota"}}
	c = start(t, sim.Config{ExternalSchedulers: []string{"mine"}, NumberedPods: true}, gated)
	assert.ErrorContains(t, c.Run(), "scheduling gates")
	require.NoError(t, updatePod(c, func(p *pod.Pod) { p.Spec.SchedulingGates = nil }))
	assert.ErrorContains(t, c.Run(), "the scheduler mine has not placed the pod: it is external, and not part of the simulation")
	assert.Contains(t, c.Result("", "x").String(), "waiting for a node from the scheduler mine.")
}

func TestAWaitWithoutAReasonIsExplained(t *testing.T) {
	var gang []*sched.Pod
	c := start(t, config(schedule(func(r *sched.Round) error {
		if r.Elapsed() == 0 {
			gang = r.Arrived()
			r.WakeAt(9 * time.Minute)
		} else if r.Elapsed() == 9*time.Minute {
			_, err := r.BindGang(gang, r.FirstFit)
			return err
		}
		return nil
	})), newJob("x", "1", 2))
	require.NoError(t, c.RunFor(time.Minute))
	assert.Contains(t, c.Result("", "x").String(), "2 pods are waiting for a node from the scheduler mine.")
	require.NoError(t, c.Run())
	assert.Contains(t, c.Result("", "x").String(), "waited up to 9m for a node from the scheduler mine.")

	c = start(t, config(new(fifo)), newJob("x", "1", 2))
	require.NoError(t, c.Run())
	assert.NotContains(t, c.Result("", "x").String(), "waited")
}

func TestAPodOfTheBuiltInScheduler(t *testing.T) {
	var priorities []int32
	cfg := config(schedule(func(r *sched.Round) error {
		for _, n := range r.Nodes() {
			for _, p := range n.Pods() {
				priorities = append(priorities, p.Priority())
				assert.Error(t, r.Bind(p, n))
			}
		}
		for _, p := range r.Arrived() {
			priorities = append(priorities, p.Priority())
		}
		return nil
	}))
	cfg.PriorityClasses = []sim.PriorityClass{{Name: "low", Value: 1}, {Name: "high", Value: 9}}
	c := start(t, cfg, job.New("other", "busybox").WithPriorityClassName("low"))
	require.NoError(t, c.RunFor(time.Minute))
	priorities = nil
	require.NoError(t, c.Create(newJob("x", "1", 1).WithPriorityClassName("high"), newJob("y", "1", 1)))
	require.NoError(t, c.RunFor(time.Minute))
	assert.Equal(t, []int32{1, 9, 0}, priorities)
}

func TestAPodOfAnotherExternalScheduler(t *testing.T) {
	var theirs []*sched.Pod
	cfg := config(schedule(func(r *sched.Round) error { return r.Bind(theirs[0], r.Nodes()[0]) }))
	cfg.Schedulers["first"] = func() sched.Scheduler {
		return schedule(func(r *sched.Round) error { theirs = r.Arrived(); return nil })
	}
	err := start(t, cfg, newJob("x", "1", 1), newJob("y", "1", 1).WithSchedulerName("first")).Run()
	assert.EqualError(t, err, "sim: at 0s: scheduler mine: pod default/y-00001 belongs to another scheduler")
}

func TestMeanShareOfAnUnlimitedResource(t *testing.T) {
	c := start(t, config(new(fifo)), newJob("x", "1", 1))
	require.NoError(t, c.Run())
	u, err := c.Usage()
	require.NoError(t, err)
	for resource, want := range map[string]float64{"cpu": 0.25, "cpus": 0, "memory": 0} {
		assert.Equal(t, want, u.MeanShare(resource, 0, time.Minute), resource)
	}
}

func TestBindFromOutside(t *testing.T) {
	cfg := config(nil)
	cfg.Schedulers, cfg.ExternalSchedulers = nil, []string{"mine"}
	c := start(t, cfg, newJob("x", "2", 3))
	require.NoError(t, c.RunFor(time.Minute))
	require.NoError(t, errors.Join(c.Bind("", "x-00001", "a"), c.Bind("", "x-00002", "a"), c.Bind("", "x-00003", "nowhere")))
	assert.EqualError(t, c.Bind("", "x-00001", "b"), `Operation cannot be fulfilled on pods/binding "x-00001": pod x-00001 is already assigned to node "a"`)
	assert.EqualError(t, c.Bind("", "y", "b"), `pods "y" not found`)
	require.NoError(t, c.RunFor(2*time.Minute))
	assert.Equal(t, pod.Running, c.Pod("", "x-00001").Status.Phase)
	assert.Equal(t, "OutOfcpu", c.Pod("", "x-00002").Status.Reason)
	assert.Nil(t, c.Pod("", "x-00003"), "the pod garbage collector has deleted it")
}

func TestAGatedPodArrivesNarrowed(t *testing.T) {
	for _, name := range []string{"mine", "default-scheduler"} {
		j := newJob("x", "1", 1)
		j.Spec.Template.Spec.SchedulingGates, j.Spec.Template.Spec.Extra.SchedulerName = []pod.SchedulingGate{{Name: "quota"}}, name
		c := start(t, config(new(fifo)), j)
		c.At(time.Minute, func(c *sim.Cluster) error {
			return updatePod(c, func(p *pod.Pod) {
				p.Spec.SchedulingGates, p.Spec.NodeSelector = nil, map[string]string{"kubernetes.io/hostname": "b"}
			})
		})
		require.NoError(t, c.Run())
		assert.Equal(t, "b", c.Pod("", "x-00001").Spec.NodeName)
	}
}

func TestRunsAreDeterministic(t *testing.T) {
	run := func() string {
		cfg := config(new(fifo))
		cfg.Workload = workload.MustParseRun("30% fail after 1m..9m")
		c := start(t, cfg, newJob("x", "1", 9), newJob("y", "2", 9))
		var text strings.Builder
		c.Watch(func(e sim.WatchEvent) { require.NoError(t, json.NewEncoder(&text).Encode(e)) })
		require.NoError(t, c.Run())
		return text.String()
	}
	assert.Equal(t, run(), run())
}

// The fast path would finish this Job after 10 minutes.
func TestSweeps(t *testing.T) {
	late := func() sched.Scheduler {
		f := new(fifo)
		return schedule(func(r *sched.Round) error {
			if r.Elapsed() == 0 {
				f.queue = r.Arrived()
				r.WakeAt(time.Hour)
				return nil
			}
			return f.Schedule(r)
		})
	}
	for cause, cfg := range map[string]sim.Config{
		"schedulers":         {Schedulers: map[string]func() sched.Scheduler{"mine": late}},
		"externalSchedulers": {ExternalSchedulers: []string{"mine"}},
	} {
		cfg.Workload = workload.MustParseRun("succeed after 10m")
		s := sweep.Sweep{Scenario: sweep.Scenario{Objects: []jobsim.Object{newJob("x", "1", 1)}, Config: cfg}, Runs: 20}
		s.Fallback = func(got string) { assert.Contains(t, got, cause) }
		result, err := s.Run(t.Context())
		require.NoError(t, err)
		worst := result.Points[0].Tally.Worst[0]
		assert.Equal(t, cause == "externalSchedulers", worst.End == sweep.EndUnfinished)
		assert.GreaterOrEqual(t, worst.Took, 70*time.Minute)
	}
}

func updatePod(c *sim.Cluster, edit func(*pod.Pod)) error {
	return c.Update(pod.Kind, "", "x-00001", func(o jobsim.Object) { edit(o.(*pod.Pod)) })
}
