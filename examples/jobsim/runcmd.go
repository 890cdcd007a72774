package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/jobsim/jobsim/internal/legible"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kubectl"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

// options are what the command line of jobsim run asks for.
type options struct {
	input
	until    time.Duration
	seed     uint64
	start    time.Time
	job      string
	once     bool
	work     workload.Workload // where --set changes it; nil: that of the files
	show     []string
	all      bool // whole lists
	output   string
	watch    bool
	timeline string
	maxSteps int64
	maxBytes int64
	color    string
	old      bool // kubectl of release 1.2
	// kubectl is what to ask kubectl about the end, in the place of show.
	kubectl []string
}

var (
	shows   = []string{"cronjobs", "jobs", "pods", "logs", "events", "describe", "describe-pods", "result", "why"}
	outputs = []string{"text", "json", "yaml", "watch"}
)

// defaultMaxSteps is how many steps a run takes at most, which is some minutes.
const defaultMaxSteps = 10_000_000

// define adds the flags to those of a command.
func (o *options) define(cmd *cobra.Command) {
	o.defineRun(cmd)
	flags := cmd.Flags()
	flags.Var(choiceListValue{&o.show, shows}, "show", "what to print at the end: "+strings.Join(shows, ", "))
	flags.BoolVar(&o.all, "all", false, "print whole lists, however long and wide")
	flags.VarP(choiceValue{&o.output, outputs}, "output", "o", "json and yaml print the results, objects and events at the end; watch prints a line of JSON for each revision")
	flags.Var(funcValue{"FILE", func(s string) error { o.timeline = s; return checkPicture(s) }}, "timeline", "write a picture of the run: FILE.html, FILE.svg or FILE.txt; - prints it as text")
	flags.BoolVarP(&o.watch, "watch", "w", false, "print each change of a pod as it happens, like kubectl get pods -w")
}

// defineRun adds the flags that say what runs, and not what is printed.
func (o *options) defineRun(cmd *cobra.Command) {
	*o = options{show: []string{"jobs", "pods", "result"}, output: "text", color: "auto"}
	o.input.define(cmd)
	flags := cmd.Flags()
	flags.Var((*durationValue)(&o.until), "until", "stop when that much virtual time has passed (10m, 2h30m); otherwise when every Job is finished, and with a CronJob after 24h")
	flags.Uint64Var(&o.seed, "seed", 0, "the seed of what is left to chance")
	flags.Var((*timeValue)(&o.start), "start", "virtual time of the start")
	o.defineSet(cmd)
	flags.StringVar(&o.job, "job", "", "the Job that --set changes, where there are several")
	flags.BoolVar(&o.once, "once", false, "of a CronJob, run one Job and not its schedule")
	flags.Int64Var(&o.maxSteps, "max-steps", defaultMaxSteps, "stop after so many steps; a step is one thing that is due")
	flags.Int64Var(&o.maxBytes, "max-bytes", sim.DefaultMaxBytes, "stop when the cluster keeps more than that; the program takes more than that")
	flags.BoolVar(&o.old, "old-kubectl", false, "kubectl of release 1.2: its tables, which hide what is finished, and get -a")
	flags.Var(choiceValue{&o.color, []string{"auto", "always", "never"}}, "color", "colours; auto: on a terminal, unless NO_COLOR is set")
}

// take makes files of the arguments before --, and a question to kubectl of those
// after it.
func (o *options) take(cmd *cobra.Command, args []string) error {
	if dash := cmd.ArgsLenAtDash(); dash >= 0 {
		o.kubectl, args = args[dash:], args[:dash]
		if len(o.kubectl) > 0 && o.kubectl[0] == "kubectl" {
			o.kubectl = o.kubectl[1:]
		}
		if len(o.kubectl) == 0 {
			return usageError(cmd, "after -- a command of kubectl is required, such as kubectl get pods")
		}
	}
	if err := o.input.take(cmd, args); err != nil {
		return err
	}
	switch {
	case o.timeline == "-" && o.output != "text":
		return usageError(cmd, fmt.Sprintf("--timeline: Invalid value: \"-\": with -o %s the picture needs a file", o.output))
	case o.kubectl != nil && cmd.Flags().Changed("show"):
		return usageError(cmd, "--show: after -- it is kubectl that prints, and what it is asked for")
	case o.kubectl != nil && o.watch:
		return usageError(cmd, "-w, --watch: after -- it is kubectl that prints: kubectl get pods -w")
	case o.kubectl != nil && o.output != "text":
		return usageError(cmd, fmt.Sprintf("-o, --output: Invalid value: %q: after -- it is kubectl that prints", o.output))
	case o.maxSteps < 1:
		return usageError(cmd, fmt.Sprintf("--max-steps: Invalid value: %d: must be 1 or more", o.maxSteps))
	case o.maxBytes < 1:
		return usageError(cmd, fmt.Sprintf("--max-bytes: Invalid value: %d: must be 1 or more", o.maxBytes))
	}
	return nil
}

const runHelp = `Runs the Jobs, CronJobs and Pods of the files in virtual time and prints what becomes of
them. Arguments after -- are run as a kubectl command when the simulation ends. The
commands get -w, events -w, logs -f and wait --timeout start with the simulation instead.

Exit status: 0 if no Job failed, 1 if a Job or the kubectl command failed, 2 for bad
input or unwritable output, and 3 if the run stopped before every Job had finished. At the end
of a CronJob's default 24 hours it is 3 only if a Job is stuck.`

const runExamples = `  jobsim run job.yaml
  jobsim run -f manifests/ -n team --until 2h
  jobsim run job.yaml --do 'fail x3, succeed after 2s' --show pods,logs
  jobsim run job.yaml -- kubectl logs -l app=x`

// runCommand is jobsim run.
func runCommand(e *environment) *cobra.Command {
	return runAs(e, "run [FILE...] [flags] [-- kubectl ARGS...]", "Runs manifests and prints what becomes of them")
}

// applyCommand is jobsim apply: a cluster that lasts as long as the command.
func applyCommand(e *environment) *cobra.Command {
	return runAs(e, "apply -f FILE [flags]", "Does the same as run, for those who type it")
}

func runAs(e *environment, use, short string) *cobra.Command {
	return reading(e, &options{}, &cobra.Command{Use: use, Short: short, Long: runHelp, Example: runExamples})
}

func getCommand(e *environment) *cobra.Command      { return askCommand(e, "get") }
func describeCommand(e *environment) *cobra.Command { return askCommand(e, "describe") }
func eventsCommand(e *environment) *cobra.Command   { return askCommand(e, "events") }

// askCommand is a verb of kubectl about the end of a run: its arguments and flags are
// kubectl's, and -f names what to run. Without arguments it is about the objects in the files.
func askCommand(e *environment, verb string) *cobra.Command {
	o := &options{}
	cmd := &cobra.Command{
		Use:     verb + " [ARGS...] -f FILE [flags]",
		Short:   "Runs manifests, and asks kubectl " + verb + " about the end",
		Example: "  jobsim " + verb + " pods -f job.yaml\n  jobsim " + verb + " pods -f job.yaml -l app=x",
	}
	o.defineRun(cmd)
	cmd.Flags().Lookup("filename").Usage = "what to run: a manifest, a directory of them, or - for standard input; may be repeated"
	cmd.ValidArgsFunction = func(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
		if len(args) > 0 || verb == "events" { // the names of objects come with the run
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return kubectl.ResourceTypes(), cobra.ShellCompDirectiveNoFileComp
	}
	kubectl.Flags(verb).VisitAll(func(f *pflag.Flag) {
		if cmd.Flags().Lookup(f.Name) != nil { // -f names what to run
			return
		}
		passed := *f
		passed.Usage = "as for kubectl " + verb
		passed.Value = funcValue{f.Value.Type(), func(text string) error {
			o.kubectl = append(o.kubectl, "--"+f.Name+"="+text)
			return f.Value.Set(text)
		}}
		cmd.Flags().AddFlag(&passed)
	})
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		o.kubectl = slices.Concat([]string{verb}, args, o.kubectl)
		if len(o.files) == 0 {
			return usageError(cmd, "no -f FILE given: a cluster of jobsim lasts as long as one command, so it has to know what to run; jobsim shell has one that lasts")
		}
		if len(args) == 0 && verb != "events" && !slices.Contains(o.files, "-") { // which is read once
			for _, name := range o.files {
				o.kubectl = append(o.kubectl, "--filename="+name)
			}
			if o.recursive {
				o.kubectl = append(o.kubectl, "--recursive")
			}
		}
		return o.run(cmd.Context(), e)
	}
	return cmd
}

// run runs the input.
func (o *options) run(ctx context.Context, e *environment) error {
	if o.timeline != "-" {
		if err := (output{path: o.timeline}).check(); err != nil {
			return fmt.Errorf("--timeline: %w", err)
		}
	}
	in, err := o.read(e)
	if err != nil {
		return err
	}
	if err := (output{path: o.timeline}).spare(pictureFile, in.Files); err != nil {
		return err
	}
	if o.work, err = o.applySettings(in, o.job); err != nil {
		return err
	}
	warnOfNodes(in, e)
	if err := suspended(in, ""); err != nil {
		e.note(err.Error())
	}
	if o.once {
		in.Objects = legible.Each(in.Objects, sweep.Single)
	}
	assumptions := newAssumptions(e)
	if o.work == nil {
		if err := assumptions.foresee(in, o.strict); err != nil {
			return err
		}
	}
	s, err := newSimulation(ctx, o, in, e, assumptions)
	if err != nil {
		return err
	}
	return s.play()
}

var errInterrupted = errors.New("interrupted before the end")
