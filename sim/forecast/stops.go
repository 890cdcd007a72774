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

// statusLag is how long a pod's status usually may show a container as running after it has exited.
// After killLag, a busy kubelet no longer explains that.
const statusLag, killLag = 4 * time.Second, 30 * time.Second

// findStops records the containers that the kubelet is stopping, or is about to stop.
func (j *exportedJob) findStops(now time.Time) {
	j.stops = map[string][]diagnosis.Stop{}
	j.stoppedBy = map[string]diagnosis.Stop{}
	for _, p := range j.seen.Pods {
		for _, stop := range p.Stops(now) {
			if j.mayPass(stop) {
				j.stillStarting = append(j.stillStarting, stop)
				continue
			}
			j.stops[p.Name] = append(j.stops[p.Name], stop)
			if stop.Kind != diagnosis.Terminating {
				j.stoppedBy[stop.Container] = stop
			}
		}
	}
}

// mayPass reports whether the forecast assumes that a failing probe passes before it stops its container.
func (j *exportedJob) mayPass(stop diagnosis.Stop) bool {
	if !stop.Expected { // the kubelet is already stopping the container
		return false
	}
	if j.described { // the user's workload says what the probe does
		return true
	}
	// A startup probe is expected to fail for a while, unless its command cannot succeed.
	isStartupProbe := stop.Detail == "startup"
	return isStartupProbe && !alwaysFails(j.containers[stop.Container].StartupProbe)
}

// alwaysFails reports whether jobsim can follow a probe's command, and that command fails or times out.
func alwaysFails(p *pod.Probe) bool {
	o, followed := probeOutcome(p)
	if !followed {
		return false
	}
	timesOut := o.Hang || o.After >= apitime.Seconds(int64(p.TimeoutSeconds))
	return o.ExitCode != 0 || timesOut
}

// probeOutcome returns the outcome of a probe's command, if jobsim can follow it.
func probeOutcome(p *pod.Probe) (o workload.Outcome, followed bool) {
	if p == nil || p.Exec == nil {
		return o, false
	}
	return workload.CommandOutcome(&pod.Container{Command: p.Exec.Command})
}

// stopOf returns the stop of a container in an exported pod, if there is one.
func (j *exportedJob) stopOf(podName, container string) (stop diagnosis.Stop, ok bool) {
	for _, stop := range j.stops[podName] {
		if stop.Container == container {
			return stop, true
		}
	}
	return stop, false
}

// shifted returns the same stop for a run that starts at another time.
func shifted(stop diagnosis.Stop, start time.Time) diagnosis.Stop {
	shift := start.Sub(stop.Started)
	stop.Started = start
	stop.At = stop.At.Add(shift)
	stop.Signal = stop.Signal.Add(shift)
	return stop
}

// A containerRun is a run that a simulation starts or resumes. Attempt.Start is the simulation's present.
type containerRun struct {
	workload.Attempt
	// outcome is how the run ends unless the kubelet stops it, and from is the source of that outcome.
	outcome workload.Outcome
	from    source
	started time.Time
	// isExported is set if this is the latest run in an exported pod.
	isExported bool
}

// applyStops returns the outcome of a run and its source, given the stops that the export shows.
func (j *exportedJob) applyStops(r containerRun) (workload.Outcome, source) {
	if stop, ok := j.stopOf(r.Pod, r.Container); ok && r.isExported {
		return r.stoppedBy(stop, j.responseTo(stop, r), fromStop)
	}
	if stop, ok := j.repeatedStop(r); ok {
		return r.stoppedBy(stop, j.responseTo(stop, r), stoppedAgain)
	}
	// A run with an unknown response exits on SIGTERM, so the opposite is to ignore the signal.
	// If the export shows stops, only their responses are reversed.
	isUnknown := !j.checkTerm(r)
	reversesAllRuns := j.oppositeTerm && len(j.stops) == 0
	if isUnknown && reversesAllRuns {
		r.outcome.Term = &workload.Termination{Ignore: true}
	}
	return r.outcome, r.from
}

// repeatedStop returns the stop that a new run gets because its container is failing a probe or hook
// in the export. ok is false if there is none, or if the workload or past runs say how the run ends.
func (j *exportedJob) repeatedStop(r containerRun) (stop diagnosis.Stop, ok bool) {
	stop, isFailing := j.stoppedBy[r.Container]
	isNew := r.started.Equal(r.Start)
	if !isFailing || !isNew {
		return diagnosis.Stop{}, false
	}
	if r.from == fromWorkload || j.hasOwnRuns(r.Container) {
		return diagnosis.Stop{}, false
	}
	return shifted(stop, r.started), true
}

// checkTerm reports whether the workload or the command says how the run responds to SIGTERM.
// If neither does, it sets j.unknownTerm.
func (j *exportedJob) checkTerm(r containerRun) (known bool) {
	if r.outcome.Term != nil {
		return true
	}
	if r.outcome.FollowTerm && j.commandOf(r.Attempt).followsTerm {
		return true
	}
	j.unknownTerm = true
	return false
}

// responseTo returns the run's response to the SIGTERM of a stop. If that is unknown, the run ignores
// the signal or, with j.oppositeTerm, exits at once.
func (j *exportedJob) responseTo(stop diagnosis.Stop, r containerRun) workload.Termination {
	now := r.Start
	signal := stop.Signal
	if signal.IsZero() { // a sidecar that waits for other containers
		signal = now
	}
	if known := j.checkTerm(r); !known {
		if j.oppositeTerm {
			return workload.Termination{ExitCode: exitTerminated, After: max(0, now.Sub(signal))}
		}
		return workload.Termination{Ignore: true}
	}
	if r.outcome.Term != nil {
		return *r.outcome.Term
	}
	isPID1 := !r.SharedPID
	ranFor := max(0, signal.Sub(r.started))
	response, followed := shell.Respond(r.Spec, isPID1, r.started, ranFor)
	return workload.Termination{Ignore: response.Ignore || !followed, After: response.After, ExitCode: response.ExitCode}
}

// stoppedBy returns the outcome of a run that the kubelet stops, with the given source. If the run
// ends by itself first, it keeps its own outcome and source.
func (r containerRun) stoppedBy(stop diagnosis.Stop, response workload.Termination, from source) (workload.Outcome, source) {
	now := r.Start
	end, code := endOfStop(stop, response, now)

	// The simulation may send SIGTERM again, but end already includes the response to the first signal.
	term := &response
	wasSignaled := !stop.Signal.IsZero() && !stop.Signal.After(now)
	if wasSignaled {
		term = &workload.Termination{Ignore: true}
	}
	if r.endsByItself(stop, end) {
		o := r.outcome
		o.Term = term
		return o, r.from
	}
	end = history.Later(end, now) // the run cannot end in the past
	return workload.Outcome{After: end.Sub(r.started), ExitCode: code, Term: term}, from
}

// endOfStop returns when a stop ends its container, and the exit code. The container is killed unless
// its response to SIGTERM ends it sooner.
func endOfStop(stop diagnosis.Stop, response workload.Termination, now time.Time) (end time.Time, exitCode int32) {
	if response.Ignore || stop.Signal.IsZero() {
		return stop.Kill(), exitKilled
	}
	exit := stop.Signal.Add(response.After)
	if exit.Before(stop.Kill()) && isPlausibleExit(exit, stop, now) {
		return exit, response.ExitCode
	}
	return stop.Kill(), exitKilled
}

// endsByItself reports whether the run reaches its own end before the stop ends it at stopEnd.
func (r containerRun) endsByItself(stop diagnosis.Stop, stopEnd time.Time) bool {
	if !hasKnownEnd(r.outcome) {
		return false
	}
	ownEnd := r.started.Add(r.outcome.After)
	if !ownEnd.Before(stopEnd) || !isPlausibleExit(ownEnd, stop, r.Start) {
		return false
	}
	// A typical run time is too vague to tell that a run ends within its grace period.
	isExact := r.from == fromWorkload || r.from == fromCommand
	return isExact || ownEnd.Before(stop.At)
}

// isPlausibleExit reports whether a stopping container that is reported as running now may end at
// the time exit. That time may be in the past only if the status can be out of date.
func isPlausibleExit(exit time.Time, stop diagnosis.Stop, now time.Time) bool {
	if now.After(stop.Kill()) { // no container runs after its kill, so the status is out of date
		return true
	}
	return now.Sub(exit) <= statusLag
}

// differsBySIGTERM simulates the Job with the opposite response to SIGTERM for each container whose
// response is unknown. It returns that forecast if the Job then has another outcome than in f, and otherwise nil.
func (s *simulator) differsBySIGTERM(j *exportedJob, f Job) *Job {
	if f.End.IsZero() || !j.mayDependOnSIGTERM() {
		return nil
	}
	// The simulation runs on a copy, so that j keeps what the first simulation recorded.
	other := *j
	other.oppositeTerm = true
	other.sources = maps.Clone(j.sources)
	other.overran = maps.Clone(j.overran)
	result, err := s.run(&other, 0, nil)
	if err != nil {
		return nil
	}
	if result.End.IsZero() || result.Status == f.Status {
		return nil
	}
	return &result
}

// mayDependOnSIGTERM reports whether a container's unknown response to SIGTERM can change the Job's outcome.
func (j *exportedJob) mayDependOnSIGTERM() bool {
	if !j.unknownTerm || j.isDecided() {
		return false
	}
	// Only containers that are being stopped, and sidecars, are sure to get the signal.
	hasSidecar := slices.ContainsFunc(j.Spec.Template.Spec.InitContainers, func(c pod.Container) bool { return c.IsSidecar() })
	return len(j.stops) > 0 || hasSidecar
}
