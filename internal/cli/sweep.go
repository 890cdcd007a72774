package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

const sweepHelp = `Estimates how often the Jobs in the files complete, by running them with many
seeds. For a CronJob, each run is one of its Jobs.

The table shows the share of runs that completed, its 95% confidence interval,
the exact probability if it can be computed, and percentiles of the duration.
-o wide adds all columns that do not fit: pods, restarts, wasted container time,
container-hours (the mean total run time of the containers) and the reasons for
failure. A percentile such as >4h falls among runs that had not ended by --until.
A figure such as >=12 is a lower bound, because such runs were cut short.

--vary repeats the sweep for each value of a field of the Job. Give it twice to
try every combination of two fields:

  backoffLimit=0..10                    a range; "limit" for short
  activeDeadlineSeconds=60..600/60      with a step; "deadline" for short
  template.spec.nodeSelector.pool=a,b   a list, here for a key of a map
  failure=0.1,0.2                       the probability that a container fails
  checkpoint=0,30m,4h                   the interval of the Workload's checkpoints

"failure" changes only how often containers fail. Exit codes and run times still
come from the Workload. If the Workload has no failure for a container, the
container runs for its usual time and exits 1; if it has no success, it exits 0.
Containers that hang or cannot start are not affected.

Exit status: 0 on success, 2 for invalid input or flags, 3 if interrupted. An
interrupted sweep still reports the runs that finished.`

// sweepOptions holds the arguments and flags of jobsim sweep.
type sweepOptions struct {
	sampling
	sweep sweep.Sweep
}

var sweepOutputs = []string{"table", "wide", "json", "csv", "svg"}

// aYear is the default limit on the virtual time of each run in a sweep.
const aYear = 365 * 24 * time.Hour

func (o *sweepOptions) define(cmd *cobra.Command) {
	o.output = "table"
	o.sampling.define(cmd, &o.sweep)
	flags := cmd.Flags()
	flags.Int64Var(&o.sweep.Runs, "runs", 1000, "number of runs for each setting")
	flags.Var(funcValue{"FIELD=VALUES", func(s string) error {
		axis, err := sweep.ParseAxis(s)
		o.sweep.Axes = append(o.sweep.Axes, axis)
		return err
	}}, "vary", "field of the Job and the values to try, such as backoffLimit=0..10; may be given twice")
	flags.StringVar(&o.job, "job", "", "name of the Job that --vary changes, if there are several")
	flags.Var(funcValue{"I/N", func(s string) (err error) {
		o.sweep.Shard, o.sweep.Shards, err = parseShard(s)
		return err
	}}, "shard", "run only part I of N (I from 0 to N-1); save it with -o json for jobsim merge")
	flags.IntVar(&o.sweep.Workers, "workers", 0, "number of concurrent runs, or 0 for one per CPU; does not affect the result")
	flags.IntVar(&o.sweep.Worst, "worst", sweep.DefaultWorst, "number of worst runs to keep for each setting; a table with several rows lists only one per row")
	flags.VarP(choiceValue{&o.output, sweepOutputs}, "output", "o", "output format; svg is a chart")
}

// engineFull is the value of --engine that turns the fast path off.
const engineFull = "full"

// defineEngine adds --engine to a command.
func defineEngine(cmd *cobra.Command, engine *string) {
	*engine = "auto"
	cmd.Flags().Var(choiceValue{engine, []string{*engine, engineFull}}, "engine", "full simulates every object, even if a faster model gives the same result")
}

// take stores the arguments as files, and converts --worst to the convention of sweep.Sweep.
func (o *sweepOptions) take(cmd *cobra.Command, args []string) error {
	if o.sweep.Worst <= 0 { // in a Sweep, 0 means the default and -1 means none
		o.sweep.Worst = -1
	}
	o.axes = o.sweep.Axes
	return o.input.take(cmd, args)
}

// sweepCommand returns jobsim sweep. If it is interrupted, it reports the runs that have finished.
func sweepCommand(e *environment) *cobra.Command {
	return reading(e, &sweepOptions{}, &cobra.Command{
		Use: "sweep [FILE...] [flags]", Short: "Estimates how often Jobs complete", Long: sweepHelp,
		Example: "  jobsim sweep --runs 10000 --vary backoffLimit=0..10/2 job.yaml",
	})
}

// run runs the sweep, until it finishes or ctx is done, and writes the result.
func (o *sweepOptions) run(ctx context.Context, e *environment) error {
	out := output{o.to, e.stdout}
	in, err := o.begin(e, &o.sweep, "")
	if err != nil {
		return err
	}
	planned := &sweep.Result{
		Input: o.sweep.Input, Seed: o.sweep.Seed, Runs: o.sweep.Runs, Axes: o.sweep.Axes, Shards: max(1, o.sweep.Shards), Have: []int64{o.sweep.Shard},
	}
	if err := out.spareResults(in.Files, mergeable(planned, o.output)); err != nil {
		return err
	}
	if err := o.checkAxes(in, o.job, o.sweep.Axes, e); err != nil {
		return err
	}
	o.sweep.Replay = o.scenarioArgs(o.sweep.Scenario.Objects)
	warnOfLastAttempt(o.sweep.Scenario, o.sweep.Axes, e)
	for _, axis := range o.sweep.Axes {
		e.noteReplacedOutage(axis.Field, in.Workload)
	}
	ctx, stop := untilInterrupt(ctx)
	result, err := o.sweep.Run(ctx)
	stop()
	e.status.clear()
	if result == nil {
		return err
	}
	if result.Interrupted && out.spareResults(nil, nil) != nil {
		return &statusError{exitBound, fmt.Errorf("interrupted; the finished shard in %s is unchanged", quote(o.to))}
	}
	if err := out.write(func(w io.Writer) error { return writeResult(w, result, o.output, out.screen(e, o.output)) }); err != nil {
		return err
	}
	if result.Interrupted {
		return &statusError{exitBound, errInterrupted}
	}
	if i := slices.IndexFunc(result.Points, func(p sweep.Point) bool { return p.Unfinished > 0 && len(p.Worst) > 0 }); i >= 0 {
		if why := whyStuck(o.sweep.Scenario, result.Points[i].Worst[0].Seed, result.Points[i].Settings...); why != "" {
			e.note("an unfinished run is stuck: " + why)
		}
	}
	return nil
}

// noteReplacedOutage prints a note if the field of --set or --vary is the failure probability, and the
// script has an outage such as "fail until 3m". That probability replaces the outage. script may be nil.
func (e *environment) noteReplacedOutage(field string, script *workload.Script) {
	if field != sweep.FailureField || script == nil {
		return
	}
	var w workload.Workload = script
	// NeedsHistory is true for checkpoints and for outages. Without checkpoints, it detects an outage.
	if withoutCheckpoints, err := workload.WithCheckpointInterval(0, w); err == nil {
		w = withoutCheckpoints
	}
	started, _ := workload.Start(w)
	if hasOutage := started.NeedsHistory(); hasOutage {
		e.note("failure replaces the Workload's outage (until): a container that exits fails with the same probability during and after it")
	}
}

// parseShard parses the value of --shard, which has the form I/N.
func parseShard(text string) (shard, shards int64, err error) {
	i, n, _ := strings.Cut(text, "/")
	shard, errI := strconv.ParseInt(i, 10, 64)
	shards, errN := strconv.ParseInt(n, 10, 64)
	if errI != nil || errN != nil || shard < 0 || shard >= shards {
		return 0, 0, errors.New("must be I/N with I from 0 to N-1, such as 0/4")
	}
	return shard, shards, nil
}

// writeResult writes a result in one of sweepOutputs. A table is followed by the commands that
// repeat the worst runs.
func writeResult(w io.Writer, r *sweep.Result, format string, s screen) error {
	switch format {
	case "json":
		return r.WriteJSON(w)
	case "csv":
		return r.WriteCSV(w)
	case "svg":
		return r.WriteSVG(w)
	}
	var table strings.Builder
	if err := r.WriteTableWidth(&table, s.width); err != nil {
		return err
	}
	if _, err := io.WriteString(w, s.fit(table.String())); err != nil {
		return err
	}
	if !slices.ContainsFunc(r.Points, func(p sweep.Point) bool { return len(p.Worst) > 0 }) {
		return nil
	}
	// If there are several settings, show only the worst run of each. -o json lists them all.
	shown, title := r.Worst, "The worst runs:"
	if len(r.Points) > 1 {
		shown, title = 1, "The worst run of each row:"
	}
	fmt.Fprintf(w, "\n%s\n", title)
	for _, p := range r.Points {
		for _, ran := range p.Worst[:min(shown, len(p.Worst))] {
			fmt.Fprint(w, s.command(fmt.Sprintf("%s after %s:", ran.End, legible.Duration(ran.Took)), replay(r, p, ran)))
		}
	}
	return nil
}

// untilFlag is the flag that limits the virtual time of a run.
const untilFlag = "--until"

// scenarioArgs returns the flags and files with which jobsim run simulates the same scenario.
func (o *sweepOptions) scenarioArgs(objects []jobsim.Object) string {
	words := o.quotedFlags()
	if slices.ContainsFunc(objects, func(object jobsim.Object) bool { _, is := object.(*cronjob.CronJob); return is }) {
		words = append(words, "--once")
	}
	if o.job != "" {
		words = append(words, "--job", quote(o.job))
	}
	if o.until != aYear {
		words = append(words, untilFlag, o.until.String())
	}
	return strings.Join(append(words, o.quotedFiles()...), " ")
}

// replay returns the jobsim run command line that reproduces one run of a sweep.
func replay(r *sweep.Result, p sweep.Point, ran sweep.Ran) string {
	words := []string{"jobsim", "run"}
	for _, s := range p.Settings {
		words = append(words, "--set", quote(s.String()))
	}
	if ran.End == sweep.EndUnfinished && !slices.Contains(shellWord.FindAllString(r.Replay, -1), untilFlag) {
		words = append(words, untilFlag, aYear.String())
	}
	words = append(words, "--seed", strconv.FormatUint(ran.Seed, 10), cmp.Or(r.Replay, "FILE..."))
	return legible.Escape(strings.Join(words, " "), "")
}

// progress reports how far a sweep is: in the status line on a terminal, and otherwise in a
// new line every two seconds, for logs.
type progress struct {
	env         *environment
	title       string // prefix of each line
	began, next time.Time
	done        int64
}

func newProgress(e *environment, title string) *progress {
	now := time.Now()
	return &progress{env: e, title: title, began: now, next: now.Add(progressEvery)}
}

// progressEvery is how long a command waits before and between progress lines. It is a variable so
// that a test can shorten it.
var progressEvery = 2 * time.Second

func (p *progress) report(done, all int64) {
	now := time.Now()
	if done < p.done { // another sweep has begun
		p.began = now
	}
	p.done = done
	if now.Before(p.next) || now.Equal(p.began) {
		return
	}
	line := p.title + progressLine(done, all, now.Sub(p.began))
	if p.env.status.to != nil {
		p.next = now.Add(progressEvery / 4)
		p.env.status.set(line)
		return
	}
	p.next = now.Add(progressEvery)
	fmt.Fprintln(p.env.stderr, line)
}

// progressLine returns a line with the number of finished runs, the rate and the estimated
// remaining time.
func progressLine(done, all int64, took time.Duration) string {
	line := fmt.Sprintf("%d of %d runs (%d%%)", done, all, int64(float64(done)/float64(all)*100))
	if done == 0 {
		return fmt.Sprintf("%s after %s", line, took.Round(time.Second))
	}
	rate := float64(done) / took.Seconds()
	speed := fmt.Sprintf("%.0f a second", rate)
	if rate < 1 {
		speed = fmt.Sprintf("one in %s", (took / time.Duration(done)).Round(time.Second))
	}
	left := time.Duration(float64(all-done) / rate * float64(time.Second))
	return fmt.Sprintf("%s, %s, %s left", line, speed, left.Round(time.Second))
}
