package firstrun

import (
	"fmt"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// RunTimeAnnotation says how long the regular containers of a Job, CronJob or Pod run before they succeed.
const RunTimeAnnotation = "jobsim.dev/run-time"

// RunTime returns the object's annotated run time, or 0 if it has none. The annotation may be on the
// object, on its Job template or on its pod template, and the outermost one counts. If the value is
// invalid, RunTime returns 0 and an error.
func RunTime(o jobsim.Object) (time.Duration, error) {
	places := []map[string]string{o.GetObjectMeta().Annotations}
	switch o := o.(type) {
	case *job.Job:
		places = append(places, o.Spec.Template.Annotations)
	case *cronjob.CronJob:
		places = append(places, o.Spec.JobTemplate.Annotations, o.Spec.JobTemplate.Spec.Template.Annotations)
	}
	for _, annotations := range places {
		text, found := annotations[RunTimeAnnotation]
		if !found {
			continue
		}
		d, err := time.ParseDuration(text)
		if err != nil || d <= 0 {
			return 0, fmt.Errorf("annotation %s: Invalid value: %q: must be a length of time above 0, such as 90s, 40m or 26h", RunTimeAnnotation, text)
		}
		return d, nil
	}
	return 0, nil
}

// RunTimeIn returns the annotated run time for the attempt's container, or 0 if there is none. It looks up
// the pod and its owners in c, so it also works for objects that were created while c was running. The
// annotation applies only to regular containers, not to init containers.
func RunTimeIn(c *sim.Cluster, a workload.Attempt) time.Duration {
	p := c.Pod(a.Namespace, a.Pod)
	if p == nil {
		return 0
	}
	isRegular := slices.ContainsFunc(p.Spec.Containers, func(regular pod.Container) bool {
		return regular.Name == a.Container
	})
	if !isRegular {
		return 0
	}
	var source jobsim.Object = p
	if j := c.Job(a.Namespace, a.Job); j != nil {
		source = cronJobOrSelf(c, j)
	}
	d, _ := RunTime(source) // an invalid value counts as no annotation
	return d
}

// cronJobOrSelf returns the CronJob that controls the Job, or the Job if the cluster has no such CronJob.
func cronJobOrSelf(c *sim.Cluster, j *job.Job) jobsim.Object {
	owner := j.ControllerOf()
	if owner == nil || owner.Kind != cronjob.Kind {
		return j
	}
	if cron := c.CronJob(j.Namespace, owner.Name); cron != nil {
		return cron
	}
	return j
}
