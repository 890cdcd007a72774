package kube

import (
	"reflect"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// FromJob converts a Job to jobsim's type. Fields that the type lacks, such as those behind a
// feature gate that is off by default, are left out: keep the Job itself for [ToJob]. Times are
// cut to whole seconds, as in the API server.
func FromJob(j *batchv1.Job) *job.Job { return over(j, new(job.Job)) }

// FromPod is [FromJob] for a Pod.
func FromPod(p *corev1.Pod) *pod.Pod { return over(p, new(pod.Pod)) }

// FromCronJob is [FromJob] for a CronJob.
func FromCronJob(c *batchv1.CronJob) *cronjob.CronJob { return over(c, new(cronjob.CronJob)) }

// ToJob converts j to the Kubernetes type. The result takes the fields that j's type lacks from
// like, which may be nil and is not changed. If a pod spec or container of j has a nil Extra, those
// fields come from like too. List items are matched by uid, name or type, or else by position.
func ToJob(j *job.Job, like *batchv1.Job) *batchv1.Job { return over(j, like.DeepCopy()) }

// ToPod is [ToJob] for a Pod.
func ToPod(p *pod.Pod, like *corev1.Pod) *corev1.Pod { return over(p, like.DeepCopy()) }

// ToCronJob is [ToJob] for a CronJob.
func ToCronJob(c *cronjob.CronJob, like *batchv1.CronJob) *batchv1.CronJob {
	return over(c, like.DeepCopy())
}

// over lays from over onto, which may be nil, and returns that; nil for nil.
func over[From, Onto any](from *From, onto *Onto) *Onto {
	if from == nil {
		return nil
	}
	if onto == nil {
		onto = new(Onto)
	}
	lay(reflect.ValueOf(onto).Elem(), reflect.ValueOf(from).Elem())
	return onto
}
