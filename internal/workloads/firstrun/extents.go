package firstrun

import (
	"fmt"
	"slices"

	"github.com/jobsim/jobsim/internal/text/legible"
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

// Stops is like [Extents], but gives only each container's LongestStop. As under a line that overrides w, that time comes
// from the onTerm of w, or else from the command's trap.
func Stops(j *job.Job, w workload.Workload) []workload.Extent {
	work, err := workload.Start(w)
	_, attempts := Attempts(j)
	return legible.Each(attempts, func(a workload.Attempt) workload.Extent {
		var o workload.Outcome
		if err == nil {
			o.Term = hidden.Of(work).Responses(a).Term
		}
		withoutProbes := *a.Spec // with a probe, there may be no Extent
		withoutProbes.LivenessProbe, withoutProbes.ReadinessProbe, withoutProbes.StartupProbe = nil, nil, nil
		a.Spec = &withoutProbes
		e, _ := workload.ExtentOf(ForAll(o), a) // a plain outcome has one
		return workload.Extent{LongestStop: e.LongestStop}
	})
}

// mayEndAtLimit reports whether the length of a success can matter in a pod that has used up its share of restarts.
// It cannot in a Job's only pod, if that stops at once: the Job then ends as it does if the run fails.
func mayEndAtLimit(s *job.Spec, runs []workload.Extent) bool {
	hasSeveralPods := Width(s) > 1 || Batches(s) > 1
	mayFail := slices.ContainsFunc(runs, func(e workload.Extent) bool { return e.MayFail })
	stopsSlowly := slices.ContainsFunc(runs, func(e workload.Extent) bool { return e.LongestStop > 0 })
	return s.Template.Spec.RestartPolicy == pod.RestartOnFailure && mayFail && (hasSeveralPods || stopsSlowly)
}
