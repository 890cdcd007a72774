package forecast

import (
	"fmt"
	"slices"

	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
	"github.com/jobsim/jobsim/sim/workload"
)

// This file describes what a Job's forecast assumes.

// describeSources says for each container how its behavior was predicted. It returns nothing if the
// premise of the forecast sentence can say that for all containers at once.
func (j *exportedJob) describeSources() (l lines) {
	used := map[source]bool{}
	workloadDescribesOthers := false
	for _, c := range containersOf(&j.Spec.Template.Spec) {
		from, hasRun := j.sources[c.Name]
		switch {
		case !hasRun, from == fromStop: // no assumption was needed
		case from == assumedToKeepRunning && c.IsSidecar(): // every sidecar does that
		case from == fromWorkload:
			workloadDescribesOthers = true
		default:
			used[from] = true
			l = append(l, j.describeSource(c, from)...)
		}
	}
	allRepeatPastRuns := len(used) == 1 && used[fromExport]
	allKeepRunning := len(used) == 1 && used[assumedToKeepRunning]
	premiseSaysIt := allRepeatPastRuns || allKeepRunning
	if premiseSaysIt && !j.described {
		return nil
	}
	if workloadDescribesOthers && len(l) > 0 {
		l.add("The workload describes the other containers.")
	}
	return l
}

// describeSource says what the forecast assumes about one container, whose behavior comes from the given source.
func (j *exportedJob) describeSource(c pod.Container, from source) (l lines) {
	o, _ := j.withoutWorkload(c.Name, wholeJob)
	switch from {
	case stoppedAgain:
		l.add("Container %s is assumed to fail its %s in every attempt; use --do to say how it ends.", c.Name, checkOf(j.stoppedBy[c.Name].Cause))
	case assumedToFail:
		l.add("No attempt has succeeded, and the failed pods are not in the input. Container %s is assumed to fail again, after %s; use --do to say how it ends.",
			c.Name, seconds(o.After))
	case fromExport:
		l.add("Container %s goes on as in the export (usually %s).", c.Name, o)
	case assumedToKeepRunning:
		l.add("Container %s is assumed to keep running, because the input does not show how long it takes; use --do to say how it ends.", c.Name)
	case fromAnnotation:
		l.add("Container %s is assumed to succeed after %s, as the annotation %s says.", c.Name, seconds(o.After), firstrun.RunTimeAnnotation)
		l = append(l, j.describeLimits(c, o)...)
	case fromCommand:
		behavior := o.String()
		if assumption := workload.CommandAssumption(&c); assumption != "" {
			behavior += ", " + assumption
		}
		l.add("Container %s follows its command (%s).", c.Name, behavior)
		l = append(l, j.describeLimits(c, o)...)
	case assumedToSucceed:
		l.add("Container %s is assumed to succeed after %s; use --do to say how it ends.", c.Name, o.After)
		l = append(l, j.describeLimits(c, o)...)
	}
	return l
}

// premise returns the opening of the forecast sentence, such as "If nothing changes,". sources are
// the lines before that sentence that describe the containers.
func (j *exportedJob) premise(f *Job, sources lines) string {
	switch {
	case f.Odds != nil:
		return "In one of the simulations,"
	case j.staysBlocked():
		return "If nothing changes,"
	case len(sources) > 0 || j.followsStopsAlone():
		return "On that basis," + j.ifFixedClause(f)
	case j.described:
		return "With this workload," + j.ifFixedClause(f)
	}
	return j.premiseFromPastRuns() + j.ifFixedClause(f)
}

// followsStopsAlone reports whether the forecast needs to know nothing about the containers except
// that they are being stopped, or are on a lost node.
func (j *exportedJob) followsStopsAlone() bool {
	if j.described {
		return false
	}
	for _, from := range j.sources {
		if from != fromStop {
			return false
		}
	}
	return len(j.stops) > 0 || j.hasLostPods()
}

// ifFixedClause returns a clause such as " and if that is fixed now,", or "" unless the forecast
// assumes that whatever holds the Job up is fixed.
func (j *exportedJob) ifFixedClause(f *Job) string {
	switch {
	case !f.IfFixed:
		return ""
	case j.obstacle.Kind == diagnosis.Gated:
		return " and if the gate is removed now,"
	case j.isBlocked():
		return " and if that is fixed now,"
	}
	return " and if the wait ends now,"
}

// premiseFromPastRuns returns the opening of the forecast sentence if the user gave no workload.
// It states what the forecast assumes about future attempts.
func (j *exportedJob) premiseFromPastRuns() string {
	usual, known := j.usualAttempt()
	if !known {
		return "The input does not show how long its containers take; use --do to say how they end. If the containers keep running,"
	}
	if j.mixed && j.seen.Job.Indexed() {
		return "If each index goes on as it has, and new indexes do as most have,"
	}
	verb := "succeeds"
	if j.evicted {
		verb = "is evicted"
	} else if usual.ExitCode != 0 {
		verb = fmt.Sprintf("fails with exit code %d%s", usual.ExitCode, aside(usual.Reason))
	}
	evidence := "they have so far"
	if j.mixed {
		evidence = "only some have so far"
	} else if len(j.usual[wholeJob]) == 0 {
		evidence = "in the earlier Jobs of its CronJob"
	}
	return fmt.Sprintf("If every attempt %s after about %s, as %s,", verb, seconds(usual.After), evidence)
}

// usualAttempt returns how an attempt usually ends. That is the outcome of the first container that
// usually fails, or else of the slowest regular container. known is false if past runs show neither.
func (j *exportedJob) usualAttempt() (usual workload.Outcome, known bool) {
	for _, c := range containersOf(&j.Spec.Template.Spec) {
		o, from := j.withoutWorkload(c.Name, wholeJob)
		hasOutlastedPastRuns := j.sources[c.Name] == assumedToKeepRunning
		if from != fromExport || hasOutlastedPastRuns {
			continue
		}
		if o.ExitCode != 0 {
			return o, true
		}
		if j.isRegular(c.Name) && o.After >= usual.After {
			usual = o
			known = true
		}
	}
	return usual, known
}

// notes returns caveats about the forecast, such as pods that are missing from the input.
func (s *simulator) notes(j *exportedJob) lines {
	l := j.notesOnPods()
	canExportMore := s.Live == nil && j.mayLackPods()
	if len(l) > 0 && canExportMore {
		l.add("Note: To export the pods too, use %s.", command)
	}
	deadlineIsRunning := j.Spec.ActiveDeadlineSeconds != nil && j.Status.StartTime != nil
	stoppedEarly := !j.cutAt.IsZero()
	if deadlineIsRunning && stoppedEarly {
		l.add("Note: Its activeDeadlineSeconds of %d still applies.", *j.Spec.ActiveDeadlineSeconds)
	}
	if j.ManagedByExternalController() {
		l.add("Note: The Job is managed by %s, which jobsim does not simulate.", *j.Spec.ManagedBy)
	}
	if j.DeletionTimestamp != nil {
		l.add("Note: The Job is being deleted. The forecast shows what would happen otherwise.")
	}
	if cronJob := j.cronJobName(); cronJob != "" && !slices.ContainsFunc(s.cronJobs, j.belongsTo) {
		l.add("Note: CronJob %s is not in the input, so the forecast ignores its next run.", cronJob)
	}
	return l
}

// notesOnPods returns the caveats about pods that are missing from the input, or were replaced too soon.
func (j *exportedJob) notesOnPods() (l lines) {
	if j.seen.SkippedBackOff() {
		l.add("Note: Retries so far had no back-off, so the times may be wrong. The cluster may run an older release, or its controller was restarted.")
	}
	if n := j.missing[wholeJob]; n > 0 && !j.isDecided() {
		l.add("Note: The status counts %s that the input does not have, so the current back-off may be wrong.", legible.Count(n, "finished pod"))
	}
	if n := j.seen.Missing.Active; n > 0 {
		l.add("Note: The status counts %s that the input does not have, so the forecast starts new pods instead.", legible.Count(n, "active pod"))
	}
	if n := j.missingTerminating(); n > 0 {
		l.add("Note: The status counts %s that the input does not have. A Job does not finish while it has one.", legible.Count(n, "terminating pod"))
	}
	return l
}
