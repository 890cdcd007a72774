package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/bounds"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

const boundsHelp = `Computes when the Job of the files ends at the earliest and at the latest, and how many
pods it creates at most, with the path that leads there; of a CronJob it looks at one Job.
Nothing is sampled: how long runs may last and how they may end is what the Workload allows,
or the flags. A bound is exact if a run reaches it, and a safe one otherwise. All are
safe ones where the Workload ties run times to ends, or either to attempts or indexes.

Exit status: 0, or 2 for bad input or flags, and for a Job that cannot be bounded.`

// boundsOptions are what the command line of jobsim bounds asks for.
type boundsOptions struct {
	input
	runTimes *[2]time.Duration
	ends     []string
	job      string
	format   string
	out      output
}

// define adds the flags to those of a command.
func (o *boundsOptions) define(cmd *cobra.Command) {
	o.format = "text"
	o.input.define(cmd)
	flags := cmd.Flags()
	flags.Var(funcValue{"FROM..TO", func(s string) (err error) {
		o.runTimes, err = parseRunTimes(s)
		return err
	}}, "run", "how long a run may last (10s..5m), in place of the workload's times")
	flags.Var(funcValue{"LIST", func(s string) error {
		o.ends = strings.Split(s, ",")
		return among([]string{"succeed", "fail", "hang"}, o.ends...)
	}}, "ends", "how a run may end: succeed, fail, hang")
	flags.StringVar(&o.job, "job", "", "the Job, where there are several; the others are left out")
	flags.VarP(choiceValue{&o.format, []string{"text", "json"}}, "output", "o", "how to write it")
	flags.StringVar(&o.out.path, "to", "", "the file to write, in place of standard output")
}

// boundsCommand is jobsim bounds.
func boundsCommand(e *environment) *cobra.Command {
	return reading(e, &boundsOptions{out: output{stdout: e.stdout}}, &cobra.Command{
		Use: "bounds [FILE...] [flags]", Short: "Computes the earliest and the latest end of a Job, and its most pods", Long: boundsHelp,
	})
}

// run computes the bounds of the Job in the files.
func (o *boundsOptions) run(_ context.Context, e *environment) error {
	if err := o.out.check(); err != nil {
		return fmt.Errorf("--to: %w", err)
	}
	in, err := o.read(e)
	if err != nil {
		return err
	}
	if err := o.out.spare(resultFile, in.Files); err != nil {
		return err
	}
	withoutCluster("bounds", in, e)
	warnOfCronJobs(in.Objects, e)
	j, err := jobNamed(in, o.job)
	if err != nil {
		return err
	}
	runs, err := o.extents(j, in, e)
	if err != nil {
		return err
	}
	b, err := bounds.Of(j, runs...)
	if err != nil {
		return err
	}
	return o.out.write(func(w io.Writer) error { return writeBounds(w, b, ranges(containersOf(j), runs), o.format) })
}

// parseRunTimes reads "5s" or "1s..5m".
func parseRunTimes(text string) (*[2]time.Duration, error) {
	from, to, isRange := strings.Cut(text, "..")
	if !isRange {
		to = from
	}
	shortest, err := time.ParseDuration(from)
	longest, err2 := time.ParseDuration(to)
	if err != nil || err2 != nil || shortest < 0 || longest < shortest {
		return nil, errors.New("must be a time of 0 or more (5s), or two of them going upwards (1s..5m)")
	}
	return &[2]time.Duration{shortest, longest}, nil
}

// jobNamed is the Job of the input, or one of the CronJob, that has a name; of an empty one, the
// only Job.
func jobNamed(in *load.Input, name string) (found *job.Job, err error) {
	for _, object := range in.Objects {
		j, ok := sweep.Single(object).(*job.Job)
		switch {
		case !ok || name != "" && object.GetObjectMeta().Name != name:
		case found != nil:
			return nil, errors.New("there are several Jobs: --job says which one is meant")
		default:
			found = j
		}
	}
	if found == nil {
		return nil, errors.New(strings.TrimSpace("there is no Job " + legible.Line(name)))
	}
	return found, nil
}

// extents are what the workload allows each container, with what the flags say in its place.
func (o *boundsOptions) extents(j *job.Job, in *load.Input, e *environment) (runs []workload.Extent, err error) {
	isAsked := o.runTimes == nil || o.ends == nil
	if isAsked {
		alone := &load.Input{Objects: []jobsim.Object{j}, Workload: in.Workload}
		if err := newAssumptions(e.warn).foresee(alone, o.strict); err != nil {
			return nil, err
		}
	}
	_, _, a := firstAttempt(j)
	for _, name := range containersOf(j) {
		var r workload.Extent
		if isAsked {
			a.Container = name
			if r, err = workload.ExtentOf(withDefault(in), a); err != nil {
				return nil, fmt.Errorf("%w; --run and --ends say it instead", err)
			}
		}
		runs = append(runs, o.instead(r))
	}
	return runs, nil
}

// containersOf are the names of a Job's containers, the init containers first.
func containersOf(j *job.Job) (names []string) {
	spec := &j.Spec.Template.Spec
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		names = append(names, c.Name)
	}
	return names
}

// instead is an extent with what the flags say.
func (o *boundsOptions) instead(r workload.Extent) workload.Extent {
	if o.ends != nil {
		r.MaySucceed, r.MayFail, r.MayHang, r.ExitCodes = false, false, false, nil
		for _, end := range o.ends {
			*map[string]*bool{"succeed": &r.MaySucceed, "fail": &r.MayFail, "hang": &r.MayHang}[end] = true
		}
	}
	if o.runTimes != nil {
		r.Shortest, r.Longest = o.runTimes[0], o.runTimes[1]
	}
	return r
}

// writeBounds writes the bounds with their paths.
func writeBounds(w io.Writer, b *bounds.Bounds, ranges, format string) error {
	if format == "json" {
		return writeJSON(w, b)
	}
	var text strings.Builder
	text.WriteString(ranges)
	if b.IsWidened {
		text.WriteString("These ranges may allow more than the workload does, so that it may be unable to take the paths below.\n")
	}
	writeBound(&text, "Earliest end", endOf(&b.Earliest), b.Earliest.IsExact, b.Earliest.Why, &b.Earliest.Path)
	writeBound(&text, "Latest end", endOf(&b.Latest), b.Latest.IsExact, b.Latest.Why, &b.Latest.Path)
	path := &b.Pods.Path
	if len(path.Steps) > 0 && slices.Equal(path.Steps, b.Latest.Path.Steps) {
		path = &bounds.Path{Pods: path.Pods, Steps: []string{"that of the latest end"}}
	}
	most := fmt.Sprint(b.Pods.Most)
	if b.Pods.IsEndless {
		most = "any number"
	}
	writeBound(&text, "Most pods", most, b.Pods.IsExact, b.Pods.Why, path)
	_, err := io.WriteString(w, text.String())
	return err
}

// ranges says what the runs of each container may come to, in one line if it is the same.
func ranges(names []string, runs []workload.Extent) string {
	text, isSame := "", true
	for i, name := range names {
		text += fmt.Sprintf("Each run of %s %s.\n", name, rangeOf(runs[i]))
		isSame = isSame && rangeOf(runs[i]) == rangeOf(runs[0])
	}
	if isSame {
		return fmt.Sprintf("Each run %s.\n", rangeOf(runs[0]))
	}
	return text
}

// rangeOf says how long runs last and how they end.
func rangeOf(runs workload.Extent) string {
	var ends []string
	for _, end := range []struct {
		may  bool
		word string
	}{{runs.MaySucceed, "succeeds"}, {runs.MayFail, "fails"}, {runs.MayHang, "hangs"}} {
		if end.may {
			ends = append(ends, end.word)
		}
	}
	text := strings.Join(ends, " or ")
	if !runs.MaySucceed && !runs.MayFail {
		return text
	}
	if runs.Shortest == runs.Longest {
		return fmt.Sprintf("lasts %s and %s", runs.Longest, text)
	}
	return fmt.Sprintf("lasts %s to %s and %s", runs.Shortest, runs.Longest, text)
}

func endOf(e *bounds.End) string {
	switch {
	case e.IsEndless:
		return "never"
	case e.At == math.MaxInt64:
		return "after more than 290 years"
	}
	return e.At.String()
}

// writeBound writes a bound, why it is one, and the path to it.
func writeBound(w io.Writer, name, value string, isExact bool, why string, path *bounds.Path) {
	kind, leads := "exact", "The path:"
	if !isExact {
		kind, leads = "safe: no run goes beyond it, and perhaps none reaches it", "The nearest path that was found:"
	}
	fmt.Fprintf(w, "\n%s: %s (%s)\n  %s\n", name, value, kind, why)
	if len(path.Steps) == 0 {
		fmt.Fprintln(w, "  No path is shown: it has too many runs.")
		return
	}
	fmt.Fprintf(w, "  %s %s\n", leads, legible.Count(path.Pods, "pod"))
	for _, step := range path.Steps {
		fmt.Fprintf(w, "    %s\n", step)
	}
}
