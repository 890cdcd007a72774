package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/policy"
	"github.com/jobsim/jobsim/sim/workload"
)

func containerLimit(l policy.Limit) *policy.LimitRange {
	l.Type = policy.LimitContainer
	return &policy.LimitRange{ObjectMeta: jobsim.ObjectMeta{Name: "limits"}, Spec: policy.LimitRangeSpec{Limits: []policy.Limit{l}}}
}

func budgetForAll(spec policy.BudgetSpec) *policy.PodDisruptionBudget {
	spec.Selector = &jobsim.LabelSelector{}
	return &policy.PodDisruptionBudget{ObjectMeta: jobsim.ObjectMeta{Name: "keep"}, Spec: spec}
}

func oneCPU(j *job.Job) {
	j.Spec.Template.Spec.Containers[0].Resources.Requests = pod.ResourceList{"cpu": "1"}
}

var tenMinutesEach = workload.After(10*time.Minute, workload.Succeed())

func TestResourceQuotaIsReleasedByFinishedPods(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: tenMinutesEach}, task("a", parallel(4, 4)),
		teamQuota(pod.ResourceList{"requests.cpu": "1"}), containerLimit(policy.Limit{Default: pod.ResourceList{"cpu": "500m"}}))
	used := func() pod.Quantity {
		return c.Object(policy.KindResourceQuota, "", "team").(*policy.ResourceQuota).Status.Used["requests.cpu"]
	}
	require.NoError(t, c.RunFor(time.Minute))
	assert.Len(t, c.Pods(""), 2)
	assert.EqualValues(t, "1", used())
	assert.Empty(t, c.Job("", "a").Spec.Template.Spec.Containers[0].Resources.Limits, "the template gets no defaults")
	require.NoError(t, c.Run())
	assert.Equal(t, 20*time.Minute, c.Elapsed().Truncate(time.Minute))
	assert.EqualValues(t, "0", used())
}

func TestPoliciesAreCreatedWithTheOtherObjectsOrNotAtAll(t *testing.T) {
	c, quota := newCluster(t, sim.Config{}), teamQuota(pod.ResourceList{"count/jobs.batch": "1"})
	assert.EqualError(t, c.Create(task("a"), task("b"), quota),
		`jobs.batch "b" is forbidden: exceeded quota: team, requested: count/jobs.batch=1, used: count/jobs.batch=1, limited: count/jobs.batch=1`)
	require.NoError(t, c.Check(quota))
	assert.Empty(t, c.Jobs(""))
	assert.Empty(t, c.Objects(policy.KindResourceQuota, ""))

	created, err := c.CreateAll(task("a"), quota)
	require.NoError(t, err)
	assert.Equal(t, policy.KindResourceQuota, created[1].GetTypeMeta().Kind)
	assert.EqualError(t, c.Create(quota), `resourcequotas "team" already exists`)
	require.NoError(t, c.Update(policy.KindResourceQuota, "", "team", func(o jobsim.Object) {
		o.(*policy.ResourceQuota).Spec.Hard["count/jobs.batch"] = "2"
	}))
	assert.NoError(t, c.Create(task("b")))
	assert.Error(t, c.Create(task("c")))
	require.NoError(t, c.Delete(policy.KindResourceQuota, "", "team", jobsim.DeleteOptions{}))
	assert.NoError(t, c.Create(task("c")))
	assert.Nil(t, c.Object(policy.KindResourceQuota, "", "team"))

	_, err = sim.New(sim.Config{Policies: []policy.Object{nil, teamQuota(pod.ResourceList{"pods": "-1"})}})
	assert.ErrorContains(t, err, `sim.Config.Policies[1]: The ResourceQuota "team" is invalid: spec.hard[pods]`)
}

func TestPriorityClassThatArrivesLater(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.Hang(), Nodes: []sim.Node{{Name: "n", Allocatable: pod.ResourceList{"cpu": "1"}}}}, task("low", oneCPU))
	require.NoError(t, c.RunFor(time.Minute))
	require.NoError(t, c.Create(classObject("high", 10), task("high", oneCPU, ofClass("high"))))
	require.NoError(t, c.RunFor(2*time.Minute))
	assert.Equal(t, pod.Running, c.PodOf("", "high", 1).Status.Phase)

	assert.ErrorContains(t, c.Update(policy.KindPriorityClass, "", "high", func(o jobsim.Object) { o.(*policy.PriorityClass).Value++ }), "may not be changed")
	require.NoError(t, c.Delete(policy.KindPriorityClass, "any", "high", jobsim.DeleteOptions{}))
	require.NoError(t, c.Create(task("late", ofClass("high"))))
	require.NoError(t, c.RunFor(time.Minute))
	assert.Empty(t, c.PodsOf("", "late"))
}

func TestRefusedCreationsEndTheRunOnlyIfTheyLast(t *testing.T) {
	creation := func(f sim.Fault) sim.Fault {
		f.Component, f.Verb, f.Kind = sim.ComponentJobController, sim.VerbCreate, pod.Kind
		return f
	}
	noPods := []policy.Object{teamQuota(pod.ResourceList{"pods": "0"})}
	withDeadline := func(j *job.Job) { j.Spec.ActiveDeadlineSeconds = new(int64(7200)) }
	deleteQuota := func(c *sim.Cluster) error {
		return c.Delete(policy.KindResourceQuota, "", "team", jobsim.DeleteOptions{})
	}
	for name, tc := range map[string]struct {
		config   sim.Config
		deadline bool
		lasts    bool
	}{
		"quota":               {config: sim.Config{Policies: noPods}, lasts: true},
		"unspecified limit":   {config: sim.Config{Policies: []policy.Object{teamQuota(pod.ResourceList{"limits.cpu": "9"})}}, lasts: true},
		"default too low":     {config: sim.Config{Policies: []policy.Object{containerLimit(policy.Limit{Default: pod.ResourceList{"cpu": "1m"}})}}, lasts: true},
		"minimum":             {config: sim.Config{Policies: []policy.Object{containerLimit(policy.Limit{Min: pod.ResourceList{"cpu": "2"}})}}, lasts: true},
		"class":               {config: sim.Config{Policies: []policy.Object{classObject("other", 1)}}, lasts: true},
		"account":             {config: sim.Config{Missing: []sim.Reference{{Kind: "ServiceAccount"}}}, lasts: true},
		"forbidden":           {config: sim.Config{Faults: []sim.Fault{creation(sim.Fault{Failure: sim.Forbidden})}}, lasts: true},
		"every call":          {config: sim.Config{Faults: []sim.Fault{{}}}, lasts: true},
		"every call, limited": {config: sim.Config{Faults: []sim.Fault{{}}}, deadline: true, lasts: true},
		"quota and chance":    {config: sim.Config{Policies: noPods, Faults: []sim.Fault{{Chance: 0.3}}}, lasts: true},

		"deadline":       {config: sim.Config{Policies: noPods}, deadline: true},
		"later step":     {config: sim.Config{Policies: noPods, Steps: []sim.Step{{At: time.Hour, Do: deleteQuota}}}},
		"fault ends":     {config: sim.Config{Faults: []sim.Fault{creation(sim.Fault{Until: time.Hour})}}},
		"last call":      {config: sim.Config{Faults: []sim.Fault{creation(sim.Fault{Last: 50})}}},
		"likely fault":   {config: sim.Config{Faults: []sim.Fault{creation(sim.Fault{Chance: 0.99})}}},
		"late fault":     {config: sim.Config{Faults: []sim.Fault{creation(sim.Fault{From: time.Hour, Last: 1, Failure: sim.LateTimeout}), creation(sim.Fault{})}}},
		"status is late": {config: sim.Config{Policies: noPods, Faults: []sim.Fault{{Verb: sim.VerbUpdateStatus, Until: time.Hour}}}, deadline: true},
	} {
		t.Run(name, func(t *testing.T) {
			j := task("a", oneCPU, ofClass("high"))
			if tc.deadline {
				withDeadline(j)
			}
			tc.config.MaxSteps = 10_000
			c := newCluster(t, tc.config, j)
			err := c.Run()
			if !tc.lasts {
				assert.NoError(t, err)
				return
			}
			var idle *sim.IdleError
			require.ErrorAs(t, err, &idle)
			assert.True(t, idle.Repeats)
		})
	}
}

func TestForbiddenFault(t *testing.T) {
	c := newCluster(t, sim.Config{NumberedPods: true, Faults: []sim.Fault{{Kind: pod.Kind, Last: 1, Failure: sim.Forbidden, Message: "no latest tag"}}}, task("a"))
	require.NoError(t, c.Run())
	assert.Equal(t, `Error creating: pods "a-00001" is forbidden: no latest tag`, c.Events("")[0].Message)
	_, err := sim.New(sim.Config{Faults: []sim.Fault{{Message: "no"}}})
	assert.ErrorContains(t, err, "only the failure forbidden has a message")
}

func TestDrainWithABudget(t *testing.T) {
	drained := func(work workload.Workload, spec policy.BudgetSpec) *sim.Cluster {
		c := newCluster(t, sim.Config{Workload: work, Nodes: []sim.Node{{Name: "a"}}}, task("j", parallel(2, 2)), budgetForAll(spec))
		require.NoError(t, c.RunFor(time.Minute))
		require.NoError(t, c.AddNode(sim.Node{Name: "b"}))
		require.NoError(t, c.DrainNode("a"))
		return c
	}
	evicted := func(c *sim.Cluster, n int) bool { return c.PodOf("", "j", n).DeletionTimestamp != nil }
	none := policy.BudgetSpec{MaxUnavailable: &policy.PodCount{Value: 1}}

	t.Run("one at a time", func(t *testing.T) {
		c := drained(tenMinutesEach, policy.BudgetSpec{MinAvailable: &policy.PodCount{Value: 1}})
		assert.True(t, evicted(c, 1))
		assert.False(t, evicted(c, 2))
		require.NoError(t, c.RunFor(time.Minute))
		assert.True(t, evicted(c, 2), "the replacement is ready")
	})
	t.Run("a budget that cannot be computed", func(t *testing.T) {
		c := drained(tenMinutesEach, none)
		var refusal *sim.APIError
		require.ErrorAs(t, c.EvictByAPI("", c.PodOf("", "j", 1).Name), &refusal)
		assert.Equal(t, "TooManyRequests", refusal.Reason)
		require.NoError(t, c.Run())
		assert.EqualValues(t, 2, c.Job("", "j").Status.Succeeded)
		assert.Zero(t, c.Job("", "j").Status.Failed)
	})
	t.Run("pods that never end", func(t *testing.T) {
		c := drained(workload.Hang(), none)
		require.ErrorAs(t, c.Run(), new(*sim.IdleError))
		require.NoError(t, c.Delete(policy.KindPodDisruptionBudget, "", "keep", jobsim.DeleteOptions{}))
		require.NoError(t, c.RunFor(5*time.Second))
		assert.True(t, evicted(c, 1))
	})
	t.Run("uncordon ends the drain", func(t *testing.T) {
		c := drained(workload.Hang(), none)
		require.NoError(t, c.Uncordon("a"))
		require.NoError(t, c.Delete(policy.KindPodDisruptionBudget, "", "keep", jobsim.DeleteOptions{}))
		require.NoError(t, c.RunFor(time.Minute))
		assert.False(t, evicted(c, 1))
	})
	t.Run("two budgets", func(t *testing.T) {
		c, second := drained(workload.Hang(), none), budgetForAll(none)
		second.Name = "second"
		require.NoError(t, c.Create(second))
		assert.ErrorContains(t, c.DrainNode("a"), "more than one PodDisruptionBudget")
	})
}

func TestSetPodQuotaChangesAResourceQuotaOfTheSameName(t *testing.T) {
	for _, pods := range []int{1, -1} {
		c := newCluster(t, sim.Config{}, task("a"), teamQuota(pod.ResourceList{"pods": "0"}))
		require.NoError(t, c.RunFor(time.Minute))
		require.NoError(t, c.SetPodQuota("", "team", pods))
		assert.NoError(t, c.Run())
		assert.Equal(t, pods < 0, c.Object(policy.KindResourceQuota, "", "team") == nil)
	}
}

func TestRequestsThatAreForbiddenForGoodEndTheRun(t *testing.T) {
	for _, fault := range []sim.Fault{
		{Verb: "bind"},
		{Verb: "patch"},
		{Verb: "update status", Kind: job.Kind},
		{Component: sim.ComponentKubelet},
	} {
		fault.Failure = sim.Forbidden
		c := newCluster(t, sim.Config{Faults: []sim.Fault{fault}, MaxSteps: 10_000}, task("a"))
		var idle *sim.IdleError
		if assert.ErrorAs(t, c.Run(), &idle, "%+v", fault) {
			assert.Less(t, idle.At, 10*time.Minute, "%+v", fault)
			assert.False(t, c.JobGoesOn("", "a"), "%+v", fault)
		}

		fault.Until = time.Hour
		assert.NoError(t, newCluster(t, sim.Config{Faults: []sim.Fault{fault}}, task("a")).Run(), "%+v", fault)
	}
}

// A real quota would schedule a recalculation for the terminating pod, and so prolong the run.
func TestADryRunOfAQuotaLeavesNoTrace(t *testing.T) {
	end := func(checked ...jobsim.Object) time.Duration {
		c := newCluster(t, sim.Config{Workload: workload.Hang()}, job.New("pi", "perl"))
		require.NoError(t, c.RunFor(time.Second))
		require.NoError(t, c.DeletePod("", c.Pods("")[0].Name, nil))
		require.NoError(t, c.Check(checked...))
		require.ErrorAs(t, c.Run(), new(*sim.IdleError))
		return c.Elapsed()
	}
	assert.Equal(t, end(), end(&policy.ResourceQuota{ObjectMeta: jobsim.ObjectMeta{Name: "q"}}))
}
