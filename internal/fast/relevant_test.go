package fast

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/policy"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestUnrelatedObjectsLeaveSlotsCovered(t *testing.T) {
	j := job.New("other", "busybox:1")
	objects := []jobsim.Object{cronjob.New("c", "*/5 * * * *", j).WithConcurrencyPolicy(cronjob.ForbidConcurrent), j}
	cfg := sim.Config{Workload: workload.MustParseRun("30% fail after 1m else succeed after 1m..9m"), Policies: []policy.Object{
		&policy.PodDisruptionBudget{ObjectMeta: jobsim.ObjectMeta{Name: "all"}, Spec: policy.BudgetSpec{Selector: &jobsim.LabelSelector{}}},
		&policy.PriorityClass{ObjectMeta: jobsim.ObjectMeta{Name: "usual"}, Value: 5, GlobalDefault: true},
		&policy.ResourceQuota{ObjectMeta: jobsim.ObjectMeta{Name: "q", Namespace: "b"}, Spec: policy.QuotaSpec{Hard: pod.ResourceList{"pods": "0"}}},
	}}
	c, err := sim.New(cfg)
	require.NoError(t, err)
	require.NoError(t, c.Create(objects...))
	var want, got []sim.Slot
	for s, err := range c.AllSlots(6 * time.Hour) {
		require.NoError(t, err)
		want = append(want, s)
	}
	for s, covered := range Slots(objects, &cfg, 6*time.Hour) {
		require.True(t, covered)
		got = append(got, s)
	}
	assert.Equal(t, want, got)

	cfg.Policies[2].GetObjectMeta().Namespace = ""
	assert.Equal(t, []string{"policies"}, UncoveredSettings(Relevant(cfg, objects)))
}
