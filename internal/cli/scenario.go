package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/manifest"
	"github.com/jobsim/jobsim/sim/sweep"
)

// defineSet adds --set to a command.
func (in *input) defineSet(cmd *cobra.Command) {
	cmd.Flags().Var(funcValue{"FIELD=VALUE", func(s string) error {
		setting, err := sweep.ParseSetting(s)
		in.settings = append(in.settings, setting)
		return err
	}}, "set", "change a field of the Job, such as backoffLimit=3 or suspend=false, or the probability of failure, as in failure=0.1; may be repeated")
}

// applySettings applies --set to the named Job of the input. It returns the remaining settings,
// which change the workload and not the Job, for the caller to pass to prepare.
func (in *input) applySettings(e *environment, got *load.Input, job string) (ofWorkload []sweep.Setting, err error) {
	if len(in.settings) == 0 {
		return nil, nil
	}
	var ofJob []sweep.Setting
	for _, s := range in.settings {
		if changesWorkload(s.Field) {
			ofWorkload = append(ofWorkload, s)
		} else {
			ofJob = append(ofJob, s)
		}
	}
	changed := slices.Clone(got.Objects)
	if len(ofJob) > 0 {
		chosen, err := chooseJob(got.Objects, job)
		if err != nil {
			return nil, fmt.Errorf("--set: %w", err)
		}
		alone, err := sweep.Scenario{Objects: []jobsim.Object{changed[chosen.index]}}.With(ofJob...)
		if err != nil {
			return nil, fmt.Errorf("--set: %w", err)
		}
		changed[chosen.index] = alone.Objects[0]
	}
	e.noteUnsimulated(got, changed)
	got.Objects = changed
	extendSum(got, fmt.Sprintf("--set %q --job %q", in.settings, job))
	return ofWorkload, nil
}

// changesWorkload reports whether a field of --set or --vary belongs to the workload and not to the Job.
func changesWorkload(field string) bool {
	return field == sweep.FailureField || field == sweep.CheckpointField
}

// jobNamed returns the Job with that name, or one Job of the CronJob with that name. If the name is
// empty, the input must have exactly one of either.
func jobNamed(in *load.Input, name string) (*job.Job, error) {
	if name != "" && len(jobChoices(in.Objects, name)) > 1 {
		return nil, fmt.Errorf("there are several Jobs named %s: pass a file with only one of them", legible.Line(name))
	}
	chosen, err := chooseJob(in.Objects, name)
	if err != nil {
		return nil, err
	}
	object := in.Objects[chosen.index]
	if name != "" && name != object.GetObjectMeta().Name {
		return nil, fmt.Errorf("this command selects a Job by its plain name, not by %s: pass a file with only that Job", legible.Line(name))
	}
	return sweep.Single(object).(*job.Job), nil
}

// sampling holds the flags that sweep and choose share.
type sampling struct {
	input
	job, engine, output, to string
	until                   time.Duration
	quiet                   bool
}

// define adds the flags whose help is the same in both commands. --seed is stored in s.
func (o *sampling) define(cmd *cobra.Command, s *sweep.Sweep) {
	o.until = aYear
	o.input.define(cmd)
	o.defineSet(cmd)
	defineEngine(cmd, &o.engine)
	flags := cmd.Flags()
	flags.Uint64Var(&s.Seed, "seed", 0, "seed from which the seed of each run is derived")
	flags.Var((*durationValue)(&o.until), "until", "virtual time after which a run counts as unfinished")
	flags.StringVar(&o.to, "to", "", "write to this file instead of standard output")
	flags.BoolVarP(&o.quiet, "quiet", "q", false, "do not show progress")
}

// collectGarbageRarely tunes the garbage collector for many short simulations, which make much garbage but
// keep little memory alive. The environment variable GOGC overrides it.
func collectGarbageRarely() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400)
	}
}

// begin reads the input and sets up s to run it. title starts each progress line. It makes one trial
// run with the sweep's first seed, to report assumptions and any error that every run would have.
func (o *sampling) begin(e *environment, s *sweep.Sweep, title string) (*load.Input, error) {
	if err := (output{path: o.to}).check(); err != nil {
		return nil, fmt.Errorf("--to: %w", err)
	}
	collectGarbageRarely()
	got, err := o.read(e)
	if err != nil {
		return nil, err
	}
	settings, err := o.applySettings(e, got, o.job)
	if err != nil {
		return nil, err
	}
	warnOfCronJobs(got.Objects, e)
	warnOfNodes(got, e)
	run, err := o.prepare(e, got, sim.Config{MaxTime: o.until, KeepRemoved: -1}, settings...)
	if err != nil {
		return nil, err
	}
	s.Scenario = sweep.Scenario{Objects: run.Objects, Config: run.Config, Job: o.job}
	s.Input = run.Sum
	s.FullSimulator = o.engine == engineFull
	err = try(e, run, got.Origins, sweep.SeedOf(s.Seed, 0))
	if !o.quiet { // after the trial run, which must not count as the sweep's time
		followSweep(s, e, title)
	}
	return got, err
}

// warnOfCronJobs warns that each CronJob is replaced by a single Job and that its schedule is
// ignored.
func warnOfCronJobs(objects []jobsim.Object, e *environment) {
	for _, o := range objects {
		if c, ok := o.(*cronjob.CronJob); ok {
			e.warn(fmt.Sprintf("cronjob %s: simulating one Job from its spec.jobTemplate; the schedule is ignored", firstrun.Name(c)))
		}
	}
}

// trialSteps is the step limit of the trial run. It is enough for a Job with 10,000 pods.
const trialSteps = 200_000

// try runs the input once to print its warnings.
func try(e *environment, run *load.Run, origins []manifest.Origin, seed uint64) error {
	cfg := e.reporting(run)
	cfg.Seed = seed
	cfg.MaxSteps = trialSteps
	c, err := sim.New(cfg)
	if err != nil {
		return err
	}
	if _, err := e.create(c, legible.Each(run.Objects, sweep.Single), origins); err != nil {
		return err
	}
	if takesFastPath(run) { // no full trial is needed: creating the first pods gives all the warnings
		_ = c.RunFor(0)
		return nil
	}
	if bound, ok := errors.AsType[*sim.BoundError](c.Run()); ok && bound.Kind == sim.StepBound {
		e.warn(fmt.Sprintf("runs may be slow: the first run is unfinished after %d steps (%s of virtual time, %s); use %s to limit each run",
			trialSteps, bound.At.Round(time.Second), legible.Count(c.Totals().Pods, "pod"), e.either(untilFlag, untilField)))
	}
	return nil // the sweep itself reports any other error
}

// takesFastPath reports whether the fast simulator can handle the first run of a sweep.
func takesFastPath(run *load.Run) bool {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	first := sweep.Sweep{
		Scenario: sweep.Scenario{Objects: run.Objects, Config: run.Config},
		Runs:     1,
		Fallback: func(string) { cancel() }, // stop before the full simulator makes the run
	}
	_, err := first.Run(ctx)
	fellBack := ctx.Err() != nil
	return err == nil && !fellBack
}
