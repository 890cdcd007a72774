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

// A pod fills the only node. Then the classes change, and a pod of priority 100 arrives.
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
			c, err := sim.New(sim.Config{Workload: workload.MustParseRun("hang"), Nodes: []sim.Node{{Name: "n", Pods: 1}}, Policies: test.before})
			require.NoError(t, err)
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
