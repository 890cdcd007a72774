package external_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sched"
	"github.com/jobsim/jobsim/sim/workload"
)

// schedule is a scheduler that consists of one function.
type schedule func(*sched.Round) error

func (f schedule) Schedule(r *sched.Round) error { return f(r) }

// idle is a scheduler that does nothing.
func idle(*sched.Round) error { return nil }

// firstFit returns a scheduler that binds each waiting pod to the first node that it fits.
func firstFit() schedule {
	var pods []*sched.Pod
	return func(r *sched.Round) error {
		pods = append(pods, r.Arrived()...)
		for _, p := range pods {
			if !p.Waiting() {
				continue
			}
			if _, err := r.BindGang([]*sched.Pod{p}, r.FirstFit); err != nil {
				return err
			}
		}
		return nil
	}
}

func cpus(n string) pod.ResourceList { return pod.ResourceList{"cpu": pod.Quantity(n)} }

// config returns the nodes a and b with 2 cpus each, on which pods run for 10m. s is the scheduler
// "mine", and the scheduler "outside" is not part of the simulation.
func config(s schedule) sim.Config {
	cfg := sim.Config{
		Nodes:              []sim.Node{{Name: "a", Allocatable: cpus("2")}, {Name: "b", Allocatable: cpus("2")}},
		Workload:           workload.MustParseRun("succeed after 10m"),
		Schedulers:         map[string]func() sched.Scheduler{},
		ExternalSchedulers: []string{"outside"},
		NumberedPods:       true,
		MaxSteps:           2000,
	}
	addScheduler(&cfg, "mine", s)
	return cfg
}

func addScheduler(cfg *sim.Config, name string, s schedule) {
	cfg.Schedulers[name] = func() sched.Scheduler { return s }
}

// newJob returns a Job with one pod for the scheduler "mine".
func newJob(name, cpu string) *job.Job {
	return job.New(name, "busybox").WithSchedulerName("mine").WithRequests(cpus(cpu))
}

// builtInJob returns a Job with one pod for the built-in scheduler.
func builtInJob(name, cpu string) *job.Job { return job.New(name, "busybox").WithRequests(cpus(cpu)) }

// podsOfJob returns the affinity terms for the pods of a Job on the same node.
func podsOfJob(name string) []pod.PodAffinityTerm {
	selector := &jobsim.LabelSelector{MatchLabels: map[string]string{"job-name": name}}
	return []pod.PodAffinityTerm{{TopologyKey: "kubernetes.io/hostname", LabelSelector: selector}}
}

// avoiding makes the Job's pods avoid the nodes that have pods of the other Job.
func avoiding(j *job.Job, other string) *job.Job {
	rule := &pod.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: podsOfJob(other)}
	j.Spec.Template.Spec.Affinity = &pod.Affinity{PodAntiAffinity: rule}
	return j
}

func start(t *testing.T, cfg sim.Config, objects ...jobsim.Object) *sim.Cluster {
	t.Helper()
	c, err := sim.New(cfg)
	require.NoError(t, err)
	require.NoError(t, c.Create(objects...))
	return c
}

// inFirstRound runs a cluster up to its first round, in which the scheduler calls f.
func inFirstRound(t *testing.T, f schedule, objects ...jobsim.Object) (*sim.Cluster, error) {
	t.Helper()
	isFirst := true
	c := start(t, config(func(r *sched.Round) error {
		if !isFirst {
			return nil
		}
		isFirst = false
		return f(r)
	}), objects...)
	err := c.RunFor(0)
	require.False(t, isFirst, "the scheduler was not called")
	return c, err
}

func editPod(c *sim.Cluster, name string, edit func(*pod.Pod)) error {
	return c.Update(pod.Kind, "", name, func(o jobsim.Object) { edit(o.(*pod.Pod)) })
}

func TestAdmissionWritesThePriority(t *testing.T) {
	cfg := config(idle)
	addScheduler(&cfg, "default-scheduler", idle)
	cfg.PriorityClasses = []sim.PriorityClass{{Name: "high", Value: 9}, {Name: "polite", Value: 3, PreemptionPolicy: pod.PreemptNever}}
	withHostPID := newJob("host", "1")
	withHostPID.Spec.Template.Spec.Extra.HostPID = true
	cases := []struct {
		job  *job.Job
		want string
	}{
		{builtInJob("plain", "1"), "default-scheduler 0 PreemptLowerPriority false"},
		{builtInJob("high", "1").WithPriorityClassName("high"), "default-scheduler 9 PreemptLowerPriority false"},
		{builtInJob("plain-again", "1"), "default-scheduler 0 PreemptLowerPriority false"},
		{withHostPID, "mine 0 PreemptLowerPriority true"},
		{builtInJob("plain-after-host", "1"), "default-scheduler 0 PreemptLowerPriority false"},
		{newJob("polite", "1").WithPriorityClassName("polite"), "mine 3 Never false"},
		{newJob("outside", "1").WithSchedulerName("outside"), "outside 0 PreemptLowerPriority false"},
	}
	c := start(t, cfg)
	for _, test := range cases {
		require.NoError(t, c.Create(test.job))
	}
	require.NoError(t, c.Create(newJob("other", "1").WithSchedulerName("other")))
	require.NoError(t, c.RunFor(0))
	for _, test := range cases {
		t.Run(test.job.Name, func(t *testing.T) {
			extra := c.Pod("", test.job.Name+"-00001").Spec.Extra
			require.NotNil(t, extra)
			got := fmt.Sprintf("%s %d %s %t", extra.SchedulerName, *extra.Priority, *extra.PreemptionPolicy, extra.HostPID)
			assert.Equal(t, test.want, got)
		})
	}
	assert.Nil(t, c.Pod("", "other-00001").Spec.Extra.Priority, "the built-in scheduler takes any other name")
	assert.Nil(t, c.Job("", "host").Spec.Template.Spec.Extra.Priority, "the template stays as it is")
}

func TestUnbound(t *testing.T) {
	outside := newJob("outside", "2").WithSchedulerName("outside")
	c := start(t, config(idle), newJob("small", "1"), newJob("large", "3"), outside, builtInJob("built-in", "3"))
	unbound := func() [2]int {
		require.NoError(t, c.RunFor(time.Minute))
		waiting, fitting := c.Unbound()
		return [2]int{waiting, fitting}
	}
	assert.Equal(t, [2]int{3, 2}, unbound())
	require.NoError(t, c.Bind("", "outside-00001", "a"))
	assert.Equal(t, [2]int{2, 1}, unbound())
	require.NoError(t, c.Cordon("b"))
	assert.Equal(t, [2]int{2, 0}, unbound())
}

func TestBindFromOutside(t *testing.T) {
	c := start(t, config(idle), newJob("x", "1").WithSchedulerName("outside"))
	require.NoError(t, c.RunFor(time.Minute))
	require.NoError(t, c.Bind("", "x-00001", "b"))
	p := c.Pod("", "x-00001")
	assert.Equal(t, "b", p.Spec.NodeName)
	want := &pod.Condition{Type: pod.Scheduled, Status: jobsim.ConditionTrue, LastTransitionTime: c.Now()}
	assert.Equal(t, want, p.Status.Condition(pod.Scheduled))
	assert.EqualError(t, c.Bind("", "x-00001", "a"), `Operation cannot be fulfilled on pods/binding "x-00001": pod x-00001 is already assigned to node "b"`)
}

func TestAClusterWithoutExternalSchedulers(t *testing.T) {
	c := start(t, sim.Config{MaxPolling: time.Hour}, newJob("x", "1"), newJob("held", "1").WithSuspend(true))
	require.NoError(t, c.AddNode(sim.Node{Name: "c"}))
	require.NoError(t, c.SetNeighbor(pod.Neighbor{Kind: "Deployment", Name: "web"}, true))
	assert.False(t, c.JobGoesOn("", "missing"))
	require.NoError(t, c.RunFor(time.Second))
	assert.False(t, c.JobGoesOn("", "held"))
	waiting, fitting := c.Unbound()
	assert.Zero(t, waiting)
	assert.Zero(t, fitting)
	require.NoError(t, c.DeleteJob("", "held", jobsim.PropagateBackground))
	require.NoError(t, c.Run())
	assert.Equal(t, job.Complete, c.Result("", "x").Status)
}

func TestAStuckRunWithoutExternalSchedulersBlamesNone(t *testing.T) {
	cfg := sim.Config{Nodes: []sim.Node{{Name: "a", Allocatable: cpus("2")}}}
	err := start(t, cfg, newJob("x", "3")).Run()
	assert.ErrorContains(t, err, "Insufficient cpu")
	assert.NotContains(t, err.Error(), "mine")
}

func TestAClusterIsNotSettledBeforeTheRound(t *testing.T) {
	c := start(t, config(idle))
	require.NoError(t, c.Run())
	assert.True(t, c.Settled())
	require.NoError(t, c.Cordon("a"))
	assert.False(t, c.Settled())
	require.NoError(t, c.RunFor(0))
	assert.True(t, c.Settled())
}

func TestAJobGoesOnIfARoundIsComing(t *testing.T) {
	held := newJob("held", "1").WithSuspend(true)
	c := start(t, config(func(r *sched.Round) error {
		if r.Elapsed() == 0 {
			r.WakeAt(5 * time.Minute)
		}
		return nil
	}), newJob("x", "1"), held)
	c.At(time.Hour, func(*sim.Cluster) error { return nil })
	require.NoError(t, c.RunFor(time.Minute))
	assert.True(t, c.JobGoesOn("", "x"), "the scheduler has set an alarm")
	assert.False(t, c.JobGoesOn("", "held"), "the Job has no pod")
	require.NoError(t, c.RunFor(5*time.Minute))
	assert.False(t, c.JobGoesOn("", "x"), "no round is coming")
	require.NoError(t, c.Cordon("a"))
	assert.True(t, c.JobGoesOn("", "x"), "the scheduler is about to see a change")
}
