package main

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/sim"
)

// backfillLookahead is how many waiting gangs behind the first are considered for backfilling.
const backfillLookahead = 100

// kinds are the results of submission.kind.
var kinds = []string{"single", "gang"}

// A result holds the figures of one replay.
type result struct {
	usage     sim.Usage
	totals    sim.Totals
	lastStart time.Duration // when the last Job started
}

// compare replays the trace under two policies: first come, first served, and backfilling. For each policy,
// it prints the Jobs' waiting times and a chart of GPU use. Both policies are drawn to the same scale.
func compare(w io.Writer, t trace) error {
	inOrder, err := measure(t, 0)
	if err != nil {
		return err
	}
	backfilled, err := measure(t, backfillLookahead)
	if err != nil {
		return err
	}
	longestWait := max(inOrder.longestMeanWait(), backfilled.longestMeanWait(), time.Nanosecond) // a divisor, so never 0
	end := max(inOrder.lastStart, backfilled.lastStart)
	inOrder.print(w, "First come, first served", longestWait, end)
	backfilled.print(w, "Backfilling", longestWait, end)
	fmt.Fprint(w, t.caveat)
	return nil
}

// measure replays a trace and returns its statistics. lookahead is how many queued gangs the scheduler
// considers for backfilling. 0 means first come, first served.
func measure(t trace, lookahead int) (result, error) {
	c, err := replay(t, lookahead)
	if err != nil {
		return result{}, err
	}
	usage, _ := c.Usage() // fails only without RecordUsage
	r := result{usage: usage, totals: c.Totals()}
	for _, j := range usage.Jobs {
		r.lastStart = max(r.lastStart, j.Created+j.Wait)
	}
	return r, nil
}

// longestMeanWait computes the mean wait of each kind of Job (single and gang), and returns the larger mean.
func (r result) longestMeanWait() time.Duration {
	var longest time.Duration
	for _, kind := range kinds {
		_, mean, _ := waits(r.usage, kind)
		longest = max(longest, mean)
	}
	return longest
}

// print prints the result of the named policy: a bar for the mean wait of each kind of Job, and a chart of
// GPU use. longestWait is the wait that fills a whole bar. chartEnd is the end of the chart's time axis.
func (r result) print(w io.Writer, policy string, longestWait, chartEnd time.Duration) {
	const barWidth = 40
	fmt.Fprintf(w, "%s: %d of %d Jobs complete, with %d pods\n", policy, r.totals.Complete, r.totals.Jobs, r.totals.Pods)
	for _, kind := range kinds {
		n, mean, p95 := waits(r.usage, kind)
		if n == 0 {
			continue
		}
		bar := strings.Repeat("█", int(barWidth*mean/longestWait))
		fmt.Fprintf(w, "  %-6s Jobs wait %-*s mean %.2fh, 95%% within %.2fh\n", kind, barWidth, bar, mean.Hours(), p95.Hours())
	}
	share := r.usage.MeanShare(gpu, 0, r.lastStart)
	fmt.Fprintf(w, "  GPUs requested: %.0f%% until the last Job starts, on day %.1f\n", 100*share, days(r.lastStart))
	drawGPUChart(w, r.usage, chartEnd)
	fmt.Fprintln(w)
}

// days returns a duration in days.
func days(d time.Duration) float64 { return d.Hours() / 24 }

// drawGPUChart draws a bar chart of the share of all GPUs that pods request. Its time axis runs from 0 to
// chartEnd. Block characters divide each row of text into eight levels.
func drawGPUChart(w io.Writer, u sim.Usage, chartEnd time.Duration) {
	const rows, columns = 4, 60
	const levelsPerRow = 8
	blocks := []rune(" ▁▂▃▄▅▆▇█") // by the number of levels that are filled

	var heights []int // of each column, in levels
	period := chartEnd / columns
	for column := range columns {
		from := time.Duration(column) * period
		share := u.MeanShare(gpu, from, from+period)
		heights = append(heights, int(math.Round(levelsPerRow*rows*share)))
	}

	for row := rows; row > 0; row-- {
		levelsBelow := levelsPerRow * (row - 1)
		var line []rune
		for _, height := range heights {
			levelsAbove := max(height-levelsBelow, 0)
			line = append(line, blocks[min(levelsAbove, levelsPerRow)])
		}
		fmt.Fprintf(w, "  %3d%% ┤%s\n", 100*row/rows, strings.TrimRight(string(line), " "))
	}
	fmt.Fprintf(w, "    0%% └%s\n", strings.Repeat("─", columns))
	endLabel := fmt.Sprintf("day %.1f", days(chartEnd))
	fmt.Fprintf(w, "        day 0%*s\n", columns-len("day 0"), endLabel)
}

// waits returns the number of Jobs of a kind, and the mean and the 95th percentile of their waits.
func waits(u sim.Usage, kind string) (n int, mean, p95 time.Duration) {
	var all []time.Duration
	for _, j := range u.Jobs {
		if j.Label("kind") == kind {
			all = append(all, j.Queued) // unlike Wait, it includes the wait of a failed pod's replacement
		}
	}
	n = len(all)
	if n == 0 {
		return 0, 0, 0
	}
	for _, wait := range all {
		mean += wait / time.Duration(n) // the sum of all waits could overflow
	}
	slices.Sort(all)
	return n, mean, all[n*95/100]
}
