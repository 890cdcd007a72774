package cli

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/whatif"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/timeline"
)

// inputOf prepares the cluster of one Job or CronJob, and prints what it assumes.
func (o *whatifOptions) inputOf(e *environment, repo *repository, chosen jobChoice, settings []sweep.Setting) (whatif.Input, error) {
	around, index := repo.around(chosen.index)
	if repo.Setup != nil && o.hasPrepared { // all Jobs share one input, so the notes would repeat
		e = &environment{stderr: io.Discard}
	}
	o.hasPrepared = true
	run, err := o.prepare(e, around, sim.Config{Seed: o.search.Seed, MaxSteps: defaultMaxSteps}, settings...)
	if err != nil {
		return whatif.Input{}, err
	}
	in := subjectOf(around, run, index, repo.pastOf(chosen.index))
	if o.output != "diff" { // they count for no requirement
		in.Extra = o.extra
	}
	if len(repo.Objects) > 1 {
		in.Label = chosen.label
	}
	return in, nil
}

// mayShare reports whether Jobs of one shape can share their cases. They cannot if the output names
// the pods of each case, or if there is a Workload document, which may tell Jobs apart by name.
func (o *whatifOptions) mayShare(repo *repository) bool {
	namesPods := o.output == "json" || o.onPage()
	usesWorkloadDocument := repo.Workload != nil && o.do == ""
	return !namesPods && !usesWorkloadDocument
}

// examine returns the report about one Job or CronJob. With --case, it also returns that case's timeline.
func (o *whatifOptions) examine(ctx context.Context, in whatif.Input) (*whatif.Report, *timeline.Picture, error) {
	if o.search.Case != "" {
		return o.examineCase(ctx, in)
	}
	var r *whatif.Report
	var err error
	if o.sharesCases {
		r, err = o.examineOncePerShape(ctx, in)
	} else {
		r, err = o.examineAllCases(ctx, in)
	}
	return r, nil, err
}

// examineOncePerShape is like examineAllCases, but reuses the report about an earlier Job of the same shape.
func (o *whatifOptions) examineOncePerShape(ctx context.Context, in whatif.Input) (*whatif.Report, error) {
	shape, err := in.Shape(ctx)
	if err != nil {
		return nil, err
	}
	if twin := o.byShape[shape]; twin != nil {
		return twin.For(in), nil
	}
	r, err := o.examineAllCases(ctx, in)
	if err != nil {
		return nil, err
	}
	usesChance := r.Seed != nil // random outcomes depend on the Job's name
	if shape != "" && !usesChance {
		field.Put(&o.byShape, shape, r)
	}
	return r, nil
}

// examineAllCases runs the cases of one Job or CronJob, and checks the requirements. It adds weaknesses
// and proposals to the report if the output needs them.
func (o *whatifOptions) examineAllCases(ctx context.Context, in whatif.Input) (*whatif.Report, error) {
	r, err := in.Explore(ctx, o.search, nil)
	if err != nil {
		return nil, err
	}
	if o.onPage() {
		o.listener.Explored(nameOf(r), r)
	}
	for _, requirement := range o.require {
		r.Require(requirement, o.countsNodeGone())
	}
	if o.output == "diff" && len(r.Broken) == 0 { // there is nothing to fix
		return r, nil
	}
	if err := r.Assess(ctx); err != nil {
		return nil, err
	}
	if o.isSummary || o.output == "diff" { // neither shows proposals
		return r, nil
	}
	return r, r.Propose(ctx)
}

// examineCase returns the report about the case of --case, with its timeline.
func (o *whatifOptions) examineCase(ctx context.Context, in whatif.Input) (*whatif.Report, *timeline.Picture, error) {
	in.Extra = nil
	search := o.search
	namesFailure := search.Case != "none" && !strings.Contains(search.Case, "@") // as drain does, unlike drain@30s
	if namesFailure {
		var err error
		search, err = o.searchForWorstCase(ctx, in, search.Case)
		if err != nil {
			return nil, nil, err
		}
	}
	var recorder *timeline.Recorder
	r, err := in.Explore(ctx, search, func(c *sim.Cluster) { recorder = timeline.Record(c) })
	if err != nil {
		return nil, nil, err
	}
	return r, recorder.Picture(), nil
}

// searchForWorstCase runs the cases of the named failure, and returns a search that runs only the worst one.
func (o *whatifOptions) searchForWorstCase(ctx context.Context, in whatif.Input, failure string) (explore.Search, error) {
	search := o.search
	search.Case = ""
	selected := namesOf(slices.Concat(search.Disruptions, o.extra))
	if slices.Contains(selected, failure) { // otherwise it may be "several", which needs all failures
		search.Disruptions = explore.Named(failure)
	}
	r, err := in.Explore(ctx, search, nil)
	if err != nil {
		return search, err
	}
	search.Case = r.Failure(failure).Worst
	if search.Case == "" {
		return search, fmt.Errorf("--case: no case of %q was run; name a failure of the report, a case such as drain@30s, or none", failure)
	}
	return search, nil
}
