package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/manifest"
	"github.com/jobsim/jobsim/sim/timeline"
)

// PreviewRequest is the form of the playground.
type PreviewRequest struct {
	// Manifest holds YAML documents, including any Workload and Cluster documents.
	Manifest string `json:"manifest"`
	// Do, Seed and Until are the values of the flags with those names, or empty for the default.
	Do    string `json:"do"`
	Seed  string `json:"seed"`
	Until string `json:"until"`
	// Width is the timeline's width in pixels.
	Width int `json:"width"`
	// Odds selects jobsim sweep instead of jobsim run.
	Odds bool `json:"odds"`
}

// PreviewReport holds the output of one command in parts, so that a page can arrange them.
type PreviewReport struct {
	// Error says why the input was rejected or why the run stopped early.
	Error string `json:"error"`
	// Notes holds the assumptions and warnings, one on each line.
	Notes string `json:"notes"`
	// Explanation and Tables are plain text, and Timeline is an SVG image. They are empty if the
	// input was rejected or the run was too large.
	Explanation string `json:"explanation"`
	Tables      string `json:"tables"`
	Timeline    string `json:"timeline"`
	// Odds is the output of the sweep.
	Odds string `json:"odds"`
}

// These limits keep a preview within a few seconds and within the memory of a phone.
const (
	previewSteps = 50_000
	previewBytes = 24 << 20
)

// Preview simulates a request with the code of jobsim run or jobsim sweep. It uses no files.
func Preview(ctx context.Context, r PreviewRequest) PreviewReport {
	var report PreviewReport
	var stdout, stderr strings.Builder
	e := &environment{stdin: strings.NewReader(r.Manifest), stdout: &stickyWriter{to: &stdout}, stderr: textWriter{&stderr}, terminal: io.Discard}
	var err error
	if r.Odds {
		o := &sweepOptions{}
		if err = r.configure(o, "--quiet"); err == nil {
			err = o.run(ctx, e)
		}
		report.Odds = stdout.String()
	} else {
		err = r.run(ctx, e, &report)
		report.Tables = strings.TrimSpace(stdout.String())
	}
	if report.Notes = stderr.String(); e.warnings > legible.MaxItems {
		report.Notes += fmt.Sprintf("Warning: and %d more\n", e.warnings-legible.MaxItems)
	}
	if err != nil && err.Error() != "" { // a failed Job is an exit status without a message
		report.Error = formatError(r.withLines(err))
	}
	report.Error, report.Notes = stdinLine.ReplaceAllString(report.Error, "${1}line $2:"), stdinLine.ReplaceAllString(report.Notes, "${1}line $2:")
	return report
}

// stdinLine matches the file name and line number at the start of a message about standard input.
var stdinLine = regexp.MustCompile(`(?m)^(\w+: )?(?:STDIN|-):(\d+):`)

// withLines adds line numbers to validation errors. Like kubectl, jobsim omits them for standard
// input, so withLines validates the manifest again as a named file.
func (r PreviewRequest) withLines(err error) error {
	if invalid, ok := errors.AsType[*jobsim.InvalidError](err); !ok || invalid.File != "" {
		return err
	}
	checker, newErr := sim.New(sim.Config{})
	if newErr != nil {
		return err
	}
	check := func(o jobsim.Object) error { return checker.Check(o) }
	_, located := manifest.Reader{Check: check}.Read(manifest.Source{Name: "STDIN", Data: []byte(r.Manifest)})
	return cmp.Or(located, err)
}

// configure sets a command's options from the request and from further flags.
func (r PreviewRequest) configure(o manifestCommand, flags ...string) error {
	cmd := &cobra.Command{}
	o.define(cmd)
	for _, flag := range [][2]string{{"--do", r.Do}, {"--seed", r.Seed}, {"--until", r.Until}} {
		if value := strings.TrimSpace(flag[1]); value != "" {
			flags = append(flags, flag[0], value)
		}
	}
	if err := cmd.ParseFlags(flags); err != nil {
		return err
	}
	return o.take(cmd, []string{"-"})
}

// run simulates one seed. It prints the tables, and stores the explanation and the timeline in report.
func (r PreviewRequest) run(ctx context.Context, e *environment, report *PreviewReport) error {
	o := &options{}
	if err := r.configure(o); err != nil {
		return err
	}
	o.timeline, o.maxSteps, o.maxBytes, o.show = "-", previewSteps, previewBytes, []string{"jobs", "pods"}
	s, err := o.begin(ctx, e)
	if err != nil {
		return err
	}
	stopped := s.runToEnd()
	if bound, ok := errors.AsType[*sim.BoundError](stopped); ok && (bound.Kind == sim.StepBound || bound.Kind == sim.ByteBound) {
		return fmt.Errorf("stopped at %s%s: this run is too large for the page; use fewer pods or an earlier --until, or use the jobsim program",
			legible.Duration(s.cluster.Elapsed()), s.podsSoFar())
	}
	s.cutShort = !s.cluster.Settled() && !isIdle(stopped)
	end := s.ending(stopped)
	if stopped == nil && !s.untilAssumed { // the explanation says what is unfinished at --until
		end = nil
	}
	if s.hasCronJob() {
		o.show = []string{"cronjobs", "jobs", "pods"}
	}
	var image strings.Builder
	if err := errors.Join(s.printEnd(), s.recorder.Picture().WriteSVG(&image, timeline.SVGOptions{Width: r.Width})); err != nil {
		return err
	}
	report.Explanation, report.Timeline = s.cluster.Explain(), image.String()
	return end
}
