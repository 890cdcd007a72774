package cli

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/sweep"
)

// A previewRow is one line of a study. Case is the [PreviewRequest.Case] that shows its run.
type previewRow struct {
	Label   string  `json:"label"`
	Text    string  `json:"text"`
	Outcome outcome `json:"outcome"`
	Case    string  `json:"case"`
}

// odds sweeps the seeds, or runs the seed that r.Case names. stdout is the standard output of e.
func (r PreviewRequest) odds(ctx context.Context, e *environment, stdout *strings.Builder, report *PreviewReport) error {
	if r.Case != "" {
		r.Seed = r.Case
		return r.run(ctx, e, report, "--once")
	}
	o := &sweepOptions{}
	if err := r.configure(o, "--quiet", "--output=json"); err != nil {
		return err
	}
	if err := o.run(ctx, e); err != nil {
		return err
	}
	result, err := sweep.ReadResult("the odds", []byte(stdout.String()))
	if err != nil {
		return err
	}
	p := &result.Points[0]
	odds := fmt.Sprintf("The true odds are between %s and %s, with 95%% confidence.", legible.Probability(&p.Odds.Low), legible.Probability(&p.Odds.High))
	if p.Exact != nil {
		odds = fmt.Sprintf("The exact odds are %s.", legible.Probability(p.Exact))
	}
	for _, reason := range slices.Sorted(maps.Keys(p.Failed)) {
		odds += fmt.Sprintf(" %d failed with %s.", p.Failed[reason], reason)
	}
	if p.Unfinished > 0 {
		odds += fmt.Sprintf(" %d did not end.", p.Unfinished)
	}
	report.Complete = &p.Odds.P
	report.Summary = fmt.Sprintf("%d of %d runs completed.\n%s\nThe median duration is %s, and the 99th percentile is %s.",
		p.Complete, p.Runs, odds, p.PercentileText(50), p.PercentileText(99))
	for i, ran := range p.Worst {
		report.Rows = append(report.Rows, previewRow{
			Label: fmt.Sprintf("Worst run %d", i+1), Text: ran.End + " after " + legible.Duration(ran.Took), Case: strconv.FormatUint(ran.Seed, 10),
			Outcome: cmp.Or(map[string]outcome{sweep.EndComplete: outcomeComplete, sweep.EndUnfinished: outcomeUnfinished}[ran.End], outcomeFailed),
		})
	}
	return nil
}
