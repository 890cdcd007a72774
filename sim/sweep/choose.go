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
)

// Chooser looks for the smallest limit with which a Job completes often enough, and the
// deadline that goes with it.
type Chooser struct {
	// Sweep says what is run, with how many Runs for each limit that is looked at
	// closely; 0 Runs are [RunsFor] Want. It has no Axes and no Shards. Where its Scenario names
	// the Job, others are left out: the odds are those of that Job.
	Sweep Sweep
	// Want is the probability of Complete to be reached, above 0 and below 1. It counts as
	// reached where the lower end of the interval of 95% does. Runs too few for that are an error.
	Want float64
	// MaxLimit is the largest limit to try; 0 is DefaultMaxLimit.
	MaxLimit int32
}

// DefaultMaxLimit is the largest limit that a Chooser tries.
const DefaultMaxLimit = 100

// RunsFor is how many runs show that a probability is reached, if it is exceeded by some
// margin: forty for each failure that is allowed, and at least 1,000.
func RunsFor(want float64) int64 {
	if !(want > 0 && want < 1) {
		return 1000
	}
	return max(1000, min(MaxRuns, int64(math.Ceil(40/(1-want)))))
}

// Choice is the answer of a Chooser. Its zero Limit and Deadline mean something only if
// it is Reached.
type Choice struct {
	// Want is that of the Chooser.
	Want float64 `json:"want"`
	// Field is the limit that was varied: backoffLimit, or backoffLimitPerIndex if the Job
	// has that and its pods are replaced when they fail. Under OnFailure their containers are restarted,
	// which only backoffLimit counts.
	Field string `json:"field"`
	// OfAll is the backoffLimit of the Job where backoffLimitPerIndex was varied: it counts the
	// failures of all indexes, so that no limit above it was tried. Nil: it has none that is
	// below MaxLimit.
	OfAll *int32 `json:"ofAll,omitempty"`
	// Reached reports whether a limit was found.
	Reached bool `json:"reached"`
	// Limit is the smallest one that reaches Want.
	Limit int32 `json:"limit"`
	// Path is where the limit and the deadline belong in the manifest: spec, or
	// spec.jobTemplate.spec of a CronJob.
	Path string `json:"path"`
	// Deadline is the activeDeadlineSeconds that go with it: they leave time for the longest run
	// seen that completed. There may be longer ones: package sim/bounds says how long.
	Deadline int64 `json:"deadline"`
	// ShorterDeadline leaves time for 99% of the runs that completed. It is far below Deadline
	// where a few runs take very long.
	ShorterDeadline int64 `json:"shorterDeadline"`
	// Cost are the odds that the deadline ends a run which completes without it. It ends none
	// of those that were seen, so that what matters is High.
	Cost Odds `json:"cost"`
	// MayDo is a smaller limit whose share of complete runs reaches Want while the interval
	// does not; more runs would show it. Negative: there is none.
	MayDo int32 `json:"mayDo"`
	// Trials are what was looked at closely, in the order of limits.
	Trials []Trial `json:"trials"`
}

// Trial is a limit that was run, without a deadline.
type Trial struct {
	// Limit is what the Choice's Field was set to.
	Limit int32 `json:"limit"`
	// Odds are those of Tally to be Complete.
	Odds Odds `json:"odds"`
	Tally
}

// Choose looks for the limit. The limit and the deadline that the Job has do not matter. It takes for granted that a higher limit
// does not make a Job fail more often.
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
	return s.choice(found), nil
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
		return errors.New("a choice has no axes and no shards")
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
	return fmt.Errorf("runs: Invalid value: %d: too few to show odds of %v even if all complete: it takes at least %d, and the default is %d", runs, want, least, RunsFor(want))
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
