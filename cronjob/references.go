package cronjob

import (
	"cmp"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
)

// withFullReferences returns c with the UIDs and namespaces that its active Jobs got after
// [Controller.Reconcile] had listed them. If c has no namespace, the result has the namespace of those
// Jobs. The method does not change c, which may be nil.
func (o Observation) withFullReferences(c *CronJob) *CronJob {
	isPartial := func(ref jobsim.ObjectReference) bool { return ref.UID == "" || ref.Namespace == "" }
	if c == nil || c.Namespace != "" && !slices.ContainsFunc(c.Status.Active, isPartial) {
		return c
	}
	full := *c
	full.Status.Active = slices.Clone(c.Status.Active)
	jobs := slices.Concat(o.Jobs, o.Reads.Jobs)
	for i := range full.Status.Active {
		ref := &full.Status.Active[i]
		if isPartial(*ref) {
			if at := slices.IndexFunc(jobs, func(j *job.Job) bool { return isChild(j, c) && matches(*ref, j) }); at >= 0 {
				ref.UID, ref.Namespace = jobs[at].UID, jobs[at].Namespace
			}
		}
		// A sync takes a Job's name to be in use only if the reference has the CronJob's namespace.
		full.Namespace = cmp.Or(full.Namespace, ref.Namespace)
	}
	return &full
}

// matches reports whether j has the name of ref, and also its UID and namespace if they are set.
func matches(ref jobsim.ObjectReference, j *job.Job) bool {
	return ref.Name == j.Name && (ref.UID == "" || ref.UID == j.UID) && (ref.Namespace == "" || ref.Namespace == j.Namespace)
}
