package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/internal/whatif"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/timeline"
	"github.com/jobsim/jobsim/sim/workload"
)

// A Form holds the input of a command that runs on a web page.
type Form struct {
	// Manifest holds YAML documents. The command reads them as its standard input.
	Manifest string
	// Do, Seed and Until are the values of the flags with those names, or empty for the default.
	Do, Seed, Until string
}

// These are the labels of the form's fields, as messages quote them.
const (
	doField    = `"What the containers do"`
	seedField  = `"Random seed"`
	untilField = `"Stop after"`
)

// A Page runs one command for a web page. It uses no files, returns the output in parts instead of
// printing it, and its messages name the fields of the form instead of flags.
type Page struct {
	form           Form
	env            *environment
	stdout, stderr strings.Builder
}

// NewPage returns a Page that takes its input from the form.
func NewPage(form Form) *Page {
	p := &Page{form: form}
	p.env = &environment{
		stdin:        strings.NewReader(form.Manifest),
		stdout:       &stickyWriter{to: &p.stdout},
		stderr:       textWriter{&p.stderr},
		terminal:     io.Discard,
		inPlayground: true,
	}
	return p
}

// Notes returns the command's assumptions and warnings, one on each line. Warnings beyond the first
// [legible.MaxItems] are only counted.
func (p *Page) Notes() string {
	notes := p.stderr.String()
	if more := p.env.warnings - legible.MaxItems; more > 0 {
		notes += fmt.Sprintf("Warning: and %d more\n", more)
	}
	return notes
}

// configure sets a command's options from the form and from further flags.
func (p *Page) configure(o manifestCommand, flags []string) error {
	cmd := &cobra.Command{}
	o.define(cmd)
	if err := cmd.ParseFlags(append(flags, "--warnings", warnOfAll)); err != nil {
		return err
	}
	if do := strings.TrimSpace(p.form.Do); do != "" {
		if _, err := parseDo(do); err != nil {
			return fmt.Errorf("%s: %w", doField, err)
		}
		p.noteOverriddenCommands()
	}
	fields := []struct{ flag, label, value, want string }{
		{flag: "do", label: doField, value: p.form.Do},
		{flag: "seed", label: seedField, value: p.form.Seed, want: "a whole number, such as 7"},
		{flag: "until", label: untilField, value: p.form.Until, want: "a length of time, such as 90s or 2h"},
	}
	for _, field := range fields {
		value := strings.TrimSpace(field.value)
		if value == "" {
			continue
		}
		if err := cmd.Flags().Set(field.flag, value); err != nil {
			return fmt.Errorf("%s must be %s", field.label, field.want)
		}
	}
	return o.take(cmd, []string{"-"})
}

// noteOverriddenCommands prints a note if the manifest has commands that jobsim understands. The form's Do
// overrides them, and may be left over from an example that the visitor has pasted over.
func (p *Page) noteOverriddenCommands() {
	in, err := load.Loader{Lint: true, Stdin: strings.NewReader(p.form.Manifest)}.Files("-")
	if err != nil { // the command reads the manifest again, and reports the error
		return
	}
	var overridden []string
	for _, o := range in.Objects {
		kind, spec, _ := firstrun.Attempt(o)
		for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
			outcome, isUnderstood := workload.CommandOutcome(&c)
			if !isUnderstood {
				continue
			}
			does := outcome.String()
			if assuming := workload.CommandAssumption(&c); assuming != "" {
				does += ", " + assuming
			}
			overridden = append(overridden, fmt.Sprintf("container %s of %s %s (%s)", c.Name, kind, firstrun.Name(o), does))
		}
	}
	if len(overridden) == 0 {
		return
	}
	remedy := "to simulate the manifest as written, clear that field"
	p.env.note(doField + " overrides the command of " + strings.Join(legible.Items(overridden, legible.MaxNames), ", ") + "; " + remedy)
}

// A PageRun is the output of jobsim run, in parts.
type PageRun struct {
	// Cluster is the cluster at the end of the run.
	Cluster      *sim.Cluster
	Picture      *timeline.Picture
	Tables, Logs string
}

// Run runs jobsim run with the given flags. If the run stopped early, Run may return both the output
// and an error. If a Job failed, the error has an empty message.
func (p *Page) Run(ctx context.Context, flags ...string) (*PageRun, error) {
	o := &options{}
	if err := p.configure(o, append(flags, "--timeline=-", "--show=jobs,pods")); err != nil {
		return nil, err
	}
	s, err := o.begin(ctx, p.env)
	if err != nil {
		return nil, err
	}
	stopped := s.runToEnd()
	if isTooLarge(stopped) {
		return nil, fmt.Errorf("stopped at %s%s: this run is too large for the page; use fewer pods or an earlier %s, or install jobsim",
			legible.Duration(s.cluster.Elapsed()), s.podsSoFar(), untilField)
	}
	s.cutShort = !s.cluster.Settled() && !isIdle(stopped)
	end := s.ending(stopped)
	if stopped == nil && !s.untilAssumed { // the explanation says what is unfinished at --until
		end = nil
	}
	if s.hasCronJob() {
		o.show = []string{"cronjobs", "jobs", "pods"}
	}
	var tables, logs strings.Builder
	s.stdout = &tables
	if err := s.printEnd(); err != nil {
		return nil, err
	}
	s.stdout = &logs
	if err := s.printLogs(); err != nil {
		return nil, err
	}
	return &PageRun{Cluster: s.cluster, Picture: s.recorder.Picture(), Tables: tables.String(), Logs: logs.String()}, end
}

// isTooLarge reports whether err says that a run has reached --max-steps or --max-bytes.
func isTooLarge(err error) bool {
	bound, ok := errors.AsType[*sim.BoundError](err)
	return ok && (bound.Kind == sim.StepBound || bound.Kind == sim.ByteBound)
}

// Sweep runs jobsim sweep with JSON output, and returns the parsed result.
func (p *Page) Sweep(ctx context.Context) (*sweep.Result, error) {
	o := &sweepOptions{}
	if err := p.configure(o, []string{"--quiet", "--output=json"}); err != nil {
		return nil, err
	}
	if err := o.run(ctx, p.env); err != nil {
		return nil, err
	}
	const nameInErrors = "the odds"
	return sweep.ReadResult(nameInErrors, []byte(p.stdout.String()))
}

// A WhatifListener receives the results of [Page.Whatif] as they become known.
type WhatifListener interface {
	// CaseDone is called after each case.
	CaseDone()
	// Explored is called when all cases of a Job or CronJob have run. The report has no weaknesses yet.
	// name is the name by which reports refer to the Job or CronJob.
	Explored(name string, r *whatif.Report)
	// Advised is called after Explored with the weaknesses and the changes that help, as text.
	Advised(text string)
	// Replayed is called instead of Explored and Advised for the case that the flag --case names.
	Replayed(r *whatif.Report, picture *timeline.Picture)
}

// Whatif runs jobsim whatif with the given flags. The form's Until must be empty.
func (p *Page) Whatif(ctx context.Context, listener WhatifListener, flags ...string) error {
	o := &whatifOptions{}
	if err := p.configure(o, flags); err != nil {
		return err
	}
	o.listener = listener
	return o.run(ctx, p.env)
}

// pageReport returns the playground's version of the report about one Job or CronJob. That version has no
// shell commands, and its lines are not wrapped.
func (o *whatifOptions) pageReport(w *whatif.Report) string {
	text := o.headline(w) + o.runTimeLine(w) + assumptionsOf(w) + o.lintLines(w) + o.weaknesses(w)
	return text + "\n" + closingParagraph(w) + o.verdict(w) + "\n"
}
