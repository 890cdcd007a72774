package firstrun

import (
	"fmt"
	"slices"

	"github.com/jobsim/jobsim/internal/util/hidden"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/workload"
)

// Extents returns the run times and outcomes that w can give each container of j, with the init containers first.
func Extents(j *job.Job, w workload.Workload) (runs []workload.Extent, err error) {
	_, attempts := Attempts(j)
	runs = make([]workload.Extent, len(attempts))
	for i, a := range attempts {
		if runs[i], err = workload.ExtentOf(w, a); err != nil {
			return nil, fmt.Errorf("container %s: %w", a.Container, err)
		}
	}
	if !mayEndAtLimit(&j.Spec, runs) {
		return runs, nil
	}
	for i, a := range attempts { // an untimed success takes longer at the limit
		hidden.Edit(&a).IsAtLimit = true
		if e, _ := workload.ExtentOf(w, a); e.Longest > runs[i].Longest {
			runs[i].Longest, runs[i].IsWidened = e.Longest, true
		}
	}
	return runs, nil
}

// mayEndAtLimit reports whether the length of a success can matter in a pod that has used up its share of restarts.
// It cannot in a Job's only pod, if that stops at once: the Job then ends as it does if the run fails.
func mayEndAtLimit(s *job.Spec, runs []workload.Extent) bool {
	hasSeveralPods := Width(s) > 1 || Batches(s) > 1
	mayFail := slices.ContainsFunc(runs, func(e workload.Extent) bool { return e.MayFail })
	stopsSlowly := slices.ContainsFunc(runs, func(e workload.Extent) bool { return e.LongestStop > 0 })
	return s.Template.Spec.RestartPolicy == pod.RestartOnFailure && mayFail && (hasSeveralPods || stopsSlowly)
}
