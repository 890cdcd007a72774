package kube

import (
	"reflect"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// FromJob converts a batch/v1 Job to a jobsim Job. Fields that jobsim's type
// does not have are dropped, such as those behind a feature gate that is off by
// default. To restore them later, pass the original Job to [ToJob]. Times are
// truncated to whole seconds, as in the API server.
func FromJob(j *batchv1.Job) *job.Job { return convertInto(j, new(job.Job)) }

// FromPod converts a core/v1 Pod to a jobsim Pod. See [FromJob] for details.
func FromPod(p *corev1.Pod) *pod.Pod { return convertInto(p, new(pod.Pod)) }

// FromCronJob converts a batch/v1 CronJob to a jobsim CronJob. See [FromJob]
// for details.
func FromCronJob(c *batchv1.CronJob) *cronjob.CronJob { return convertInto(c, new(cronjob.CronJob)) }

// ToJob converts a jobsim Job to a batch/v1 Job. The second argument is an
// optional original Job, which supplies the fields that jobsim's type does not
// have. It may be nil and is not modified.
//
// If a pod spec or container in j has a nil Extra field (see [pod.Spec.Extra]),
// the fields that Extra would hold also come from the original. Elements of
// lists, such as containers, are paired with the original's elements by uid,
// name or type, or else by position.
//
// The resourceVersion is copied as it is, but the clients of a [Cluster] see other
// versions than its sim.Cluster has. Clear the field before you pass an object
// from the sim.Cluster to a client's Update.
func ToJob(j *job.Job, like *batchv1.Job) *batchv1.Job { return convertInto(j, like.DeepCopy()) }

// ToPod converts a jobsim Pod to a core/v1 Pod. See [ToJob] for details.
func ToPod(p *pod.Pod, like *corev1.Pod) *corev1.Pod { return convertInto(p, like.DeepCopy()) }

// ToCronJob converts a jobsim CronJob to a batch/v1 CronJob. See [ToJob] for
// details.
func ToCronJob(c *cronjob.CronJob, like *batchv1.CronJob) *batchv1.CronJob {
	return convertInto(c, like.DeepCopy())
}

// convertInto copies the fields of *src to the fields of *dst that have the same JSON names, and returns dst. It
// allocates dst if dst is nil, and returns nil if src is nil.
func convertInto[Src, Dst any](src *Src, dst *Dst) *Dst {
	if src == nil {
		return nil
	}
	if dst == nil {
		dst = new(Dst)
	}
	copyValue(reflect.ValueOf(dst).Elem(), reflect.ValueOf(src).Elem())
	return dst
}
