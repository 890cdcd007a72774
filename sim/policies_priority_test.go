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

var lowAndHigh = []sim.PriorityClass{{Name: "low", Value: -1}, {Name: "high", Value: 5}}

// Preemption picks the node whose victims have the lowest priority, and preempts as few pods as possible.
func TestThoseThatMatterLeastAreEnded(t *testing.T) {
	cpu := func(q pod.Quantity) func(*job.Job) { return requesting(pod.ResourceList{"cpu": q}) }
	two := pod.ResourceList{"cpu": "2"}
	c := newCluster(t, sim.Config{Workload: workload.Hang(), PriorityClasses: lowAndHigh, Nodes: []sim.Node{{Name: "a", Allocatable: two}, {Name: "b", Allocatable: two}}},
		task("a-1", cpu("1")), task("b-1", cpu("1"), ofClass("low")), task("a-2", cpu("1")), task("b-2", cpu("1"), ofClass("low")))
	require.NoError(t, c.RunFor(time.Minute))
	require.NoError(t, c.Create(task("urgent", cpu("1"), ofClass("high"))))
	assert.Equal(t, "b", nodeOf(t, c, "urgent"))
	ended := c.PodOf("default", "b-2", 1)
	assert.Equal(t, "PreemptionByScheduler", ended.Status.Condition(pod.DisruptionTarget).Reason)
	for _, other := range []string{"a-1", "a-2", "b-1"} {
		assert.Nil(t, c.PodOf("default", other, 1).DeletionTimestamp, other)
	}
}

// If the cluster has no PriorityClasses, a pod may name an unknown class, which does not raise its
// priority. If the cluster has PriorityClasses, such a pod is rejected.
func TestClassesThatAreNotThere(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.Hang(), Nodes: []sim.Node{{Name: "a", Pods: 1}}}, task("first"), task("second", ofClass("high")))
	assert.Equal(t, "a", nodeOf(t, c, "first"))
	assert.Empty(t, nodeOf(t, c, "second"))

	c = newCluster(t, sim.Config{PriorityClasses: lowAndHigh})
	p := &pod.Pod{Spec: pod.Spec{PriorityClassName: "medium", Containers: []pod.Container{{Name: "main", Image: "a"}}}}
	p.Name = "a"
	require.EqualError(t, c.Create(p), `pods "a" is forbidden: no PriorityClass with name medium was found`)
	p.Spec.PriorityClassName = "system-node-critical"
	require.NoError(t, c.Create(p))

	_, err := sim.New(sim.Config{PriorityClasses: []sim.PriorityClass{{Value: 2_000_000_000, GlobalDefault: true}, {Name: "a", PreemptionPolicy: "Always"}, {Name: "a", GlobalDefault: true}}})
	for _, want := range []string{
		"sim.Config.PriorityClasses[0].Value: Forbidden: maximum allowed value of a user defined priority is 1000000000",
		`sim.Config.PriorityClasses[1].PreemptionPolicy: Unsupported value: "Always": supported values: "PreemptLowerPriority", "Never"`,
		`sim.Config.PriorityClasses[2].Name: Duplicate value: "a"`,
		"sim.Config.PriorityClasses[2].GlobalDefault: Forbidden: only one default can exist",
	} {
		assert.ErrorContains(t, err, want)
	}
}

// A PriorityClass whose name starts with "system-" must match one of Kubernetes' built-in classes.
func TestSystemClasses(t *testing.T) {
	for _, test := range []struct {
		class sim.PriorityClass
		wrong string
	}{
		{sim.PriorityClass{Name: "system-node-critical", Value: 2_000_001_000}, ""},
		{sim.PriorityClass{Name: "system-node-critical", Value: 5}, "value of system-node-critical PriorityClass must be 2000001000"},
		{sim.PriorityClass{Name: "system-cluster-critical", Value: 2_000_000_000, GlobalDefault: true}, "globalDefault of system-cluster-critical PriorityClass must be false"},
		{sim.PriorityClass{Name: "system-foo"}, "system-foo is not a known system priority class"},
	} {
		_, err := sim.New(sim.Config{PriorityClasses: []sim.PriorityClass{test.class}})
		if test.wrong == "" {
			require.NoError(t, err)
			continue
		}
		assert.ErrorContains(t, err, "sim.Config.PriorityClasses[0].Name: Forbidden: priority class names with 'system-' prefix are reserved for system use only. error: "+test.wrong)
	}
}

// Creating or deleting a PriorityClass does not change the priority that a pod got at admission. In each case, a
// pod fills the only node and the classes change. The test then checks whether a new pod of priority 100
// preempts the first pod. As an exception, a pod that names an undefined class gets its priority when that
// class is created.
func TestPriorityIsFixedAtAdmission(t *testing.T) {
	class := func(name string, value int32, isDefault bool) policy.Object {
		return &policy.PriorityClass{ObjectMeta: jobsim.ObjectMeta{Name: name}, Value: value, GlobalDefault: isDefault}
	}
	for name, test := range map[string]struct {
		before, after   []policy.Object
		oldClass        string
		deleted         string
		wantsPreemption bool
	}{
		"a default class is created":      {before: []policy.Object{class("other", 5, false)}, after: []policy.Object{class("standard", 1000, true)}, wantsPreemption: true},
		"the first class is a default":    {after: []policy.Object{class("standard", 1000, true)}, wantsPreemption: true},
		"the default class is deleted":    {before: []policy.Object{class("standard", 1000, true)}, deleted: "standard"},
		"the class returns, but higher":   {before: []policy.Object{class("own", 1, false)}, oldClass: "own", deleted: "own", after: []policy.Object{class("own", 1000, false)}, wantsPreemption: true},
		"the class returns, but lower":    {before: []policy.Object{class("own", 1000, false)}, oldClass: "own", deleted: "own", after: []policy.Object{class("own", 1, false)}},
		"an assumed class is defined":     {oldClass: "own", after: []policy.Object{class("own", 1000, false)}},
		"a built-in class without others": {oldClass: "system-node-critical"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, sim.Config{Workload: workload.MustParseRun("hang"), Nodes: []sim.Node{{Name: "n", Pods: 1}}, Policies: test.before})
			start := func(name, class string) {
				j := job.New(name, "busybox:1").WithRestartPolicy(pod.RestartNever).WithBackoffLimit(0)
				j.Spec.Template.Spec.PriorityClassName = class
				require.NoError(t, c.Create(j))
				require.NoError(t, c.RunFor(time.Minute))
			}
			start("old", test.oldClass)
			if test.deleted != "" {
				require.NoError(t, c.Delete(policy.KindPriorityClass, "", test.deleted, jobsim.DeleteOptions{}))
			}
			for _, o := range append(test.after, class("mid", 100, false)) {
				require.NoError(t, c.Create(o))
			}
			start("new", "mid")
			want := sim.JobRunning
			if test.wantsPreemption {
				want = job.Failed
			}
			assert.Equal(t, want, c.Result("default", "old").Status)
		})
	}
}
