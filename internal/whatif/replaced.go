package whatif

import (
	"context"
	"fmt"
	"slices"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/crontimes"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/explore"
)

// gapsUnderReplace returns how long the runs of a year have until they are replaced, or nil if the policy is not Replace.
func (s *Subject) gapsUnderReplace() crontimes.Gaps {
	return crontimes.ReplacedAfter(s.Config.CronJobController, s.object(), s.startTime())
}

// explainReplacedRuns says which runs are replaced, if the undisturbed run is replaced but runs with a longer gap
// would complete.
func (r *Report) explainReplacedRuns(ctx context.Context) {
	base := r.undisturbed()
	if !base.Has(explore.Deleted) || base.cause == shortGaps || len(r.subject.Config.Steps) > 0 { // a step may have deleted the Job
		return
	}
	gaps := r.subject.gapsUnderReplace()
	if gaps == nil || gaps.Longest() <= base.took {
		return
	}
	in := r.input.ForCase(base.Case)
	in.guessedRunTime = r.subject.guessedRunTime
	s := newSubject(in)
	s.cron.Spec.ConcurrencyPolicy = cronjob.ForbidConcurrent // to learn how long the run needs
	s.skipEarlyRuns()
	whole, err := s.runUndisturbed(ctx)
	if err != nil || !whole.completes() || gaps.Longest() <= whole.took {
		return
	}
	which := "only a run whose time a clock change repeats is replaced"
	tooShort := slices.DeleteFunc(slices.Clone(gaps), func(g crontimes.Gap) bool { return g.Length > whole.took })
	if len(tooShort) > 0 {
		which = fmt.Sprintf("about %s runs are replaced: those whose next run is due within %s",
			loss{lost: int(tooShort.Runs()), due: int(gaps.Runs())}.share(), legible.ShortDuration(tooShort.Longest()))
	}
	base.cause = shortGaps
	base.Explanation = slices.Concat(base.Explanation, []string{fmt.Sprintf("If each run takes %s, %s.", legible.ShortDuration(whole.took), which)})
}
