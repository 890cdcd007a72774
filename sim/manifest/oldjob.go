package manifest

import (
	"encoding/json"
	"maps"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// oldJob is the Job of extensions/v1beta1.
type oldJob struct {
	jobsim.TypeMeta
	jobsim.ObjectMeta `json:"metadata"`
	Spec              oldJobSpec `json:"spec"`
}

// oldJobSpec is the spec of an extensions/v1beta1 Job. AutoSelector is the inverse of batch/v1's
// manualSelector. Both default to false.
type oldJobSpec struct {
	Parallelism           *int32                `json:"parallelism"`
	Completions           *int32                `json:"completions"`
	ActiveDeadlineSeconds *int64                `json:"activeDeadlineSeconds"`
	Selector              *jobsim.LabelSelector `json:"selector"`
	AutoSelector          *bool                 `json:"autoSelector"`
	Template              pod.Template          `json:"template"`
}

// decodeOldJob decodes an extensions/v1beta1 Job and converts it to batch/v1.
func decodeOldJob(data []byte) (jobsim.Object, error) {
	var old oldJob
	if err := json.Unmarshal(data, &old); err != nil {
		return nil, err
	}
	old.setDefaults()
	return old.convert(), nil
}

// setDefaults follows SetDefaults_Job of extensions/v1beta1 in Kubernetes 1.2. The template's
// labels become the selector, unless a selector is given or autoSelector is true. They also become
// the Job's labels if it has none. All other defaults match batch/v1 and are applied later.
func (j *oldJob) setDefaults() {
	labels := j.Spec.Template.Labels
	if labels == nil {
		return
	}
	if j.manualSelector() && j.Spec.Selector == nil {
		j.Spec.Selector = &jobsim.LabelSelector{MatchLabels: maps.Clone(labels)}
	}
	if len(j.Labels) == 0 {
		j.Labels = maps.Clone(labels)
	}
}

// manualSelector reports whether the user manages the selector, which is the case unless
// autoSelector is true.
func (j *oldJob) manualSelector() bool {
	return j.Spec.AutoSelector == nil || !*j.Spec.AutoSelector
}

// convert returns the equivalent batch/v1 Job (upstream: Convert_v1beta1_JobSpec_To_batch_JobSpec).
// It sets manualSelector to true or leaves it nil, but never sets it to false.
func (j *oldJob) convert() *job.Job {
	converted := &job.Job{
		APIVersion: "batch/v1", Kind: "Job",
		ObjectMeta: j.ObjectMeta,
		Spec: job.Spec{
			Parallelism:           j.Spec.Parallelism,
			Completions:           j.Spec.Completions,
			ActiveDeadlineSeconds: j.Spec.ActiveDeadlineSeconds,
			Selector:              j.Spec.Selector,
			Template:              j.Spec.Template,
		},
	}
	if j.manualSelector() {
		converted.Spec.ManualSelector = new(true)
	}
	return converted
}
