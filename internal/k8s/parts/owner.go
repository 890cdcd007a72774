package parts

import (
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
)

// CronJobOf returns the name of the CronJob from which j was made, or "" if there is none.
func CronJobOf(j *job.Job) string {
	if ref := j.ControllerOf(); ref != nil && ref.Kind == cronjob.Kind {
		return ref.Name
	}
	// A Job that is simulated without its CronJob has lost its owner, but its name still ends with its scheduled time.
	if _, isScheduled := j.Annotations[cronjob.ScheduledTimestampAnnotation]; isScheduled {
		slot, _ := cronjob.SlotOf(j.ObjectMeta)
		suffix := new(cronjob.CronJob).JobName(slot)
		if name, ok := strings.CutSuffix(j.Name, suffix); ok {
			return name
		}
	}
	return ""
}

// WithoutCronJob returns j without its reference to a CronJob, for a cluster that has only j. The garbage collector
// would otherwise delete the Job at once. WithoutCronJob does not modify j.
func WithoutCronJob(j *job.Job) *job.Job {
	isCronJob := func(r jobsim.OwnerReference) bool { return r.Kind == cronjob.Kind }
	if j == nil || !slices.ContainsFunc(j.OwnerReferences, isCronJob) {
		return j
	}
	j = new(*j)
	j.OwnerReferences = slices.DeleteFunc(slices.Clone(j.OwnerReferences), isCronJob)
	return j
}
