package sweep

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"sort"
	"strconv"
	"time"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/bounds"
)

// Chooser finds the smallest backoffLimit (or backoffLimitPerIndex) with which a Job completes
// with a required probability. It also suggests an activeDeadlineSeconds for that limit.
type Chooser struct {
	// Sweep describes the simulations to run for each candidate backoff limit. Sweep.Runs is the
	// number of simulations per candidate; if it is 0, [RunsFor] supplies the number. Sweep.Axes
	// and Sweep.Shards must not be set. If Sweep.Scenario.Job names a Job, the scenario's other
	// Jobs are not run.
	Sweep Sweep
	// Want is the required probability that the Job completes, above 0 and below 1. A backoff
	// limit is accepted if the lower end of the 95% confidence interval of that probability is at
	// least Want. [Chooser.Choose] returns an error if Sweep.Runs is too small to confirm Want
	// even when every run completes.
	Want float64
	// MaxLimit is the largest backoff limit to try. If it is 0, [DefaultMaxLimit] is used.
	MaxLimit int32
}

// DefaultMaxLimit is the largest backoff limit that a [Chooser] tries if its MaxLimit is 0.
const DefaultMaxLimit = 100

// RunsFor returns how many simulations a [Chooser] runs by default for each candidate backoff
// limit. The argument want is the required probability of completion. The result is 40/(1-want),
// but at least 1,000.
func RunsFor(want float64) int64 {
	if !(want > 0 && want < 1) {
		return 1000
	}
	return max(1000, min(MaxRuns, int64(math.Ceil(40/(1-want)))))
}

// Choice holds the backoff limit and the deadline that [Chooser.Choose] recommends. Its Limit and
// deadline fields are valid only if Reached is true.
type Choice struct {
	// Want is the required probability that the Job completes, copied from [Chooser.Want].
	Want float64 `json:"want"`
	// Field names the Job field that the search varied. It is "backoffLimitPerIndex" if the Job
	// sets that field and has restartPolicy Never. Otherwise it is "backoffLimit", because only
	// backoffLimit counts container restarts.
	Field string `json:"field"`
	// OfAll is the Job's backoffLimit if that value capped the search for a backoffLimitPerIndex,
	// and nil otherwise. backoffLimit counts the failures of all indexes together, so if it is
	// below [Chooser.MaxLimit], the search tries no per-index limit above it.
	OfAll *int32 `json:"ofAll,omitempty"`
	// Reached reports whether the search found a backoff limit that gives the required
	// probability of completion.
	Reached bool `json:"reached"`
	// Limit is the smallest backoff limit that gives the required probability of completion.
	Limit int32 `json:"limit"`
	// Path is the manifest path under which to set the backoff limit and the deadline: "spec" for
	// a Job, or "spec.jobTemplate.spec" for a CronJob.
	Path string `json:"path"`
	// Deadline is an activeDeadlineSeconds that is long enough for every simulated run that
	// completed. Longer runs may be possible; package sim/bounds computes the worst case.
	Deadline int64 `json:"deadline"`
	// LimitDeadline is the shortest activeDeadlineSeconds that gives a failing Job time to reach
	// the chosen backoff limit, or 0 if that time is unknown; see [bounds.TimeToLimit].
	// [Choice.Deadline] is at least this long.
	LimitDeadline int64 `json:"limitDeadline,omitempty"`
	// ShorterDeadline is an activeDeadlineSeconds that is long enough for 99% of the simulated
	// runs that completed. It is far below [Choice.Deadline] if a few runs take very long.
	ShorterDeadline int64 `json:"shorterDeadline"`
	// Cost estimates the probability that the recommended [Choice.Deadline] stops a Job that
	// would otherwise complete. The deadline is chosen to stop none of the simulated runs, so
	// only Cost.High, the upper end of the confidence interval, is informative.
	Cost Odds `json:"cost"`
	// MayDo is the smallest backoff limit that may be enough but could not be confirmed, or a
	// negative number if there is none. With this limit, the observed completion rate is at least
	// Want, but the lower end of its confidence interval is not. More runs might confirm it.
	MayDo int32 `json:"mayDo"`
	// Trials holds the results for the candidate backoff limits, in ascending order of limit. It
	// omits candidates that were only screened with a reduced number of runs.
	Trials []Trial `json:"trials"`
}

// Trial holds the results for one candidate backoff limit that a [Chooser] tested. The Job was
// simulated many times with that limit and without activeDeadlineSeconds.
type Trial struct {
	// Limit is the value of backoffLimit or backoffLimitPerIndex that was tested; [Choice.Field]
	// says which.
	Limit int32 `json:"limit"`
	// Odds is the estimated probability that the Job completes with this backoff limit, computed
	// from the embedded Tally.
	Odds Odds `json:"odds"`
	Tally
}

// Choose searches for the smallest backoff limit with which the Job completes with probability
// ch.Want. It ignores the Job's current value of that limit and its activeDeadlineSeconds. It
// assumes that a higher limit never makes the Job fail more often.
func (ch Chooser) Choose(ctx context.Context) (*Choice, error) {
	s := &search{Chooser: ch, trials: map[int32]*Trial{}}
	if err := s.prepare(); err != nil {
		return nil, err
	}
	start, err := s.guess(ctx)
	if err != nil {
		return nil, err
	}
	found, err := s.confirm(ctx, start)
	if err != nil {
		return nil, err
	}
	c := s.choice(found)
	if c.Reached {
		if err := s.allowForLimit(c); err != nil {
			return nil, err
		}
	}
	return c, nil
}

// search is a Chooser at work.
type search struct {
	Chooser
	field  string
	path   string
	ofAll  *int32
	trials map[int32]*Trial // the close looks
}

// prepare checks the Chooser, and takes the deadline off the Job.
func (s *search) prepare() error {
	switch {
	case !(s.Want > 0 && s.Want < 1):
		return fmt.Errorf("want: Invalid value: %v: must be above 0 and below 1", s.Want)
	case len(s.Sweep.Axes) > 0 || s.Sweep.Shards > 1:
		return errors.New("the Sweep of a Chooser must have no axes or shards")
	case s.MaxLimit < 0:
		return fmt.Errorf("max limit: Invalid value: %d: must be greater than or equal to 0", s.MaxLimit)
	case s.MaxLimit == 0:
		s.MaxLimit = DefaultMaxLimit
	}
	if s.Sweep.Runs == 0 {
		s.Sweep.Runs = RunsFor(s.Want)
	}
	if err := checkRuns(s.Sweep.Runs, s.Want); err != nil {
		return err
	}
	s.Sweep.Scenario = s.Sweep.Scenario.alone()
	var j *form
	var err error
	if s.Sweep.Scenario, j, err = s.Sweep.Scenario.detached(); err != nil {
		return err
	}
	j.spec.ActiveDeadlineSeconds = nil
	s.field, s.path = "backoffLimit", j.path
	if j.spec.BackoffLimitPerIndex != nil && j.spec.Template.Spec.RestartPolicy == "Never" { // it counts no restarts
		s.field = "backoffLimitPerIndex"
		if l := j.spec.BackoffLimit; l != nil && *l < s.MaxLimit {
			s.ofAll, s.MaxLimit = l, *l
		}
	}
	return nil
}

// checkRuns refuses runs that are too few to show a probability even if all of them complete.
func checkRuns(runs int64, want float64) error {
	least := sort.Search(math.MaxInt32, func(n int) bool { return NewOdds(int64(n), int64(n)).Low >= want })
	if runs >= int64(least) {
		return nil
	}
	return fmt.Errorf("runs: Invalid value: %d: too few to confirm a probability of %v, even if every run completes: it takes at least %d, and the default is %d", runs, want, least, RunsFor(want))
}

// guess looks at limits with few runs each, and returns about the smallest that may
// reach what is wanted: by doubling, and then by halving the interval.
func (s *search) guess(ctx context.Context) (int32, error) {
	few := max(1, s.Sweep.Runs/10)
	reaches := func(limit int32) (bool, error) {
		t, err := s.run(ctx, limit, few)
		return err == nil && t.Odds.P >= s.Want, err
	}
	below, limit := int32(-1), int32(0)
	for {
		ok, err := reaches(limit)
		if err != nil {
			return 0, err
		}
		if ok || limit == s.MaxLimit {
			break
		}
		below, limit = limit, limit+min(s.MaxLimit-limit, max(1, limit))
	}
	for limit-below > 1 {
		middle := below + (limit-below)/2
		ok, err := reaches(middle)
		if err != nil {
			return 0, err
		}
		if ok {
			limit = middle
		} else {
			below = middle
		}
	}
	return limit, nil
}

// confirm looks at limits closely, from a guess on, and returns the smallest that reaches
// what is wanted; nil: none does.
func (s *search) confirm(ctx context.Context, limit int32) (*Trial, error) {
	t, err := s.look(ctx, limit)
	for err == nil && t.Odds.Low < s.Want {
		if limit == s.MaxLimit {
			return nil, nil
		}
		limit++
		t, err = s.look(ctx, limit)
	}
	for err == nil && limit > 0 {
		var lower *Trial
		if lower, err = s.look(ctx, limit-1); err == nil && lower.Odds.Low < s.Want {
			return t, nil
		}
		t, limit = lower, limit-1
	}
	return t, err
}

// look runs a limit with all runs, once.
func (s *search) look(ctx context.Context, limit int32) (*Trial, error) {
	if s.trials[limit] == nil {
		t, err := s.run(ctx, limit, s.Sweep.Runs)
		if err != nil {
			return nil, err
		}
		s.trials[limit] = t
	}
	return s.trials[limit], nil
}

// run runs a limit.
func (s *search) run(ctx context.Context, limit int32, runs int64) (*Trial, error) {
	sweep := s.Sweep
	sweep.Runs = runs
	var err error
	if sweep.Scenario, err = s.Sweep.Scenario.With(Setting{s.field, strconv.Itoa(int(limit))}); err != nil {
		return nil, err
	}
	r, err := sweep.Run(ctx)
	if err != nil {
		return nil, err
	}
	p := r.Points[0]
	return &Trial{Limit: limit, Odds: p.Odds, Tally: p.Tally}, nil
}

// deadlineFor is the activeDeadlineSeconds that leave time for a run of so many nanoseconds. They
// count from status.startTime, which is up to a second early.
func deadlineFor(duration int64) int64 { return duration/int64(time.Second) + 2 }

// choice puts together what was found.
func (s *search) choice(found *Trial) *Choice {
	c := &Choice{Want: s.Want, Field: s.field, Path: s.path, OfAll: s.ofAll, MayDo: -1}
	if found != nil {
		c.Reached, c.Limit = true, found.Limit
		c.Deadline, c.Cost = deadlineFor(found.CompleteDuration.Max()), NewOdds(0, found.Complete)
		c.ShorterDeadline = deadlineFor(found.CompleteDuration.Quantile(99, 100))
	}
	for _, limit := range slices.Sorted(maps.Keys(s.trials)) {
		t := s.trials[limit]
		c.Trials = append(c.Trials, *t)
		if c.MayDo < 0 && t.Odds.P >= s.Want && t.Odds.Low < s.Want {
			c.MayDo = limit
		}
	}
	return c
}

// allowForLimit lengthens the deadline if it would end a failing Job before the limit does. The runs
// that completed may all be shorter: under OnFailure, none of them waits for the last restart.
func (s *search) allowForLimit(c *Choice) error {
	scenario, err := s.Sweep.Scenario.With(Setting{s.field, strconv.Itoa(int(c.Limit))})
	if err != nil {
		return err
	}
	for _, o := range scenario.Objects {
		j, ok := Single(o).(*job.Job)
		if !ok {
			continue
		}
		needed, err := bounds.TimeToLimit(j, scenario.Config.Workload)
		if err != nil {
			return err
		}
		if c.LimitDeadline = int64(math.Ceil(needed.Seconds())); c.Deadline < c.LimitDeadline {
			c.Deadline = deadlineFor(int64(needed))
		}
	}
	return nil
}
