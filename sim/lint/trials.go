package lint

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/workload"
)

// HasTrials reports whether [Check] simulates the object if it is given a workload. It does so for a
// Job or CronJob with activeDeadlineSeconds, and for a CronJob with concurrencyPolicy Forbid. The
// trials run in the default cluster, without policies, but with the settings of the [Checker].
func HasTrials(o jobsim.Object) bool {
	cronJob, _ := o.(*cronjob.CronJob)
	if cronJob != nil && cronJob.Spec.ConcurrencyPolicy == cronjob.ForbidConcurrent {
		return true
	}
	j, _ := sweep.Single(o).(*job.Job) // o itself, or a Job from the CronJob's template
	return j != nil && j.Spec.ActiveDeadlineSeconds != nil
}

// runTrials simulates trial runs of the Job without its deadline, each for at most a year, and caches
// the results. It returns nil if the containers' behavior is unknown or they cannot start.
func (s *subject) runTrials() (*sweep.Tally, error) {
	if s.trials != nil {
		return s.trials, nil
	}
	isBehaviorKnown := s.work != nil || s.canRunWithoutWorkload()
	if !isBehaviorKnown || podrules.AnyBreaksNonRoot(&s.job.Spec.Template.Spec) {
		return nil, nil
	}
	j := s.trialJob()
	j.Spec.Selector = nil // the trial cluster generates a selector
	j.Spec.ManualSelector = nil
	trials := sweep.Sweep{
		Scenario: sweep.Scenario{Objects: []jobsim.Object{j}, Config: s.config()},
		Runs:     Trials,
		Worst:    Trials, // keep the record of every run
	}
	result, err := trials.Run(s.ctx)
	if err != nil {
		return nil, err
	}
	s.trials = &result.Points[0].Tally // a sweep that varies nothing has one point
	return s.trials, nil
}

// completedAfter returns the trial runs in which the Job completed, but took longer than limit.
func completedAfter(trials *sweep.Tally, limit time.Duration) []sweep.Ran {
	var late []sweep.Ran
	for _, run := range trials.Worst { // Worst holds every trial run
		if run.End == sweep.EndComplete && run.Took > limit {
			late = append(late, run)
		}
	}
	return late
}

// config returns the configuration of the trial runs.
func (s *subject) config() sim.Config {
	const year = 365 * 24 * time.Hour
	cfg := sim.Config{Workload: s.workload(), Controller: s.controller, MaxTime: year}
	cfg.KeepRemoved = -1 // keep no history of deleted objects
	cfg.Kubelet.CrashLoop = s.crashLoop
	return cfg
}

// workload returns the user's workload or, if there is none, a workload derived from the
// annotated run time and the containers' commands.
func (s *subject) workload() workload.Workload {
	if s.work != nil {
		return s.work
	}
	if s.runTime == 0 {
		return workload.FromCommand()
	}
	script := &workload.Script{Else: workload.FromCommand()}
	for _, c := range s.containers() {
		if s.hasRunTime(c) {
			rule := workload.ScriptRule{Container: c.Name, Run: workload.Outcome{After: s.runTime}}
			script.Rules = append(script.Rules, rule)
		}
	}
	return script
}

// hasRunTime reports whether the annotated run time applies to the container. It applies to each
// regular container, unless the container's command runs forever.
func (s *subject) hasRunTime(c container) bool {
	if s.runTime == 0 || c.isInit {
		return false
	}
	return !c.hasEndlessCommand()
}

// maxUnaskedPods limits the parallelism and completions of a Job that the linter simulates if the
// user gives no workload.
const maxUnaskedPods = 100

// canRunWithoutWorkload reports whether the Job can be simulated from its manifest alone. It must have
// from 1 to maxUnaskedPods pods, and every container must be known to succeed.
func (s *subject) canRunWithoutWorkload() bool {
	parallelism := field.ValueOr(s.job.Spec.Parallelism, 1)
	completions := field.ValueOr(s.job.Spec.Completions, 1)
	if parallelism == 0 || max(parallelism, completions) > maxUnaskedPods {
		return false
	}
	for _, c := range s.containers() {
		if !s.isKnownToSucceed(c) {
			return false
		}
	}
	return true
}

// isKnownToSucceed reports whether the container has an annotated run time or a command that exits
// with code 0, and has no probe or restartPolicy that could change its outcome.
func (s *subject) isKnownToSucceed(c container) bool {
	if c.HasProbes() || c.RestartPolicy != nil {
		return false
	}
	if s.hasRunTime(c) {
		return true
	}
	outcome, isUnderstood := workload.CommandOutcome(c.Container)
	succeeds := !outcome.Hang && outcome.ExitCode == 0
	return isUnderstood && succeeds
}

// trialJob returns a copy of the Job without its deadline, suspension, scheduling gates and node
// constraints.
func (s *subject) trialJob() *job.Job {
	j := *s.job
	j.Spec.ActiveDeadlineSeconds = nil
	j.Spec.Suspend = nil
	podSpec := &j.Spec.Template.Spec
	podSpec.SchedulingGates = nil
	// The trial cluster has none of the user's nodes.
	podSpec.NodeName = ""
	podSpec.NodeSelector = nil
	podSpec.Affinity = nil
	return &j
}
