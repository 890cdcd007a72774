package cli

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/jobsim/jobsim/internal/input/bounded"
	"github.com/jobsim/jobsim/sim/forecast"
	"github.com/jobsim/jobsim/sim/timeline"
	"github.com/jobsim/jobsim/sim/workload"
)

const forecastHelp = `Explains why a Job in a real cluster failed or is stuck, or why a CronJob did not
run, and predicts what happens next. A FILE holds CronJobs, Jobs, pods and events
as kubectl get prints them with -o json or -o yaml; - is standard input. jobsim
does not connect to the cluster; the plugin kubectl-jobsim does, through kubectl.

A container follows --do, a rule of --workload, its runs in the export, or its
command, in that order. Otherwise the forecast says what it assumes. Attempts are
numbered from the start of the Job, not from the present.

Exit status: 0 on success, even if the Job will fail; 2 for bad input or flags.`

// forecastOptions holds the arguments and flags of jobsim forecast.
type forecastOptions struct {
	forecast.Options
	input                      // only files and do are used
	workload, output, timeline string
	all                        bool
}

// forecastCommand returns the command jobsim forecast.
func forecastCommand(e *environment) *cobra.Command {
	o := &forecastOptions{output: "text"}
	cmd := &cobra.Command{
		Use: "forecast FILE... [flags]", Aliases: []string{"diagnose"},
		Short: "Explains a real Job and predicts what it does next (also: diagnose)", Long: forecastHelp,
		Example: `  kubectl get cronjobs,jobs,pods,events -o json | jobsim diagnose - --now now
  jobsim forecast export.yaml --do '30% fail after 20s'`,
	}
	flags := cmd.Flags()
	flags.StringSliceVarP(&o.files, "filename", "f", nil, "an export, or - for standard input; may be repeated; the same as FILE")
	flags.Var(funcValue{kind: "TIME", set: o.setNow}, "now", "the present, such as 2026-01-31T18:30:00Z, or now for this computer's clock (default: the latest time in the input)")
	flags.StringVar(&o.do, "do", "", "what every container does, such as 'succeed after 2m'")
	flags.StringVar(&o.workload, "workload", "", "a file that says what the containers do")
	flags.BoolVar(&o.all, "all", false, "give each Job and CronJob its own paragraph")
	flags.VarP(choiceValue{to: &o.output, allowed: []string{"text", "json"}}, "output", "o", "the output format")
	flags.Var(pictureValue(&o.timeline), "timeline", "write a timeline of past and future to FILE.html, FILE.svg or FILE.txt; use - to print it as text")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := o.take(cmd, args); err != nil {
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
func (o *forecastOptions) checkFlags(cmd *cobra.Command) error {
	if o.do != "" && o.workload != "" {
		return usageError(cmd, "--do cannot be combined with --workload; use one or the other")
	}
	if o.timeline == "-" && o.output != "text" {
		return usageError(cmd, `--timeline: Invalid value: "-": -o json already uses standard output; write the timeline to a file`)
	}
	return nil
}

// setNow parses the value of --now.
func (o *forecastOptions) setNow(text string) error {
	if text == "now" {
		o.Now = time.Now().Truncate(time.Second)
		return nil
	}
	return (*timeValue)(&o.Now).Set(text)
}

// readWorkload sets o.Workload from --do or --workload, if either is given.
func (o *forecastOptions) readWorkload(e *environment) (err error) {
	if o.do != "" {
		if o.Workload, err = workload.ParseRun(o.do); err != nil {
			return fmt.Errorf("--do: %w", err)
		}
	}
	if o.workload == "" {
		return nil
	}
	data, err := bounded.ReadFile(o.workload, e.stdin, maxSaved)
	if err != nil {
		return err
	}
	script, err := workload.Parse(o.workload, data)
	o.Workload = script
	o.AllowUnmatched = true // the file need not describe every container in the export
	return err
}

// run reads the exports, prints their forecast, and writes its timeline if --timeline is given.
func (o *forecastOptions) run(e *environment) error {
	// The timeline must not overwrite an input.
	timelineFile := output{path: o.timeline}
	inputs := append(slices.Clone(o.files), o.workload)
	if err := timelineFile.spare(pictureFile, inputs); err != nil {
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
	if o.timeline == "-" {
		fmt.Fprintln(e.stdout) // a blank line separates the timeline from the text
	}
	return writePicture(f.Timeline, o.timeline, screenOf(e.stdout.to).text(), e.stdout)
}

// readForecast makes the forecast from the files, which hold the output of kubectl get. If they have no
// Jobs, the forecast is empty.
func (o *forecastOptions) readForecast(e *environment) (*forecast.Forecast, error) {
	f, err := readSaved(o.files, e.stdin, func(exports ...io.Reader) (*forecast.Forecast, error) {
		return forecast.Read(o.Options, exports...)
	})
	if errors.Is(err, forecast.ErrNoJobs) {
		return &forecast.Forecast{Now: o.Now, Timeline: &timeline.Picture{}}, nil
	}
	return f, err
}

// print writes the forecast to standard output, as JSON or as text that is wrapped to fit the screen.
func (o *forecastOptions) print(e *environment, f *forecast.Forecast) error {
	if o.output == "json" {
		return writeJSON(e.stdout, f)
	}
	screen := screenOf(e.stdout.to)
	wrap := func(line string) string { return strings.TrimSuffix(screen.wrap(line, "  "), "\n") }
	_, err := fmt.Fprintln(e.stdout, f.Text(o.all, wrap))
	return err
}
