package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestJobIsStuck(t *testing.T) {
	oneNode := []sim.Node{{Name: "a", Pods: 1}}
	quota := func(pods int) []sim.PodQuota { return []sim.PodQuota{{Namespace: "default", Name: "q", Pods: pods}} }
	for name, test := range map[string]struct {
		cfg  sim.Config
		do   string
		want bool
	}{
		"running":                     {sim.Config{}, "succeed after 2h", false},
		"finished":                    {sim.Config{}, "succeed", false},
		"hanging":                     {sim.Config{}, "hang", true},
		"node held by a running Job":  {sim.Config{Nodes: oneNode}, "succeed after 2h", false},
		"node held by a hanging Job":  {sim.Config{Nodes: oneNode}, "hang", true},
		"quota held by a running Job": {sim.Config{Quotas: quota(1)}, "succeed after 2h", false},
		"quota held by a hanging Job": {sim.Config{Quotas: quota(1)}, "hang", true},
		"quota of zero":               {sim.Config{Quotas: quota(0)}, "succeed after 2h", true},
	} {
		t.Run(name, func(t *testing.T) {
			test.cfg.Workload = workload.MustParseRun(test.do)
			c, err := sim.New(test.cfg)
			require.NoError(t, err)
			require.NoError(t, c.Create(job.New("first", "x"), job.New("second", "x")))
			require.NoError(t, c.RunFor(time.Hour))
			assert.Equal(t, test.want, c.JobIsStuck("default", "second"))
			assert.False(t, c.JobIsStuck("default", "none"))
		})
	}
	assert.False(t, new(sim.Cluster).JobIsStuck("default", "x"))
}
