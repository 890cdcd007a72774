package oddscmd

import (
	"github.com/jobsim/jobsim/internal/cli/cmdinput"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/internal/cli/precheck"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/workloads/firstrun"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/bounds"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/sweep"
)

// noteWideRuns prints a note if the Job controller's rate limit would hold up the median or the longest run. It
// reports whether it did.
func noteWideRuns(e *cmdutil.Environment, runs *sweep.Tally, deadline *int64) bool {
	for _, percent := range []int64{50, 100} {
		took, hasEnded := runs.Percentile(percent)
		if note := precheck.RateLimitNote(runs.Pods.Quantile(percent, 100), took, deadline); hasEnded && note != "" {
			e.Note(note)
			return true
		}
	}
	return false
}

// noteWidePoints prints the note of noteWideRuns for the first point that needs it.
func noteWidePoints(e *cmdutil.Environment, s sweep.Scenario, points []sweep.Point) {
	for _, p := range points {
		varied, _ := s.With(p.Settings...) // the sweep has accepted the settings
		var deadline *int64                // stays nil for several Jobs, because their pods are counted together
		if only, err := cmdinput.JobNamed(&load.Input{Objects: varied.Objects}, ""); err == nil {
			deadline = only.Spec.ActiveDeadlineSeconds
		}
		if noteWideRuns(e, &p.Tally, deadline) {
			return
		}
	}
}

// noteWideBounds prints a note if the rate limit would hold up the earliest or the latest end.
func noteWideBounds(e *cmdutil.Environment, b *bounds.Bounds, spec *job.Spec) {
	pods := int64(field.ValueOr(spec.Completions, firstrun.Width(spec))) // a very wide Job has no path to count them in
	if !b.Pods.IsEndless {
		pods = min(pods, b.Pods.Most)
	}
	note := ""
	if !b.Latest.IsEndless {
		note = precheck.RateLimitNote(max(pods, b.Latest.Path.Pods), b.Latest.At, spec.ActiveDeadlineSeconds)
	}
	if note == "" && !b.Earliest.IsEndless {
		note = precheck.RateLimitNote(b.Earliest.Path.Pods, b.Earliest.At, spec.ActiveDeadlineSeconds)
	}
	if note != "" {
		e.Note(note)
	}
}
