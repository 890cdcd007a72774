package sim_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/policy"
)

// quotaOfOnePod returns a quota that has one scope, and is named after it.
func quotaOfOnePod(scope string) *policy.ResourceQuota {
	spec := policy.QuotaSpec{Hard: pod.ResourceList{"pods": "1"}, Scopes: []string{scope}}
	return &policy.ResourceQuota{ObjectMeta: jobsim.ObjectMeta{Name: strings.ToLower(scope)}, Spec: spec}
}

func podsUsedIn(c *sim.Cluster, scope string) string {
	return c.Object(policy.KindResourceQuota, "", strings.ToLower(scope)).(*policy.ResourceQuota).Status.Used["pods"].String()
}

func TestPodLeavesItsQuotaAfterTheDefaultClassHasChanged(t *testing.T) {
	class := classObject("batch", 1)
	class.GlobalDefault = true
	c := newCluster(t, sim.Config{Workload: tenMinutesEach}, class, quotaOfOnePod("PriorityClass"), task("a"))
	require.NoError(t, c.RunFor(time.Minute))
	assert.Equal(t, "1", podsUsedIn(c, "PriorityClass"))
	require.NoError(t, c.Update(policy.KindPriorityClass, "", "batch", func(o jobsim.Object) { o.(*policy.PriorityClass).GlobalDefault = false }))
	require.NoError(t, c.Run())
	assert.Equal(t, "0", podsUsedIn(c, "PriorityClass"))
}

func TestPodsOfOneCallUseOnlyTheirOwnScope(t *testing.T) {
	limited := func(name string) *pod.Pod { return podWithDeadline(name, new(int64(60))) }
	c := newCluster(t, sim.Config{}, quotaOfOnePod("Terminating"))
	assert.ErrorContains(t, c.Create(limited("a"), limited("b")), "exceeded quota: terminating")
	assert.NoError(t, c.Create(podWithDeadline("a", nil), limited("b")))
}
