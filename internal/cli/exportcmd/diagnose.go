// Package exportcmd implements jobsim diagnose, timeline and learn, which read objects that were
// exported from a cluster.
package exportcmd

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/jobsim/jobsim/internal/cli/cmdinput"
	"github.com/jobsim/jobsim/internal/cli/cmdoutput"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/internal/input/bounded"
	"github.com/jobsim/jobsim/sim/forecast"
	"github.com/jobsim/jobsim/sim/timeline"
	"github.com/jobsim/jobsim/sim/workload"
)

const diagnoseHelp = `Explains why a Job in a real cluster failed or is stuck, or why a CronJob did not
run, and predicts what happens next. A FILE holds CronJobs, Jobs, pods and events
as kubectl get prints them with -o json or -o yaml; - is standard input. jobsim
does not connect to the cluster; the plugin kubectl-jobsim does, through kubectl.

A container follows the first of these that applies: --do or --workload, its runs
in the export, the Job's counted failures, the annotation jobsim.dev/run-time, its
runs in earlier Jobs, and its command. Otherwise the forecast says what it assumes.
Attempts are numbered from the start of the Job, not from the present.

Exit status: 0 on success, even if the Job will fail; 2 for bad input or flags.`

// diagnoseOptions holds the arguments and flags of jobsim diagnose.
type diagnoseOptions struct {
	forecast.Options
	cmdinput.Input             // only files and do are used
	workload, output, timeline string
	all                        bool
}

// DiagnoseCommand returns the command jobsim diagnose.
func DiagnoseCommand(e *cmdutil.Environment) *cobra.Command {
	o := &diagnoseOptions{output: "text"}
	cmd := &cobra.Command{
		Use: "diagnose FILE... [flags]", Aliases: []string{"forecast"},
		Short: "Explains a real Job and predicts what it does next (also: forecast)", Long: diagnoseHelp,
		Example: `  kubectl get cronjobs,jobs,pods,events -o json | jobsim diagnose - --now now
  jobsim diagnose export.yaml --do '30% fail after 20s else succeed after 5m'`,
	}
	flags := cmd.Flags()
	flags.StringSliceVarP(&o.Files, "filename", "f", nil, "an export, or - for standard input; may be repeated; the same as FILE")
	flags.Var(cmdutil.FuncValue{Kind: "TIME", Parse: (*cmdutil.TimeValue)(&o.Now).Set}, "now",
		"the present, such as 2026-01-31T18:30:00Z, or now for this computer's clock (default: the latest time in the input)")
	flags.StringVar(&o.Do, "do", "", "what the regular containers do, such as 'succeed after 2m'")
	flags.StringVar(&o.workload, "workload", "", "a file that says what the containers do")
	flags.BoolVar(&o.all, "all", false, "give each Job and CronJob its own paragraph")
	flags.VarP(cmdutil.ChoiceValue{To: &o.output, Allowed: []string{"text", "json"}}, "output", "o", "the output format")
	flags.Var(cmdoutput.PictureValue(&o.timeline), "timeline",
		"write a timeline of the unfinished Jobs' past and future to FILE.html, FILE.svg or FILE.txt; use - to print it as text")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := o.Take(cmd, args); err != nil {
			return err
		}
		if err := o.checkFlags(cmd); err != nil {
			return err
		}
		return o.run(e)
	}
	return cmd
}

// checkFlags returns a usage error if two flags conflict.
func (o *diagnoseOptions) checkFlags(cmd *cobra.Command) error {
	if o.Do != "" && o.workload != "" {
		return cmdutil.UsageError(cmd, "--do cannot be combined with --workload; use one or the other, or move the line into a rule of the Workload")
	}
	if o.timeline == "-" && o.output != "text" {
		return cmdutil.UsageError(cmd, `--timeline: Invalid value: "-": -o json already uses standard output; write the timeline to a file`)
	}
	return nil
}

// readWorkload sets o.Workload from --do or --workload, if either is given.
func (o *diagnoseOptions) readWorkload(e *cmdutil.Environment) (err error) {
	if o.Do != "" {
		if o.Workload, err = workload.ParseRun(o.Do); err != nil {
			return fmt.Errorf("--do: %w", err)
		}
		cmdinput.NoteDo(e, o.Do)
	}
	if o.workload == "" {
		return nil
	}
	data, err := bounded.ReadFile(o.workload, e.Stdin, cmdutil.MaxSaved)
	if err != nil {
		return err
	}
	script, err := workload.Parse(o.workload, data)
	cmdinput.NoteWorkload(e, script)
	o.Workload = script
	o.AllowUnmatched = true // the file need not describe every container in the export
	return err
}

// run reads the exports, prints their forecast, and writes its timeline if --timeline is given.
func (o *diagnoseOptions) run(e *cmdutil.Environment) error {
	// The timeline must not overwrite an input.
	timelineFile := cmdoutput.Output{Path: o.timeline}
	inputs := append(slices.Clone(o.Files), o.workload)
	if err := timelineFile.Spare(cmdoutput.PictureFile, inputs); err != nil {
		return err
	}
	if err := o.readWorkload(e); err != nil {
		return err
	}
	f, err := o.readForecast(e)
	if err != nil {
		return err
	}
	if err := o.print(e, f); err != nil {
		return err
	}
	if o.timeline == "" {
		return nil
	}
	if len(f.Jobs) > 0 && len(f.Timeline.Groups) == 0 {
		e.Note("--timeline draws only the Jobs that have a forecast; to draw a finished Job, pass the export to jobsim timeline")
	}
	if o.timeline == "-" {
		fmt.Fprintln(e.Stdout) // a blank line separates the timeline from the text
	}
	return cmdoutput.WritePicture(f.Timeline, o.timeline, cmdutil.ScreenOf(e.Stdout.To).Text(), e.Stdout)
}

// readForecast makes the forecast from the files, which hold the output of kubectl get. If they have no
// Jobs, the forecast is empty.
func (o *diagnoseOptions) readForecast(e *cmdutil.Environment) (*forecast.Forecast, error) {
	f, err := readSaved(o.Files, e.Stdin, func(exports ...io.Reader) (*forecast.Forecast, error) {
		defer showProgress(&e.Status, exports)()
		return forecast.Read(o.Options, exports...)
	})
	if errors.Is(err, forecast.ErrNoJobs) {
		return &forecast.Forecast{Now: o.Now, Timeline: &timeline.Picture{}}, nil
	}
	return f, err
}

// print writes the forecast to standard output, as JSON or as text that is wrapped to fit the screen.
func (o *diagnoseOptions) print(e *cmdutil.Environment, f *forecast.Forecast) error {
	if o.output == "json" {
		return cmdoutput.WriteJSON(e.Stdout, f)
	}
	screen := cmdutil.ScreenOf(e.Stdout.To)
	wrap := func(line string) string { return strings.TrimSuffix(screen.Wrap(line, "  "), "\n") }
	_, err := fmt.Fprintln(e.Stdout, f.Text(o.all, wrap))
	return err
}
