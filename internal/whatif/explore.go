package whatif

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
)

// errHarm marks a case to which the search adds no further failure.
var errHarm = errors.New("the case does harm")

// A baseline holds what the undisturbed run shows about the subject.
type baseline struct {
	*Case
	ids []explore.ID // of Subject.Objects, with their generated names
}

// Explore runs the cases of a search, whose Run and Jobs it sets. If watch is not nil, it is called
// with the cluster of each case before the objects are created.
func (in Input) Explore(ctx context.Context, search explore.Search, watch func(*sim.Cluster)) (*Report, error) {
	s := in.Subject()
	base, err := s.runUndisturbed(ctx)
	if err != nil {
		return nil, err
	}
	id := base.ids[s.Index]
	search.Jobs = func(j *job.Job) bool { return belongs(j, id) }
	search.Run = func(trial *explore.Trial) error { return s.runCase(trial, base, watch) }
	r := &Report{
		Kind:        id.Kind,
		Namespace:   id.Namespace,
		Name:        firstrun.Name(s.object()),
		Assumptions: s.Assumptions,
		RunTime:     s.RunTime,
		Label:       in.Label,
		input:       in,
		search:      search,
		subject:     s,
		fix:         new(Fix),
	}
	if err := r.addMainCases(ctx, base); err != nil {
		return nil, err
	}
	if search.Case != "" || !base.completes() { // there are no failures to sum up
		return r, nil
	}
	if err := r.addExtraCases(ctx, base); err != nil {
		return nil, err
	}
	r.sumUp()
	return r, nil
}

// runCase runs one case until the subject's outcome is known. It returns errHarm if the Job does not
// complete, or if it repeats work although the undisturbed run does not.
func (s *Subject) runCase(trial *explore.Trial, base *baseline, watch func(*sim.Cluster)) error {
	if _, _, err := s.start(trial, watch); err != nil {
		return err
	}
	outcomes, err := trial.Finish(base.ids[s.Index])
	if err != nil {
		return err
	}
	c := Case{Consequences: outcomes[0].Consequences}
	failureRepeatsWork := c.Has(explore.WorkRepeated) && !base.Has(explore.WorkRepeated)
	if !c.completes() || failureRepeatsWork {
		return errHarm
	}
	return nil
}

// addMainCases runs the report's search, and adds its cases.
func (r *Report) addMainCases(ctx context.Context, base *baseline) error {
	found, err := r.runSearch(ctx, r.search)
	if err != nil {
		return err
	}
	r.Exhaustive = found.Exhaustive
	r.Seed = found.Seed

	hasOwnReport := func(id explore.ID) bool { return slices.Contains(base.ids, id) }
	createdBySteps := slices.DeleteFunc(found.Undisrupted, hasOwnReport)
	r.Undisrupted = legible.Each(createdBySteps, explore.ID.String)

	for _, result := range found.Results {
		c := base.Case // it may have a longer explanation than the result
		if result.Case != noFailure {
			c = newCase(result, r.subject.spec)
		}
		c.compareTo(base.Case)
		r.Cases = append(r.Cases, c)
	}
	return nil
}

// addExtraCases tries each failure of Input.Extra alone, and adds those cases.
func (r *Report) addExtraCases(ctx context.Context, base *baseline) error {
	if len(r.input.Extra) == 0 {
		return nil
	}
	search := r.search
	search.Disruptions = r.input.Extra
	search.Depth = 1
	search.Budget = 0 // the default
	found, err := r.runSearch(ctx, search)
	if err != nil {
		return err
	}
	if r.Seed == nil {
		r.Seed = found.Seed
	}
	for _, result := range found.Results[1:] { // the report already has the first, undisturbed case
		c := newCase(result, r.subject.spec)
		c.isExtra = true
		c.compareTo(base.Case)
		r.Cases = append(r.Cases, c)
	}
	return nil
}

// runSearch runs a search. It returns an error if any case has ended with an error other than errHarm.
func (r *Report) runSearch(ctx context.Context, search explore.Search) (*explore.Report, error) {
	found, err := search.Explore(ctx)
	if err != nil {
		return nil, err
	}
	for _, result := range slices.Concat(found.Results, found.Missed) {
		if result.Err != nil && result.Err != errHarm {
			return nil, r.caseError(result)
		}
	}
	return found, nil
}

// caseError returns the error of a case, with the name of the case. The undisturbed run has passed, so
// the failure of the case is the cause.
func (r *Report) caseError(result explore.Result) error {
	if len(result.Disruptions) == 0 {
		return result.Err
	}
	err := fmt.Errorf("%s %s/%s, case %s: %w", r.Kind, r.Namespace, r.Name, result.Case, result.Err)
	_, isRefusal := errors.AsType[*sim.APIError](err)
	isRefusedStep := isRefusal && len(r.subject.Config.Steps) > 0
	if !isRefusedStep {
		return err
	}
	return fmt.Errorf("%w\nThis step of the Cluster document works in an undisturbed run, but not after the failure of this case. "+
		"If the step names a pod, name its Job instead, as job/NAME. Otherwise, leave the failure out with --skip %s", err, result.Disruptions[0])
}

// belongs reports whether j is the object with that ID, or one of its Jobs.
func belongs(j *job.Job, id explore.ID) bool {
	if id.Kind == cronjob.Kind {
		owner := j.ControllerOf()
		return owner != nil && id == explore.ID{Kind: owner.Kind, Namespace: j.Namespace, Name: owner.Name}
	}
	return id == explore.ID{Kind: job.Kind, Namespace: j.Namespace, Name: j.Name}
}

// start builds the cluster of a trial, and returns it with the objects as they were created.
func (s *Subject) start(trial *explore.Trial, watch func(*sim.Cluster)) (*sim.Cluster, []jobsim.Object, error) {
	c, err := sim.New(s.ConfigFor(trial))
	if err != nil {
		return nil, nil, err
	}
	if watch != nil {
		watch(c)
	}
	created, err := c.CreateAll(s.Objects...)
	return c, created, err
}

// runUndisturbed runs the subject without any failure.
func (s *Subject) runUndisturbed(ctx context.Context) (*baseline, error) {
	var ids []explore.ID
	var waitsForNeighbor bool
	run := func(trial *explore.Trial) error {
		c, created, err := s.start(trial, nil)
		if err != nil {
			return err
		}
		ids = legible.Each(created, idOf)
		outcomes, err := trial.Finish(ids[s.Index])
		if err != nil {
			return err
		}
		result := outcomes[0].Result
		podsNeverStarted := result.Pods > 0 && len(result.Runs) == 0
		waitsForNeighbor = podsNeverStarted && s.lacksNeighbor(c, created[s.Index])
		return nil
	}
	found, err := explore.Search{Case: noFailure, Run: run}.Explore(ctx)
	if err != nil {
		return nil, err
	}
	result := found.Results[0]
	if result.Err != nil {
		return nil, result.Err
	}
	base := &baseline{Case: newCase(result, s.spec), ids: ids}
	if waitsForNeighbor {
		base.Explanation = append(base.Explanation, "Nothing in the input satisfies its required pod affinity. "+
			"Also pass the manifest of the application that it must run beside, such as a Deployment.")
	}
	return base, nil
}

// idOf returns the ID of an object that has been created.
func idOf(o jobsim.Object) explore.ID {
	meta := o.GetObjectMeta()
	return explore.ID{Kind: o.GetTypeMeta().Kind, Namespace: meta.Namespace, Name: meta.Name}
}

// lacksNeighbor reports whether nothing satisfies the required pod affinity of the created subject.
func (s *Subject) lacksNeighbor(c *sim.Cluster, created jobsim.Object) bool {
	template := &s.spec.Template
	if j, isJob := created.(*job.Job); isJob { // it also has the generated labels
		template = &j.Spec.Template
	}
	p := &pod.Pod{Spec: template.Spec}
	p.Namespace = created.GetObjectMeta().Namespace
	p.Labels = template.Labels
	attracts := func(other *pod.Pod) bool { return podrules.Attracts(p, other) }
	if podrules.NeighborOf(p, s.Config.Neighbors) != "" {
		return false
	}
	if attracts(p) { // the Job's pods satisfy their own affinity
		return false
	}
	return !slices.ContainsFunc(c.Pods(""), attracts)
}
