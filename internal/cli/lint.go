package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/fast"
	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/lint"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/manifest"
	"github.com/jobsim/jobsim/sim/workload"
)

const lintHelp = `Finds Job and CronJob settings that are valid but unlikely to work as intended. Each
manifest is checked separately.

Errors:
  limit-unreachable   the deadline ends the Job before it reaches backoffLimit
  deadline-too-short  the deadline expires before the work or the retries finish
  uncounted-limit     with OnFailure, backoffLimitPerIndex does not count restarts
  forbid-starves      with Forbid, a long Job can cause scheduled runs to be skipped
  never-fires         the CronJob never creates a Job

Notes:
  logs-vanish         with OnFailure, a failed Job deletes its pod and the logs
  ttl-too-short       ttlSecondsAfterFinished is shorter than the longest back-off
  every-minute        a schedule such as "* */3 * * *" fires 60 times in an hour
  forbid-no-deadline  with Forbid, a Job that hangs blocks all later ones
  removed-api         Kubernetes no longer serves the apiVersion
  pods-refused        a ResourceQuota or LimitRange in the input refuses every pod

limit-unreachable and ttl-too-short apply only to Jobs with one pod at a time or with
backoffLimitPerIndex. Container run times are considered only with a Workload or --do.

To silence rules, use --ignore, or annotate the object:
  jobsim.dev/lint-ignore: logs-vanish,ttl-too-short

Exit status: 0 on success, 1 if an error is found (or a note, with --fail-on note), 2 for bad
input or flags, 3 if interrupted.`

// lintOptions are what the command line of jobsim lint asks for.
type lintOptions struct {
	input
	ignore []string
	output string
	failOn string
}

// finding is a lint.Finding with the place of its object.
type finding struct {
	lint.Finding
	File string `json:"file"`
	Line int    `json:"line"`
	name string // unlike Name, it shows generateName
}

// define adds the flags to those of a command.
func (o *lintOptions) define(cmd *cobra.Command) {
	*o = lintOptions{input: input{linting: true}, output: "text", failOn: string(lint.Error)}
	o.input.define(cmd)
	rules := legible.Each(lint.Rules, func(r lint.Rule) string { return string(r) })
	cmd.Flags().Var(funcValue{"LIST", func(s string) error {
		words := strings.Split(s, ",")
		o.ignore = append(o.ignore, words...)
		return among(rules, words...)
	}}, "ignore", "comma-separated rules to skip; may be repeated")
	cmd.Flags().Var(choiceValue{&o.failOn, []string{string(lint.Error), string(lint.Note)}}, "fail-on", "the lowest severity that gives exit status 1")
	cmd.Flags().VarP(choiceValue{&o.output, []string{"text", "json"}}, "output", "o", "the output format")
}

// lintCommand is jobsim lint.
func lintCommand(e *environment) *cobra.Command {
	return reading(e, &lintOptions{}, &cobra.Command{
		Use: "lint [FILE...] [flags]", Short: "Finds settings that contradict each other", Long: lintHelp,
	})
}

// run looks at the files.
func (o *lintOptions) run(ctx context.Context, e *environment) error {
	in, err := o.read(e)
	if err != nil {
		return err
	}
	work, err := o.trialWorkload(e, in)
	if err != nil {
		return err
	}
	ctx, stop := untilInterrupt(ctx)
	findings, checked, err := o.check(ctx, in, work)
	stop()
	switch {
	case errors.Is(err, context.Canceled):
		return &statusError{exitBound, errInterrupted}
	case err != nil:
		return err
	}
	if o.output == "json" {
		err = writeJSON(e.stdout, findings)
	} else {
		_, err = io.WriteString(e.stdout, lintReport(findings, checked, screenOf(e.stdout.to)))
	}
	if err == nil && slices.ContainsFunc(findings, func(f finding) bool { return f.Severity == lint.Error || string(f.Severity) == o.failOn }) {
		return exit(exitFailed)
	}
	return err
}

// trialWorkload returns the workload for the trial runs, or nil if the input has no Workload and so
// there are no trials. It warns of all that lint does not cover.
func (o *lintOptions) trialWorkload(e *environment, in *load.Input) (workload.Workload, error) {
	var cfg sim.Config
	if in.Workload == nil && !o.strict {
		cfg.Workload = workload.Default() // so that no assumption is reported
	}
	run, err := o.prepare(e, in, cfg)
	if err != nil {
		return nil, err
	}
	settings, _ := fast.BeyondDefault(run.Config, run.Objects)
	e.warnOfIgnored("jobsim lint ignores the Cluster document's %s", settings)
	if in.Workload == nil {
		return nil, nil
	}
	tried := slices.DeleteFunc(slices.Clone(run.Objects), func(o jobsim.Object) bool { return !lint.HasTrials(o) })
	_, policies := fast.BeyondDefault(run.Config, tried)
	e.warnOfIgnored("the trial runs of jobsim lint ignore %s", policies)
	for _, object := range tried {
		e.warnOfPod("jobsim lint", object, fast.BeyondTrial(object), run.Config)
	}
	return run.Config.Workload, nil
}

// check returns the findings that are not ignored, and the number of Jobs and CronJobs.
func (o *lintOptions) check(ctx context.Context, in *load.Input, work workload.Workload) (findings []finding, checked int, err error) {
	findings = []finding{} // JSON has [], not null
	for i, object := range in.Objects {
		origin := in.Origins[i]
		if origin.Kind == pod.Kind {
			continue
		}
		checked++
		*object.GetTypeMeta() = jobsim.TypeMeta{APIVersion: origin.APIVersion, Kind: origin.Kind}
		found, err := lint.Check(ctx, (&load.Input{Policies: in.Policies, Objects: []jobsim.Object{object}}).All(), work)
		if err != nil {
			return nil, 0, fmt.Errorf("%s%w", origin.Place, err)
		}
		for _, f := range found {
			if !slices.Contains(o.ignore, string(f.Rule)) {
				findings = append(findings, finding{f, origin.File, origin.Line, firstrun.Name(object)})
			}
		}
	}
	return findings, checked, nil
}

// lintReport returns the counts, then the errors, then the notes. Without findings, it
// is empty unless it goes to a terminal.
func lintReport(findings []finding, checked int, s screen) string {
	if len(findings) == 0 && s.terminal {
		return fmt.Sprintf("No findings in %s.\n", legible.Count(checked, "manifest"))
	}
	if len(findings) == 0 {
		return ""
	}
	var body strings.Builder
	var counts []string
	for _, severity := range []lint.Severity{lint.Error, lint.Note} {
		count := 0
		for _, f := range findings {
			if f.Severity != severity {
				continue
			}
			count++
			place := manifest.Place{File: f.File, Line: f.Line}
			heading := fmt.Sprintf("%s%s: %s %s/%s: %s", place, severity, strings.ToLower(f.Kind), f.Namespace, f.name, f.Rule)
			body.WriteString("\n" + s.wrap(heading+"\n", "  "))
			body.WriteString(s.wrap(fmt.Sprintf("  %s: %s\n  %s\n", f.Field, f.Message, f.Arithmetic), "    "))
		}
		counts = append(counts, legible.Count(count, string(severity)))
	}
	summary := fmt.Sprintf("%s in %s.\n", strings.Join(counts, " and "), legible.Count(checked, "manifest"))
	advice := fmt.Sprintf("\nTo silence a rule, use --ignore RULE or the annotation %s: RULE.\n", lint.IgnoreAnnotation)
	return s.wrap(summary, "") + body.String() + s.wrap(advice, "")
}
