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

// inferOutcome predicts the outcome of a container without the user's workload, and returns the source of
// the prediction. index is the pod's completion index. In order of preference, it uses the Job's own past
// runs, its missing failed pods, the run-time annotation, earlier Jobs, the container's command and a
// default.
func (j *exportedJob) inferOutcome(container string, index int) (workload.Outcome, source) {
	if o, ok := j.usualOutcomes[index][container]; ok {
		return o, fromPastRuns
	}
	if o, ok := j.usualOutcomes[wholeJob][container]; ok {
		return o, fromPastRuns
	}
	if j.failsLikeMissingPods(container) {
		return workload.Outcome{ExitCode: 1, After: j.estimateFailedRunTime()}, assumedToFail
	}
	if j.annotatedRunTime > 0 && j.isRegularContainer(container) {
		return workload.Outcome{After: j.annotatedRunTime}, fromAnnotation
	}
	if o, ok := j.earlierJobOutcomes[container]; ok {
		return o, fromPastRuns
	}
	if o, ok := j.commandOutcome(container); ok {
		return o, fromCommand
	}
	spec := j.containers[container]
	guess := firstrun.Guess(spec.IsSidecar())
	mayBeRunning := j.containerHasStarted[container] || j.outlastsEarlierJob
	if guess.Hang || mayBeRunning { // the guess for a sidecar is that it never exits
		return workload.Outcome{Hang: true}, assumedToKeepRunning
	}
	return guess, assumedToSucceed
}

// isRegularContainer reports whether the named container is in spec.containers of the Job's template, and
// so is neither an init container nor a sidecar.
func (j *exportedJob) isRegularContainer(container string) bool {
	return slices.ContainsFunc(j.Spec.Template.Spec.Containers, func(c pod.Container) bool { return c.Name == container })
}

// failsLikeMissingPods reports whether the named container is assumed to fail because the Job's earlier
// pods failed. It applies if no pod has succeeded and the failed pods are not in the input.
func (j *exportedJob) failsLikeMissingPods(container string) bool {
	if !j.isRegularContainer(container) || j.containerHasStarted[container] { // an exported pod is better evidence than missing pods
		return false
	}
	if !j.hasOnlyFailedByItself() {
		return false
	}
	// If the command itself fails or hangs, inferOutcome predicts the run from the command instead.
	spec := j.containers[container]
	o, understood := workload.CommandOutcome(&spec)
	commandSucceeds := o.ExitCode == 0 && !o.Hang
	return !understood || commandSucceeds
}

// commandOutcome predicts the outcome of the named container from its command. ok is false if jobsim does
// not understand the command, or if the prediction is unreliable.
func (j *exportedJob) commandOutcome(container string) (o workload.Outcome, ok bool) {
	spec := j.containers[container]
	o, understood := workload.CommandOutcome(&spec)
	if !understood {
		return o, false
	}
	if j.containerHasStarted[container] && o.ExitCode != 0 {
		// If the failure rests on an assumption about the command, do not apply it to a container that has
		// already started in the real cluster.
		isGuess := workload.CommandAssumption(&spec) != ""
		return o, !isGuess
	}
	return o, true
}

// workloadCovers reports whether the user's workload applies to any container of the Job.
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

// isUnmatched reports whether err says that no rule of the workload matches a container.
func isUnmatched(err error) bool {
	unmatched, ok := errors.AsType[*workload.UnmatchedError](err)
	return ok && unmatched.Unit == "rule" // other units, such as "index", are for a missing entry within a workload
}

// commandFacts holds what a container's spec says apart from how its command ends.
type commandFacts struct {
	health            *workload.Health // follows the commands of exec probes, or nil
	knowsTermResponse bool             // whether the command's response to SIGTERM is known
}

// commandFactsOf returns how an attempt's container responds to probes, and whether its response to SIGTERM
// is known. Both follow from the commands in its spec. The result is cached, because parsing commands is
// slow.
func (j *exportedJob) commandFactsOf(a workload.Attempt) commandFacts {
	facts, cached := j.commandFactsCache[a.Container]
	if cached || a.Spec == nil { // without a spec, the container has no command and no exec probe
		return facts
	}
	isPID1 := !a.SharedPID // the kernel sends PID 1 only the signals that it handles
	facts.health = workload.FromCommand().Run(a).Health
	_, facts.knowsTermResponse = shell.Respond(a.Spec, isPID1, a.Start, 0)
	j.commandFactsCache[a.Container] = facts
	return facts
}

// recordSource records what the prediction for the named container is based on, so that the text can say
// so.
func (j *exportedJob) recordSource(container string, src source) {
	if src == fromWorkload || src == fromStop {
		// Keep the source of an earlier run if it is less certain, because the text must still mention it.
		// A greater source is less certain.
		src = max(src, j.sources[container])
	}
	j.sources[container] = src
}

// handleOverrun handles a container that has already run longer than its predicted outcome o allows.
// elapsed is how long the container has run, and src is the source of o. It records the exceeded run time
// for the text, and returns the outcome to simulate.
func (j *exportedJob) handleOverrun(a workload.Attempt, o workload.Outcome, src source, elapsed time.Duration) workload.Outcome {
	// If the run has far exceeded a rough estimate, drop the estimate and assume that the run goes on.
	if estimate := j.roughEstimate(a.Container, o.After, src); estimate != "" && isMuchLonger(elapsed, o.After) {
		j.exceededEstimates[a.Pod] = estimate
		j.sources[a.Container] = assumedToKeepRunning
		o.After = 0
		o.Hang = true
		return o
	}
	// Otherwise keep the outcome. The simulation ends an overdue run at once, and the text says so unless the
	// delay is small.
	tolerance := o.After/10 + 2*time.Second
	isLate := hasKnownEnd(o) && elapsed > o.After+tolerance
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

// roughEstimate returns a phrase such as "the annotated 10m" for a run time that comes from an
// annotation, from earlier Jobs or from evicted pods. For any other run time, it returns "".
func (j *exportedJob) roughEstimate(container string, runTime time.Duration, src source) string {
	hasExitedBefore := j.hasOwnPastRuns(container) && !j.repeatsEvictions
	switch {
	case src == fromAnnotation:
		return "the annotated " + formatDuration(runTime)
	case src == fromPastRuns && !hasExitedBefore:
		return "the " + formatDuration(runTime) + " of earlier runs"
	}
	return ""
}

// hasKnownEnd reports whether a run ends after o.After, and neither hangs nor has further steps.
func hasKnownEnd(o workload.Outcome) bool { return !o.Hang && o.Next == nil }

// endIsUnknown reports whether the forecast had to guess how a regular container of the Job ends, or
// assumes that an init container keeps running.
func (j *exportedJob) endIsUnknown() bool {
	for _, c := range j.Spec.Template.Spec.Containers {
		if j.sources[c.Name].isAssumption() {
			return true
		}
	}
	return j.endlessInitContainer() != ""
}

// endlessInitContainer returns the name of the init container that the forecast assumes to keep running, or
// "" if there is none. Sidecars do not count.
func (j *exportedJob) endlessInitContainer() string {
	for _, c := range j.Spec.Template.Spec.InitContainers {
		if !c.IsSidecar() && j.sources[c.Name] == assumedToKeepRunning {
			return c.Name
		}
	}
	return ""
}
