package forecast

import (
	"maps"
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/shell"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
	"github.com/jobsim/jobsim/sim/internal/history"
	"github.com/jobsim/jobsim/sim/workload"
)

// This file predicts the end of containers that the kubelet stops.

// These are the exit codes of a process that SIGKILL or SIGTERM has ended.
const exitKilled, exitTerminated = 128 + 9, 128 + 15

// maxStatusDelay is how long a pod's status usually may show a container as running after it has exited.
// After maxKillDelay, a busy kubelet no longer explains that.
const maxStatusDelay, maxKillDelay = 4 * time.Second, 30 * time.Second

// findStops records the Job's containers that the kubelet is stopping, or will stop if a probe keeps
// failing. If the forecast assumes that such a probe recovers, the stop is recorded in
// j.probesAssumedToPass instead.
func (j *exportedJob) findStops(now time.Time) {
	j.stopsByPod = map[string][]diagnosis.Stop{}
	j.probeOrHookStops = map[string]diagnosis.Stop{}
	for _, p := range j.snapshot.Pods {
		for _, stop := range p.Stops(now) {
			if j.assumesProbePasses(stop) {
				j.probesAssumedToPass = append(j.probesAssumedToPass, stop)
				continue
			}
			j.stopsByPod[p.Name] = append(j.stopsByPod[p.Name], stop)
			if isForProbeOrHook(stop) {
				j.probeOrHookStops[stop.Container] = stop
			}
		}
	}
}

// isForProbeOrHook reports whether the kubelet stops the container for a failed probe or hook. The only
// other reason for a stop is that the whole pod is terminating.
func isForProbeOrHook(stop diagnosis.Stop) bool { return stop.Kind != diagnosis.Terminating }

// assumesProbePasses reports whether the forecast assumes that a failing probe recovers in time. stop
// describes how the kubelet would stop the container if the probe kept failing.
func (j *exportedJob) assumesProbePasses(stop diagnosis.Stop) bool {
	isAlreadyStopping := !stop.Expected // Expected means that the probe has not reached its failureThreshold yet
	if isAlreadyStopping {
		return false
	}
	if j.hasUserWorkload { // the user's workload says what the probe does
		return true
	}
	// A startup probe is expected to fail for a while, unless its command cannot succeed.
	isStartupProbe := stop.Detail == "startup"
	return isStartupProbe && !alwaysFails(j.containers[stop.Container].StartupProbe)
}

// alwaysFails reports whether p is an exec probe whose command is known to fail or to time out.
func alwaysFails(p *pod.Probe) bool {
	o, understood := probeOutcome(p)
	if !understood {
		return false
	}
	timesOut := o.Hang || o.After >= apitime.Seconds(int64(p.TimeoutSeconds))
	return o.ExitCode != 0 || timesOut
}

// probeOutcome predicts the outcome of an exec probe from its command. understood is false if p is no exec
// probe, or if jobsim does not understand the command.
func probeOutcome(p *pod.Probe) (o workload.Outcome, understood bool) {
	if p == nil || p.Exec == nil {
		return o, false
	}
	return workload.CommandOutcome(&pod.Container{Command: p.Exec.Command})
}

// stopOf returns how the kubelet is stopping, or is about to stop, a container of the named exported pod.
// ok is false if the kubelet leaves the container alone.
func (j *exportedJob) stopOf(podName, container string) (stop diagnosis.Stop, ok bool) {
	for _, stop := range j.stopsByPod[podName] {
		if stop.Container == container {
			return stop, true
		}
	}
	return stop, false
}

// shiftStop returns a copy of stop for a container run that begins at start. All times move by the same
// amount.
func shiftStop(stop diagnosis.Stop, start time.Time) diagnosis.Stop {
	shift := start.Sub(stop.Started)
	stop.Started = start
	stop.At = stop.At.Add(shift)
	stop.Signal = stop.Signal.Add(shift)
	return stop
}

// A containerRun is a run that a simulation starts or resumes. Attempt.Start is the simulation's present.
type containerRun struct {
	workload.Attempt
	// outcome is how the run ends unless the kubelet stops it, and src is the source of that outcome.
	outcome   workload.Outcome
	src       source
	startedAt time.Time // before Attempt.Start if the run is resumed from the export
	// isExported is set if this is the latest run in an exported pod.
	isExported bool
}

// applyStops adjusts the predicted outcome of a container run if the kubelet stops the run. That happens if
// the export shows that the container is being stopped, or if a failing probe or hook is assumed to fail
// again. It returns the outcome and the source of the prediction.
func (j *exportedJob) applyStops(r containerRun) (workload.Outcome, source) {
	if stop, ok := j.stopOf(r.Pod, r.Container); ok && r.isExported {
		return r.outcomeWithStop(stop, j.responseTo(stop, r), fromStop)
	}
	if stop, ok := j.repeatedStop(r); ok {
		return r.outcomeWithStop(stop, j.responseTo(stop, r), fromRepeatedStop)
	}
	// No stop applies. If the run's response to SIGTERM is unknown, it exits at once by default, and
	// ignores the signal in the inverted simulation. If the export shows stops, though, that simulation
	// inverts only the responses of the stopped containers.
	isUnknown := !j.checkTermResponseKnown(r)
	invertsAllRuns := j.invertTermResponse && len(j.stopsByPod) == 0
	if isUnknown && invertsAllRuns {
		r.outcome.Term = &workload.Termination{Ignore: true}
	}
	return r.outcome, r.src
}

// repeatedStop predicts that a probe or hook that is failing in the export fails in a future run of its
// container too. It returns how the kubelet then stops the run r. ok is false if no such failure is
// predicted.
func (j *exportedJob) repeatedStop(r containerRun) (stop diagnosis.Stop, ok bool) {
	stop, isFailing := j.probeOrHookStops[r.Container]
	isNew := r.startedAt.Equal(r.Start) // a run that is resumed from the export has started earlier
	if !isFailing || !isNew {
		return diagnosis.Stop{}, false
	}
	if r.src == fromWorkload || j.hasOwnPastRuns(r.Container) { // these sources already say how the run ends
		return diagnosis.Stop{}, false
	}
	return shiftStop(stop, r.startedAt), true
}

// checkTermResponseKnown reports whether the user's workload or the container's command says how the run
// responds to SIGTERM. If the response is unknown, it also records that in j.
func (j *exportedJob) checkTermResponseKnown(r containerRun) (known bool) {
	if r.outcome.Term != nil {
		return true
	}
	if r.outcome.FollowTerm && j.commandFactsOf(r.Attempt).knowsTermResponse {
		return true
	}
	j.hasUnknownTermResponse = true
	return false
}

// responseTo returns how a container run responds to the SIGTERM with which the kubelet stops it. If the
// response is unknown, the run is assumed to ignore the signal. With j.invertTermResponse, it is assumed to
// exit now instead.
func (j *exportedJob) responseTo(stop diagnosis.Stop, r containerRun) workload.Termination {
	now := r.Start
	signal := stop.Signal
	if signal.IsZero() { // a sidecar gets SIGTERM only after the other containers have exited
		signal = now
	}
	if known := j.checkTermResponseKnown(r); !known {
		if j.invertTermResponse {
			// After counts from the signal, so this makes the run exit now.
			return workload.Termination{ExitCode: exitTerminated, After: max(0, now.Sub(signal))}
		}
		return workload.Termination{Ignore: true}
	}
	if r.outcome.Term != nil {
		return *r.outcome.Term
	}
	// The workload sets no response, so derive it from the container's command.
	isPID1 := !r.SharedPID
	ranFor := max(0, signal.Sub(r.startedAt))
	response, understood := shell.Respond(r.Spec, isPID1, r.startedAt, ranFor)
	return workload.Termination{Ignore: response.Ignore || !understood, After: response.After, ExitCode: response.ExitCode}
}

// outcomeWithStop returns the outcome of a container run that the kubelet stops, and the source of that
// prediction. response is how the container responds to SIGTERM. If the stop ends the run, the returned
// source is src. If the run exits by itself first, it keeps its own outcome and source.
func (r containerRun) outcomeWithStop(stop diagnosis.Stop, response workload.Termination, src source) (workload.Outcome, source) {
	now := r.Start
	end, code := endOfStop(stop, response, now)

	// If the real kubelet has already sent SIGTERM, end includes the response to it. The run must then
	// ignore a second SIGTERM from the simulated kubelet.
	term := &response
	wasSignaled := !stop.Signal.IsZero() && !stop.Signal.After(now)
	if wasSignaled {
		term = &workload.Termination{Ignore: true}
	}
	if r.endsByItself(stop, end) {
		o := r.outcome
		o.Term = term
		return o, r.src
	}
	end = history.Later(end, now) // the run cannot end in the past
	return workload.Outcome{After: end.Sub(r.startedAt), ExitCode: code, Term: term}, src
}

// endOfStop returns when a container that the kubelet is stopping exits, and with which exit code. response
// is how the container responds to SIGTERM. If the container has not exited when its grace period ends, it
// is killed.
func endOfStop(stop diagnosis.Stop, response workload.Termination, now time.Time) (end time.Time, exitCode int32) {
	if response.Ignore || stop.Signal.IsZero() { // Signal is zero for a sidecar that still waits for other containers
		return stop.Kill(), exitKilled
	}
	exit := stop.Signal.Add(response.After)
	if exit.Before(stop.Kill()) && isPlausibleExit(exit, stop, now) {
		return exit, response.ExitCode
	}
	return stop.Kill(), exitKilled
}

// endsByItself reports whether the run exits on its own before the kubelet's stop would end it. stopEnd is
// when the stop would end the run.
func (r containerRun) endsByItself(stop diagnosis.Stop, stopEnd time.Time) bool {
	if !hasKnownEnd(r.outcome) {
		return false
	}
	ownEnd := r.startedAt.Add(r.outcome.After)
	if !ownEnd.Before(stopEnd) || !isPlausibleExit(ownEnd, stop, r.Start) {
		return false
	}
	// Once the stop has begun, only an exact run time is trusted. An estimate is too vague for the short grace period.
	isExact := r.src == fromWorkload || r.src == fromCommand
	return isExact || ownEnd.Before(stop.At)
}

// isPlausibleExit reports whether a predicted exit time fits the export, which shows the stopping container
// as still running at the time now. An exit in the past fits only if the pod's status may be out of date.
func isPlausibleExit(exit time.Time, stop diagnosis.Stop, now time.Time) bool {
	if now.After(stop.Kill()) { // the container must have been killed by now, so its status is out of date
		return true
	}
	return now.Sub(exit) <= maxStatusDelay // the exit is still to come, or too recent to be in the status
}

// forecastWithInvertedTerm checks whether the Job's outcome depends on an unknown response to SIGTERM. It
// simulates the Job again, with the opposite of the response that forecast assumes. It returns the new
// forecast if the Job ends with another status, and nil otherwise.
func (s *simulator) forecastWithInvertedTerm(j *exportedJob, forecast Job) *Job {
	if forecast.End.IsZero() || !j.mayDependOnSIGTERM() {
		return nil
	}
	// The simulation runs on a copy, so that j keeps what the first simulation recorded.
	other := *j
	other.invertTermResponse = true
	other.sources = maps.Clone(j.sources)
	other.exceededEstimates = maps.Clone(j.exceededEstimates)
	result, err := s.simulateJob(&other, 0, nil)
	if err != nil {
		return nil
	}
	if result.End.IsZero() || result.Status == forecast.Status {
		return nil
	}
	return &result
}

// mayDependOnSIGTERM reports whether a container's unknown response to SIGTERM can change the Job's outcome.
func (j *exportedJob) mayDependOnSIGTERM() bool {
	if !j.hasUnknownTermResponse || j.isDecided() {
		return false
	}
	// Only containers that are being stopped, and sidecars, are sure to get the signal.
	hasSidecar := slices.ContainsFunc(j.Spec.Template.Spec.InitContainers, func(c pod.Container) bool { return c.IsSidecar() })
	return len(j.stopsByPod) > 0 || hasSidecar
}
