package sim_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/internal/k8s/correlate"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// An event that combines similar events has no reportingController. It also keeps its original fieldPath, because
// later updates patch only the message, count and time. The tests in internal/conformance/events verify both rules.
func TestCombinedEvent(t *testing.T) {
	c := newCluster(t, sim.Config{})
	p := &pod.Pod{ObjectMeta: jobsim.ObjectMeta{Name: "many"}, Spec: pod.Spec{RestartPolicy: pod.RestartNever}}
	for i := range correlate.MaxSimilar + 2 {
		p.Spec.Containers = append(p.Spec.Containers, pod.Container{Name: fmt.Sprint("c", i), Image: fmt.Sprint("image", i)})
	}
	require.NoError(t, c.Create(p))
	require.NoError(t, c.Run())

	var combined []jobsim.Event
	for _, e := range c.Events("") {
		if e.Reason == "Pulling" && strings.HasPrefix(e.Message, correlate.CombinedPrefix) {
			combined = append(combined, e)
		}
	}
	require.Len(t, combined, 1)
	e := combined[0]
	assert.Equal(t, correlate.CombinedPrefix+`Pulling image "image11"`, e.Message)
	assert.Equal(t, int32(3), e.Count)
	assert.Equal(t, "spec.containers{c9}", e.InvolvedObject.FieldPath)
	assert.Empty(t, e.ReportingController)
	assert.Empty(t, e.ReportingInstance)
	assert.Equal(t, "kubelet", e.Source.Component)
}

// An event expires once EventTTL has passed since it last occurred. If it occurs again later, it is recreated with a
// count that includes the expired occurrences.
func TestEventsExpire(t *testing.T) {
	c := newCluster(t, sim.Config{EventTTL: time.Hour})
	cj := newCronJob("hello", "*/30 * * * *")
	cj.Spec.ConcurrencyPolicy = cronjob.ForbidConcurrent
	cj.Spec.JobTemplate.Spec.Suspend = new(true) // keeps the Job in status.active forever
	require.NoError(t, c.Create(cj))
	reasons := func() (list []string) {
		for _, e := range c.Events("") {
			list = append(list, fmt.Sprintf("%s x%d", e.Reason, e.Count))
		}
		return list
	}
	require.NoError(t, c.RunFor(80*time.Minute))
	assert.Equal(t, []string{"SuccessfulCreate x1", "Suspended x1", "JobAlreadyActive x1"}, reasons())
	require.NoError(t, c.RunFor(20*time.Minute))
	assert.Equal(t, []string{"JobAlreadyActive x2"}, reasons())
	require.NoError(t, c.UpdateCronJob("default", "hello", func(cj *cronjob.CronJob) { cj.Spec.Suspend = new(true) }))
	require.NoError(t, c.RunFor(2*time.Hour))
	assert.Empty(t, reasons())
	require.NoError(t, c.UpdateCronJob("default", "hello", func(cj *cronjob.CronJob) { cj.Spec.Suspend = new(false) }))
	require.NoError(t, c.RunFor(time.Minute))
	assert.Equal(t, []string{"JobAlreadyActive x3"}, reasons())
}

// After a long run, a cluster with an EventTTL of one hour holds exactly the events of the last hour.
func TestReleasedEventsAreForgotten(t *testing.T) {
	hours := int(slow.Sample(6, 30))
	forever := newCluster(t, sim.Config{})
	hour := newCluster(t, sim.Config{EventTTL: time.Hour})
	for _, c := range []*sim.Cluster{forever, hour} {
		require.NoError(t, c.Create(newCronJob("hello", "* * * * *")))
		require.NoError(t, c.RunFor(time.Duration(hours)*time.Hour+30*time.Second))
	}
	var want []jobsim.Event
	for _, e := range forever.Events("") {
		if hour.Now().Sub(e.LastTimestamp) < time.Hour {
			want = append(want, e)
		}
	}
	got := hour.Events("")
	require.Len(t, got, len(want))
	for i := range got {
		got[i].Name, want[i].Name = "", ""
	}
	assert.Equal(t, want, got)
	assert.Greater(t, len(forever.Events("")), hours*2/3*len(got))
}
