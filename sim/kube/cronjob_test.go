package kube_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// failsBackup fails the Jobs of the CronJob backup, and no others.
var failsBackup = &workload.Script{
	Rules: []workload.ScriptRule{{Job: "backup", Run: workload.MustParseRun("fail after 1m")}},
	Else:  workload.MustParseRun("succeed after 1m"),
}

// firstRunsOfTwoCronJobs creates the CronJobs backup and backup-prune through the API server, and
// returns their first Jobs and pods when those have run for d.
func firstRunsOfTwoCronJobs(t *testing.T, d time.Duration) ([]batchv1.Job, []corev1.Pod) {
	k, client := serve(t, failsBackup)
	for _, name := range []string{"backup", "backup-prune"} {
		cronJob := &batchv1.CronJob{Name: name, Spec: batchv1.CronJobSpec{Schedule: "10 * * * *"}}
		cronJob.Spec.JobTemplate.Spec = batchv1.JobSpec{BackoffLimit: new(int32(0)), Template: corev1.PodTemplateSpec{Spec: piPod().Spec}}
		must(client.BatchV1().CronJobs("default").Create(t.Context(), cronJob, metav1.CreateOptions{}))
	}
	require.NoError(t, k.RunFor(10*time.Minute+d))
	jobs := must(client.BatchV1().Jobs("default").List(t.Context(), metav1.ListOptions{}))
	pods := must(client.CoreV1().Pods("default").List(t.Context(), metav1.ListOptions{}))
	return jobs.Items, pods.Items
}

var phasesWithFailingBackup = map[string]corev1.PodPhase{"backup-29453770": corev1.PodFailed, "backup-prune-29453770": corev1.PodSucceeded}

func phasesByJob(pods []corev1.Pod) map[string]corev1.PodPhase {
	phases := map[string]corev1.PodPhase{}
	for _, p := range pods {
		phases[p.Labels[batchv1.JobNameLabel]] = p.Status.Phase
	}
	return phases
}

func TestACronJobsNameSelectsItsJobsInTheServer(t *testing.T) {
	_, pods := firstRunsOfTwoCronJobs(t, 5*time.Minute)
	assert.Equal(t, phasesWithFailingBackup, phasesByJob(pods))
}

// The Kubelet copies only Jobs and pods, so it never sees the CronJob.
func TestACronJobsNameSelectsItsJobsInAKubelet(t *testing.T) {
	jobs, pods := firstRunsOfTwoCronJobs(t, time.Second)
	var objects []runtime.Object
	for _, j := range jobs {
		objects = append(objects, &j)
	}
	for _, p := range pods {
		p.Spec.NodeName, p.Status = "", corev1.PodStatus{}
		objects = append(objects, &p)
	}
	synctest.Test(t, func(t *testing.T) {
		c := server(objects...)
		start(t, c, sim.Config{Workload: failsBackup})
		time.Sleep(5 * time.Minute)
		pods := must(c.CoreV1().Pods("default").List(t.Context(), metav1.ListOptions{}))
		assert.Equal(t, phasesWithFailingBackup, phasesByJob(pods.Items))
	})
}
