package whatif

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
)

// A Consequence is one kind of harm.
type Consequence string

// These are the consequences. docs/whatif.md defines them. Only a proposal has Later.
const (
	NeverStarts  Consequence = "neverStarts"
	NeverEnds    Consequence = "neverEnds"
	Unknown      Consequence = "unknown"
	Fails        Consequence = "fails"
	Deleted      Consequence = "deleted"
	WorkRepeated Consequence = "workRepeated"
	PodsOverlap  Consequence = "podsOverlap"
	LogsLost     Consequence = "logsLost"
	RunsBlocked  Consequence = "runsBlocked"
	RunsSkipped  Consequence = "runsSkipped"
	Later        Consequence = "later"
)

var bySeverity = []Consequence{NeverStarts, NeverEnds, Unknown, Fails, Deleted, WorkRepeated, PodsOverlap, LogsLost, RunsBlocked, RunsSkipped}

// Words returns the consequence as a report shows it.
func (c Consequence) Words() string {
	return map[Consequence]string{
		NeverStarts: "never starts", NeverEnds: "never ends", Unknown: "no end in sight", Fails: "fails", Deleted: "is deleted unfinished",
		WorkRepeated: "does its work twice", PodsOverlap: "pods overlap", LogsLost: "logs lost",
		RunsBlocked: "blocks all later runs", RunsSkipped: "runs skipped", Later: "completes later",
	}[c]
}

// A Case is the outcome of one history of failures.
type Case struct {
	// Case, Failures and Description are as in [explore.Result].
	Case        string   `json:"case"`
	Failures    []string `json:"failures,omitempty"`
	Description string   `json:"description"`
	// Summary puts the other fields into words. Consequences starts with the worst.
	Summary      string        `json:"summary"`
	Consequences []Consequence `json:"consequences"`
	// Reason and Explanation are as in [sim.Result].
	Reason      string   `json:"reason,omitempty"`
	Explanation []string `json:"explanation"`
	// DelaySeconds is how much later than undisturbed the Job completes.
	DelaySeconds float64 `json:"delaySeconds,omitempty"`
	// SkippedRuns counts the scheduled times up to the Job's end that got no Job.
	SkippedRuns int `json:"skippedRuns,omitempty"`
	// Replay is a command that runs the case until Until. The caller sets it.
	Replay string        `json:"replay"`
	Until  time.Duration `json:"-"`

	uid         jobsim.UID
	slot        time.Time
	ended, took time.Duration
	pods        int64
}

// Has reports whether the case has any of the consequences.
func (c *Case) Has(any ...Consequence) bool {
	return slices.ContainsFunc(any, func(one Consequence) bool { return slices.Contains(c.Consequences, one) })
}

func (c *Case) completes() bool { return !c.Has(NeverStarts, NeverEnds, Unknown, Fails, Deleted) }

func (c *Case) isTransient() bool {
	return !slices.ContainsFunc(explore.Lasting(), func(d explore.Disruption) bool { return slices.Contains(c.Failures, d.Name) })
}

// compareTo sets the fields that depend on the undisturbed case.
func (c *Case) compareTo(baseline *Case) {
	var words []string
	if c.completes() && c.slot.Equal(baseline.slot) { // otherwise the run was skipped, and a later one was judged
		delay := max(0, c.ended-baseline.ended).Round(time.Second)
		c.DelaySeconds = delay.Seconds()
		switch {
		case c == baseline:
			words = append(words, "completes after "+Duration(c.took))
		case c.Has(WorkRepeated):
		case delay == 0:
			words = append(words, "completes on time")
		default:
			words = append(words, "completes "+Duration(delay)+" later")
		}
	}
	for _, consequence := range c.Consequences {
		switch consequence {
		case Fails:
			words = append(words, "fails: "+c.Reason)
		case Unknown:
			words = append(words, "has not ended after "+Duration(c.took))
		case RunsSkipped:
			words = append(words, legible.Count(c.SkippedRuns, "run")+" skipped")
		default:
			words = append(words, consequence.Words())
		}
	}
	c.Summary = strings.Join(words, "; ")
}

// compareHarm orders cases by their worst consequence, then by the next one, and last by delay.
func compareHarm(a, b *Case) int {
	order := slices.CompareFunc(a.Consequences, b.Consequences, func(a, b Consequence) int { return slices.Index(bySeverity, b) - slices.Index(bySeverity, a) })
	return cmp.Or(order, cmp.Compare(a.SkippedRuns, b.SkippedRuns), cmp.Compare(a.DelaySeconds, b.DelaySeconds))
}

// A Failure sums up the cases of one kind of failure.
type Failure struct {
	// Name and Text are as in [explore.Disruption].
	Name string `json:"name"`
	Text string `json:"text"`
	// Summary describes the worst case, and any further harm in other cases. Worst names that case.
	Summary string `json:"summary"`
	Worst   string `json:"worst,omitempty"`
	// Consequences lists each kind of harm that any case of the failure has.
	Consequences []Consequence `json:"consequences"`
	// NeedsIgnoredSIGTERM is set if the worst consequence, or else the longest delay, occurs only if containers ignore SIGTERM.
	NeedsIgnoredSIGTERM bool `json:"needsIgnoredSigterm,omitempty"`

	delay float64 // the longest
}

// A Report holds the findings about one Job or CronJob.
type Report struct {
	// Kind, Namespace and Name identify the object. A generated name ends in "*".
	Kind      string `json:"kind"`
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	// Assumptions is as in [Subject].
	Assumptions []string `json:"assumptions,omitempty"`
	// Exhaustive is false if Cases is a sample.
	Exhaustive bool `json:"exhaustive"`
	// Failures and Proposals are empty if the Job does not complete even undisturbed.
	Failures  []Failure  `json:"failures,omitempty"`
	Proposals []Proposal `json:"proposals,omitempty"`
	// Broken maps each requirement that is not met to a case that shows it; see [Report.Require].
	Broken map[string]string `json:"broken,omitempty"`
	// Cases starts with the undisturbed case.
	Cases []*Case `json:"cases"`

	subject *Subject
}

// run runs one case. baseline is nil for the undisturbed case.
func (s *Subject) run(trial *explore.Trial, baseline *Case, watch func(*sim.Cluster)) (*Case, error) {
	cfg := s.ConfigFor(trial)
	if baseline != nil { // stop endless retries that the simulator cannot prove to be endless
		cfg.MaxSteps = 50_000 + 500*baseline.pods
	}
	c, err := sim.New(cfg)
	if err != nil {
		return nil, err
	}
	if watch != nil {
		watch(c)
	}
	o, err := s.observe(c)
	if err != nil {
		return nil, err
	}
	outcome, err := o.finish()
	if err == nil && baseline == nil && !outcome.completes() && o.lacksNeighbor() {
		outcome.Explanation = append(outcome.Explanation, "Nothing in the input satisfies its required pod affinity. "+
			"Also pass the manifest of the application that it must run beside, such as a Deployment.")
	}
	return outcome, err
}

var errHarm = errors.New("the case does harm")

// Explore runs the cases of a search, whose Run and Jobs it sets. If watch is not nil, it is called
// with each cluster before the objects are created.
func (in Input) Explore(ctx context.Context, search explore.Search, watch func(*sim.Cluster)) (*Report, error) {
	s := in.Subject()
	var baseline *Case
	var failure error
	var mu sync.Mutex
	cases := map[string]*Case{}
	search.Jobs = func(j *job.Job) bool { return belongs(j, baseline.uid) }
	search.Run = func(trial *explore.Trial) error {
		outcome, err := s.run(trial, baseline, watch)
		mu.Lock()
		defer mu.Unlock()
		cases[trial.Case()] = cmp.Or(cases[trial.Case()], outcome)
		failure = cmp.Or(failure, err)
		if baseline == nil {
			baseline = outcome
		}
		if err != nil || !outcome.completes() || outcome.Has(WorkRepeated) && !baseline.Has(WorkRepeated) {
			return errHarm
		}
		return nil
	}
	var err error
	if one := search; one.Case != "" {
		one.Case = "none"
		_, err = one.Explore(ctx)
	}
	found, searchErr := search.Explore(ctx)
	if err = cmp.Or(failure, err, searchErr); err != nil {
		return nil, err
	}
	object := s.Objects[s.Index]
	r := &Report{
		Kind: object.GetTypeMeta().Kind, Namespace: cmp.Or(object.GetObjectMeta().Namespace, sim.DefaultNamespace), Name: firstrun.Name(object),
		Assumptions: s.Assumptions, Exhaustive: found.Exhaustive, subject: s,
	}
	for _, result := range found.Results {
		c := cases[result.Case]
		c.Case, c.Failures, c.Description = result.Case, result.Disruptions, result.Description
		c.compareTo(baseline)
		r.Cases = append(r.Cases, c)
	}
	if search.Case == "" && baseline.completes() {
		r.sumUp(search.Disruptions)
	}
	return r, nil
}

// sumUp adds a Failure for each disruption, and one for the shortest history that does harm which
// none of its failures does alone.
func (r *Report) sumUp(disruptions []explore.Disruption) {
	for _, d := range disruptions {
		f := Failure{Name: d.Name, Text: d.Text, Summary: "not tried: there is no moment for it", Consequences: []Consequence{}}
		cases := slices.DeleteFunc(slices.Clone(r.Cases), func(c *Case) bool { return !slices.Equal(c.Failures, []string{d.Name}) })
		if len(cases) > 0 {
			worst := slices.MaxFunc(cases, compareHarm)
			slowest := slices.MaxFunc(cases, func(a, b *Case) int { return cmp.Compare(a.DelaySeconds, b.DelaySeconds) })
			f.Summary, f.Worst, f.delay = worst.Summary, worst.Case, slowest.DelaySeconds
			f.NeedsIgnoredSIGTERM = !slices.ContainsFunc(cases, func(c *Case) bool {
				isAsBad := compareHarm(c, worst) == 0 || len(worst.Consequences) > 0 && c.Has(worst.Consequences[0])
				return isAsBad && !strings.HasSuffix(c.Case, "+ignore-sigterm")
			})
			if worst.completes() && !worst.Has(WorkRepeated) && f.delay > worst.DelaySeconds {
				f.Summary += "; or completes " + Duration((slowest.ended - r.Cases[0].ended).Round(time.Second)) + " later"
			}
			for _, harm := range bySeverity {
				if slices.ContainsFunc(cases, func(c *Case) bool { return c.Has(harm) }) {
					f.Consequences = append(f.Consequences, harm)
					if !worst.Has(harm) {
						f.Summary += "; or " + harm.Words()
					}
				}
			}
		}
		if d.Name == "cron-down" && r.subject.cron == nil {
			f.Summary = "not tried: it needs a CronJob"
			if len(disruptions) > 1 {
				continue
			}
		}
		r.Failures = append(r.Failures, f)
	}
	var several *Case
	for _, c := range r.Cases {
		isKnown := func(name string) bool { return slices.Contains(r.Failure(name).Consequences, c.Consequences[0]) }
		isNew := len(c.Failures) > 1 && len(c.Consequences) > 0 && !slices.ContainsFunc(c.Failures, isKnown)
		if isNew && (several == nil || several.completes() && !c.completes()) {
			several = c
		}
	}
	if c := several; c != nil {
		r.Failures = append(r.Failures, Failure{"several", strings.Join(c.Failures, ", then "), c.Summary, c.Case, c.Consequences, false, c.DelaySeconds})
	}
}

// Failure returns the failure with that name, or the zero Failure.
func (r *Report) Failure(name string) Failure {
	if i := slices.IndexFunc(r.Failures, func(f Failure) bool { return f.Name == name }); i >= 0 {
		return r.Failures[i]
	}
	return Failure{}
}

// Requirements are the arguments of [Report.Require].
var Requirements = []string{"completes", "ends", "once"}

// Require adds the first case that breaks a requirement to r.Broken. The failure node-gone counts
// only if nodeGone is set. A Job that does not complete undisturbed meets no requirement.
func (r *Report) Require(requirement string, nodeGone bool) {
	for _, c := range r.Cases {
		breaks := map[string]bool{
			"completes": !c.completes() && len(c.Failures) == 1 && (c.isTransient() || c.Failures[0] == "node-gone"),
			"ends":      c.Has(NeverEnds, Unknown),
			"once":      c.Has(WorkRepeated),
		}[requirement]
		if breaks && (nodeGone || !slices.Contains(c.Failures, "node-gone")) || !r.Cases[0].completes() {
			if r.Broken == nil {
				r.Broken = map[string]string{}
			}
			r.Broken[requirement] = c.Case
			return
		}
	}
}
