package forecast

import (
	"errors"
	"time"

	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/shell"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/workload"
)

// This file chooses the source from which the forecast predicts each container's behavior.

// A source says how the forecast predicts a container's behavior, such as from the user's workload
// or from past runs. The constants are in order of precedence.
type source int

const (
	fromWorkload     source = iota
	fromStop                // the kubelet is stopping the container
	fromRepeatedStop        // a probe or hook that is failing now also stops the later runs
	fromPastRuns
	fromAnnotation
	fromCommand
	assumedToKeepRunning
	assumedToSucceed
	assumedToFail
)

// isAssumption reports whether the prediction is a guess, because nothing in the input says how the
// container ends.
func (src source) isAssumption() bool {
	return src == assumedToKeepRunning || src == assumedToSucceed || src == assumedToFail
}

// inferOutcome predicts the outcome of a container from the input alone, and returns the source of the
// prediction. index is the pod's completion index. It tries these sources in order: the Job's own past
// runs, failed pods that only its status counts, the run-time annotation, earlier Jobs of its CronJob, the
// container's command, and a default.
func (j *inputJob) inferOutcome(container string, index int) (workload.Outcome, source) {
	if o, ok := j.usualOutcomes[index][container]; ok {
		return o, fromPastRuns
	}
	if o, ok := j.usualOutcomes[allIndexes][container]; ok {
		return o, fromPastRuns
	}
	if j.failsLikeMissingPods(container) {
		return workload.Outcome{ExitCode: 1, After: j.estimateFailedRunTime()}, assumedToFail
	}
	if j.annotatedRunTime > 0 && j.isRegularContainer(container) {
		spec := j.containers[container]
		o := firstrun.Annotated(&j.Spec.Template.Spec, &spec, j.annotatedRunTime)
		if o.Hang {
			return o, fromCommand
		}
		return o, fromAnnotation
	}
	if o, ok := j.earlierJobOutcomes[container]; ok {
		return o, fromPastRuns
	}
	if o, ok := j.commandOutcome(container); ok {
		return o, fromCommand
	}
	spec := j.containers[container]
	guess := firstrun.Guess(spec.IsSidecar())
	// A container that may be running for real must not be ended at a made-up time.
	mayBeRunning := j.containerHasStarted[container] || j.outlastsEarlierJob
	if guess.Hang || mayBeRunning { // the default for a sidecar is Hang, which means that it never exits
		return workload.Outcome{Hang: true}, assumedToKeepRunning
	}
	return guess, assumedToSucceed
}

// isRegularContainer reports whether the named container is in spec.containers of the Job's template, and
// so is neither an init container nor a sidecar.
func (j *inputJob) isRegularContainer(container string) bool {
	return firstrun.IsRegular(&j.Spec.Template.Spec, container)
}

// failsLikeMissingPods reports whether the forecast assumes that the named container fails, as earlier pods
// did that are not in the input. This applies only to a regular container that has not started in any pod
// of the input, and only if the Job has had no success.
func (j *inputJob) failsLikeMissingPods(container string) bool {
	if !j.isRegularContainer(container) || j.containerHasStarted[container] { // a run in the input is better evidence
		return false
	}
	if !j.hasMissingFailureAndNoSuccess() {
		return false
	}
	// If the command itself fails or hangs, inferOutcome predicts the run from the command instead.
	spec := j.containers[container]
	o, understood := workload.CommandOutcome(&spec)
	commandSucceeds := o.ExitCode == 0 && !o.Hang
	return !understood || commandSucceeds
}

// commandOutcome predicts the outcome of the named container by interpreting its command. ok is false if
// jobsim does not understand the command. It is also false if a failure is only a guess and the real
// container has already started.
func (j *inputJob) commandOutcome(container string) (o workload.Outcome, ok bool) {
	spec := j.containers[container]
	o, understood := workload.CommandOutcome(&spec)
	if !understood {
		return o, false
	}
	if j.containerHasStarted[container] && o.ExitCode != 0 {
		// The container has started in the real cluster, so trust a predicted failure only if it is certain.
		isGuess := workload.CommandAssumption(&spec) != ""
		return o, !isGuess
	}
	return o, true
}

// workloadCovers reports whether o.Workload, the user's script for the containers, applies to any container
// of the Job.
func (o Options) workloadCovers(j *job.Job) bool {
	if o.Workload == nil {
		return false
	}
	if !o.AllowUnmatched { // the workload must then cover every container
		return true
	}
	for _, c := range containersOf(&j.Spec.Template.Spec) {
		attempt := workload.Attempt{Namespace: j.Namespace, Job: j.Name, Container: c.Name, Image: c.Image, Spec: &c}
		_, err := workload.ExtentOf(o.Workload, attempt) // called only to learn whether a rule matches
		if !isUnmatched(err) {
			return true
		}
	}
	return false
}

// isUnmatched reports whether err says that Options.Workload, the user's script for the containers, has no
// rule for a container.
func isUnmatched(err error) bool {
	unmatched, ok := errors.AsType[*workload.UnmatchedError](err)
	return ok && unmatched.Unit == "rule" // with another Unit, such as "index", something other than a rule is missing
}

// commandFacts holds what a container's spec says apart from how its command ends.
type commandFacts struct {
	health            *workload.Health // follows the commands of exec probes, or nil
	knowsTermResponse bool             // whether the command's response to SIGTERM is known
}

// commandFactsOf interprets the commands in the spec of an attempt's container. It returns how the
// container answers probes, and whether its response to SIGTERM is known. The result is cached, because
// parsing commands is slow.
func (j *inputJob) commandFactsOf(a workload.Attempt) commandFacts {
	facts, cached := j.commandFactsCache[a.Container]
	if cached || a.Spec == nil { // without a spec, the container has no command and no exec probe
		return facts
	}
	isPID1 := !a.SharedPID // the kernel sends PID 1 only the signals that it handles
	facts.health = workload.FromCommand().Run(a).Health
	const elapsed = 0 // ask about a SIGTERM right at the start
	_, facts.knowsTermResponse = shell.Respond(a.Spec, isPID1, a.Start, elapsed)
	j.commandFactsCache[a.Container] = facts
	return facts
}

// recordSource records the source from which a run of the named container was predicted, so that the report
// can state its assumptions. The latest run normally overwrites the source of earlier runs.
func (j *inputJob) recordSource(container string, src source) {
	if src == fromWorkload || src == fromStop {
		// These two sources need no caveat, so they must not hide an earlier run's source that needs one.
		// The constants are ordered from most to least certain, so max picks the less certain source.
		src = max(src, j.outcomeSources[container])
	}
	j.outcomeSources[container] = src
}

// adjustForElapsedTime checks the predicted outcome o against elapsed, the time that the container has
// already run, and returns the outcome to simulate. src is the source of o. If the container has run longer
// than predicted, it records the exceeded estimate for the report.
func (j *inputJob) adjustForElapsedTime(a workload.Attempt, o workload.Outcome, src source, elapsed time.Duration) workload.Outcome {
	// If the run has far exceeded a rough estimate, drop the estimate and assume that the run goes on.
	if estimate := j.roughEstimate(a.Container, o.After, src); estimate != "" && isMuchLonger(elapsed, o.After) {
		j.exceededEstimates[a.Pod] = estimate
		j.outcomeSources[a.Container] = assumedToKeepRunning
		o.After = 0
		o.Hang = true
		return o
	}
	// Otherwise keep the outcome. The simulation ends an overdue run at once, and the report says so unless the
	// delay is small.
	tolerance := o.After/10 + 2*time.Second // o.After is the predicted run time
	isLate := hasFixedRunTime(o) && elapsed > o.After+tolerance
	if isLate && j.exceededEstimates[a.Pod] == "" {
		j.exceededEstimates[a.Pod] = runTimePrefix[src] + formatDuration(o.After) + ". The forecast assumes that this attempt ends now"
	}
	return o
}

// runTimePrefix holds the words that introduce the run time from each source.
var runTimePrefix = map[source]string{
	fromWorkload:   "the workload's ",
	fromPastRuns:   "the usual ",
	fromAnnotation: "the annotated ",
	fromCommand:    "its command's ",
}

// roughEstimate returns a phrase such as "the annotated 10m" if runTime is only a rough estimate, and ""
// otherwise. An estimate is rough if it comes from an annotation, from earlier Jobs or from evicted pods,
// rather than from the container's own exits in this Job.
func (j *inputJob) roughEstimate(container string, runTime time.Duration, src source) string {
	hasExitedBefore := j.hasOwnPastRuns(container) && !j.repeatsEvictions
	switch {
	case src == fromAnnotation:
		return "the annotated " + formatDuration(runTime)
	case src == fromPastRuns && !hasExitedBefore:
		return "the " + formatDuration(runTime) + " of earlier runs"
	}
	return ""
}

// hasFixedRunTime reports whether o.After is the whole run time. It is not if the container hangs, or if
// o.Next adds another phase to the run.
func hasFixedRunTime(o workload.Outcome) bool { return !o.Hang && o.Next == nil }

// endIsUnknown reports whether the forecast had to guess how a regular container of the Job ends, or
// assumes that an init container keeps running.
func (j *inputJob) endIsUnknown() bool {
	for _, c := range j.Spec.Template.Spec.Containers {
		if j.outcomeSources[c.Name].isAssumption() {
			return true
		}
	}
	return j.endlessInitContainer() != "" || j.stoppableContainer() != ""
}

// endlessInitContainer returns the name of the init container that the forecast assumes to keep running, or
// "" if there is none. Sidecars do not count.
func (j *inputJob) endlessInitContainer() string {
	for _, c := range j.Spec.Template.Spec.InitContainers {
		if !c.IsSidecar() && j.outcomeSources[c.Name] == assumedToKeepRunning {
			return c.Name
		}
	}
	return ""
}
