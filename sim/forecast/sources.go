package forecast

import (
	"errors"
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/shell"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/workload"
)

// This file chooses the source from which the forecast predicts each container's behavior.

// A source says how the forecast predicts a container's behavior, such as from the user's workload
// or from past runs. The constants are in order of precedence.
type source int

const (
	fromWorkload source = iota
	fromStop            // the kubelet is stopping the container
	stoppedAgain        // a probe or hook that is failing now also stops the later runs
	fromExport
	fromAnnotation
	fromCommand
	assumedToKeepRunning
	assumedToSucceed
	assumedToFail
)

// isAssumption reports whether the source stands for a guess, because nothing says how the container ends.
func (from source) isAssumption() bool { return from >= assumedToKeepRunning }

// withoutWorkload predicts the outcome of a container that the user's workload does not cover, in a
// pod with the given completion index. It uses the first source that applies.
func (j *exportedJob) withoutWorkload(container string, index int) (workload.Outcome, source) {
	if o, ok := j.usual[index][container]; ok {
		return o, fromExport
	}
	if o, ok := j.usual[wholeJob][container]; ok {
		return o, fromExport
	}
	if j.failsLikeGonePods(container) {
		return workload.Outcome{ExitCode: 1, After: j.failureTime()}, assumedToFail
	}
	if j.runTime > 0 && j.isRegular(container) {
		return workload.Outcome{After: j.runTime}, fromAnnotation
	}
	if o, ok := j.earlier[container]; ok {
		return o, fromExport
	}
	if o, ok := j.commandOutcome(container); ok {
		return o, fromCommand
	}
	spec := j.containers[container]
	guess := firstrun.Guess(spec.IsSidecar())
	mayBeRunning := j.started[container] || j.outlasted
	if guess.Hang || mayBeRunning {
		return workload.Outcome{Hang: true}, assumedToKeepRunning
	}
	return guess, assumedToSucceed
}

// isRegular reports whether the Job's template has the named container, and it is no init container or sidecar.
func (j *exportedJob) isRegular(container string) bool {
	return slices.ContainsFunc(j.Spec.Template.Spec.Containers, func(c pod.Container) bool { return c.Name == container })
}

// failsLikeGonePods reports whether the named container is assumed to fail, because the Job has had
// only failures and their pods are not in the input.
func (j *exportedJob) failsLikeGonePods(container string) bool {
	if !j.isRegular(container) || j.started[container] {
		return false
	}
	if !j.onlyFailed() {
		return false
	}
	// A command that explains the failures is a better source.
	spec := j.containers[container]
	o, followed := workload.CommandOutcome(&spec)
	commandSucceeds := o.ExitCode == 0 && !o.Hang
	return !followed || commandSucceeds
}

// commandOutcome returns the outcome of the named container's command. ok is false if the command predicts nothing.
func (j *exportedJob) commandOutcome(container string) (o workload.Outcome, ok bool) {
	spec := j.containers[container]
	o, followed := workload.CommandOutcome(&spec)
	if !followed {
		return o, false
	}
	if j.started[container] && o.ExitCode != 0 {
		// A guess at when the command fails says nothing about a container that is already running.
		isGuess := workload.CommandAssumption(&spec) != ""
		return o, !isGuess
	}
	return o, true
}

// describes reports whether the user's workload applies to any container of the Job.
func (o Options) describes(j *job.Job) bool {
	if o.Workload == nil {
		return false
	}
	if !o.AllowUnmatched {
		return true
	}
	for _, c := range containersOf(&j.Spec.Template.Spec) {
		attempt := workload.Attempt{Namespace: j.Namespace, Job: j.Name, Container: c.Name, Image: c.Image, Spec: &c}
		if _, err := workload.ExtentOf(o.Workload, attempt); !isUnmatched(err) {
			return true
		}
	}
	return false
}

// isUnmatched reports whether err says that no rule of the workload matches a container.
func isUnmatched(err error) bool {
	unmatched, ok := errors.AsType[*workload.UnmatchedError](err)
	return ok && unmatched.Unit == "rule"
}

// commandFacts holds what a container's spec says apart from how its command ends.
type commandFacts struct {
	health      *workload.Health // follows the commands of exec probes, or nil
	followsTerm bool             // whether the command's response to SIGTERM is known
}

// commandOf returns the facts about an attempt's container. It caches them, because parsing is slow.
func (j *exportedJob) commandOf(a workload.Attempt) commandFacts {
	facts, cached := j.commands[a.Container]
	if cached || a.Spec == nil { // without a spec, the container has no command and no exec probe
		return facts
	}
	isPID1 := !a.SharedPID
	facts.health = workload.FromCommand().Run(a).Health
	_, facts.followsTerm = shell.Respond(a.Spec, isPID1, a.Start, 0)
	j.commands[a.Container] = facts
	return facts
}

// recordSource records how a run of the named container was predicted.
func (j *exportedJob) recordSource(container string, from source) {
	if from == fromWorkload || from == fromStop {
		// These two sources do not replace a less certain source of another run, which the text must still mention.
		from = max(from, j.sources[container])
	}
	j.sources[container] = from
}

// checkOverrun records in j.overran a run that has already lasted longer than its outcome o says.
// It returns the outcome to simulate.
func (j *exportedJob) checkOverrun(a workload.Attempt, o workload.Outcome, from source, elapsed time.Duration) workload.Outcome {
	// An estimate that is not based on the container's own exits says nothing about a much longer run.
	if estimate := j.roughEstimate(a.Container, o.After, from); estimate != "" && muchLonger(elapsed, o.After) {
		j.overran[a.Pod] = estimate
		j.sources[a.Container] = assumedToKeepRunning
		o.After = 0
		o.Hang = true
		return o
	}
	tolerance := o.After/10 + 2*time.Second
	isLate := hasKnownEnd(o) && elapsed > o.After+tolerance
	if isLate && j.overran[a.Pod] == "" {
		j.overran[a.Pod] = whoseRunTime[from] + seconds(o.After) + ". The forecast assumes that this attempt ends now"
	}
	return o
}

// whoseRunTime holds the words that introduce the run time from each source.
var whoseRunTime = map[source]string{
	fromWorkload:   "the workload's ",
	fromExport:     "the usual ",
	fromAnnotation: "the annotated ",
	fromCommand:    "its command's ",
}

// roughEstimate returns a phrase such as "the annotated 10m" for a run time that comes from an
// annotation, from earlier Jobs or from evicted pods. For any other run time, it returns "".
func (j *exportedJob) roughEstimate(container string, runTime time.Duration, from source) string {
	hasExitedBefore := j.hasOwnRuns(container) && !j.evicted
	switch {
	case from == fromAnnotation:
		return "the annotated " + seconds(runTime)
	case from == fromExport && !hasExitedBefore:
		return "the " + seconds(runTime) + " of earlier runs"
	}
	return ""
}

// hasKnownEnd reports whether a run ends after o.After, and neither hangs nor has further steps.
func hasKnownEnd(o workload.Outcome) bool { return !o.Hang && o.Next == nil }

// endIsUnknown reports whether the forecast had to assume how a container of the Job ends.
func (j *exportedJob) endIsUnknown() bool {
	for _, c := range j.Spec.Template.Spec.Containers {
		if j.sources[c.Name].isAssumption() {
			return true
		}
	}
	return j.awaitedInit() != ""
}

// awaitedInit returns the init container that is assumed to keep running, or "" if there is none.
func (j *exportedJob) awaitedInit() string {
	for _, c := range j.Spec.Template.Spec.InitContainers {
		if !c.IsSidecar() && j.sources[c.Name] == assumedToKeepRunning {
			return c.Name
		}
	}
	return ""
}
