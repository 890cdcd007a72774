package explore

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
	"github.com/jobsim/jobsim/sim/workload"
)

// ownedBy returns the metadata of an object whose UID is its name, and whose controller has that kind, name and UID.
func ownedBy(name, kind, owner string, uid jobsim.UID) jobsim.ObjectMeta {
	reference := jobsim.OwnerReference{Kind: kind, Name: owner, UID: uid, Controller: new(true)}
	return jobsim.ObjectMeta{Namespace: "a", Name: name, UID: jobsim.UID(name), OwnerReferences: []jobsim.OwnerReference{reference}}
}

func TestWhichJobsBelongToACronJob(t *testing.T) {
	for _, c := range []struct {
		name             string
		meta             jobsim.ObjectMeta
		subject, refName string
	}{
		{"its own Job", ownedBy("pay-1", cronjob.Kind, "pay", "new"), "CronJob a/pay", "cronjob/a/pay"},
		{"the Job of an earlier CronJob of that name", ownedBy("pay-1", cronjob.Kind, "pay", "old"), "Job a/pay-1", "cronjob/a/pay"},
		{"the Job of an unknown CronJob", ownedBy("mail-1", cronjob.Kind, "mail", "other"), "Job a/mail-1", "cronjob/a/mail"},
		{"the Job of an operator", ownedBy("pay-1", "Payment", "pay", "other"), "Job a/pay-1", "job/a/pay-1"},
	} {
		t.Run(c.name, func(t *testing.T) {
			trace := newTrace()
			trace.addCronJob(&cronjob.CronJob{ObjectMeta: jobsim.ObjectMeta{Namespace: "a", Name: "pay", UID: "new"}}, 0)
			j := trace.addJob(&job.Job{ObjectMeta: c.meta}, 0)
			assert.Equal(t, c.subject, j.subject.String())
			assert.True(t, j.isTargetOf(injection{jobName: c.refName}), j.refs)
		})
	}
}

func TestWhichPodsBelongToAJob(t *testing.T) {
	first := ownedBy("pay-1", job.Kind, "pay", "pay")
	sameName := first
	sameName.UID = "later"
	for _, c := range []struct {
		name            string
		second          jobsim.ObjectMeta
		pods, revisions int
	}{
		{"the same pod again", first, 1, 2},
		{"a later pod of the same name", sameName, 2, 2},
		{"a pod without an owner", jobsim.ObjectMeta{Namespace: "a", Name: "bare"}, 1, 1},
		{"the pod of another controller", ownedBy("web-1", "ReplicaSet", "web", "web"), 1, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			trace := newTrace()
			j := trace.addJob(&job.Job{ObjectMeta: jobsim.ObjectMeta{Namespace: "a", Name: "pay", UID: "pay"}}, 0)
			trace.observePod(&pod.Pod{ObjectMeta: first}, sim.WatchEvent{})
			trace.observePod(&pod.Pod{ObjectMeta: c.second}, sim.WatchEvent{})
			require.Len(t, j.pods, c.pods)
			assert.Len(t, j.pods[0].states, 1)
			assert.Equal(t, c.revisions, j.revisions)
		})
	}
}

func TestAJobEndsOnce(t *testing.T) {
	trace := newTrace()
	pay := job.New("pay", "x")
	j := trace.addJob(pay, 0)
	trace.observeJob(pay, sim.WatchEvent{At: 1, Type: sim.Modified})
	trace.observeJob(pay, sim.WatchEvent{At: 2, Type: sim.Deleted})
	trace.observeJob(pay, sim.WatchEvent{At: 3, Type: sim.Deleted})
	assert.Equal(t, []time.Duration{1, 2}, j.changes)
	assert.Equal(t, time.Duration(2), j.ended)
	assert.Equal(t, 3, j.revisions)
}

func TestOnlyTheStepsOfFirstRunsCount(t *testing.T) {
	twoSteps := workload.Outcome{After: time.Second, Next: workload.Outcome{After: time.Second}}
	pay := job.New("pay", "x")
	bare := &pod.Pod{ObjectMeta: jobsim.ObjectMeta{Name: "bare"}, Spec: pay.Spec.Template.Spec}
	trial := startTrial(t, "none", sim.Config{Workload: twoSteps}, cronjob.New("pay", "* * * * *", pay), bare)
	require.NoError(t, trial.cluster.RunFor(150*time.Second))
	assert.Len(t, trial.jobs, 2)
	assert.Equal(t, 2, trial.steps)
}
