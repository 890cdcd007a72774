package forecast

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

const (
	// maxListed is how many pods or finished Jobs the text lists.
	maxListed = 4
	// overdue is longer than any default back-off.
	overdue = 11 * time.Minute
)

// String returns the forecast as text, with a paragraph for each Job and CronJob.
func (f *Forecast) String() string {
	if f == nil {
		return ""
	}
	var paragraphs, finished []string
	for _, j := range f.Jobs {
		if j.Finished {
			finished = slices.Concat(j.Explanation, finished)
		} else {
			paragraphs = append(paragraphs, strings.Join(j.Explanation, "\n"))
		}
	}
	for _, c := range f.CronJobs {
		paragraphs = append(paragraphs, strings.Join(c.Explanation, "\n"))
	}
	last := "The forecast is as of " + f.Now.Format(time.RFC3339) + "."
	if len(paragraphs) == 0 {
		last = "There is nothing left to forecast."
	} else if f.NowInferred {
		last += " That is the latest time in the input; for the current time, use --now now."
	}
	return strings.Join(append(paragraphs, strings.Join(append(legible.Items(finished, maxListed), last), "\n")), "\n\n")
}

// lines collects an explanation.
type lines []string

func (l *lines) add(format string, args ...any) {
	*l = append(*l, legible.Line(fmt.Sprintf(format, args...)))
}

// clock formats a time, with its date unless it is today.
func (s *simulator) clock(t time.Time) string {
	return strings.TrimPrefix(t.In(s.now.Location()).Format(time.DateTime), s.now.Format(time.DateOnly+" "))
}

// at formats a future time with its distance from the present.
func (s *simulator) at(t time.Time) string {
	if t.Sub(s.now) < time.Second {
		return "now"
	}
	return fmt.Sprintf("at %s (in %s)", s.clock(t), seconds(t.Sub(s.now)))
}

func seconds(d time.Duration) string { return legible.Duration(d.Truncate(time.Second)) }

// name returns an object's name, with its namespace unless that is the default one.
func name(namespace, name string) string {
	return strings.TrimPrefix(namespace+"/"+name, sim.DefaultNamespace+"/")
}

// describe explains a Job's present and future.
func (s *simulator) describe(f *Job, j *exportedJob) (l lines) {
	if f.Finished {
		l.add("Job %s has already finished: %s at %s.", name(j.Namespace, j.Name), strings.TrimSuffix(fmt.Sprintf("%s (%s)", f.Status, f.Reason), " ()"), f.End.In(s.now.Location()).Format(time.RFC3339))
		return l
	}
	l.add("Job %s %s.", name(j.Namespace, j.Name), j.progress(s.now))
	var pods lines
	certain, anyBlocked := true, false // the next attempt is certain if no container can end before it
	for _, p := range j.pods {
		if !p.IsTerminal() {
			text, waiting, blocked := s.stateOf(p, j)
			certain, anyBlocked = certain && waiting, anyBlocked || blocked
			pods.add("Pod %s %s.", p.Name, strings.TrimRight(text, ":. "))
		}
	}
	l = append(l, legible.Items(pods, maxListed)...)
	if f.Status == job.Suspended {
		l.add("The Job is suspended. It creates no pods until spec.suspend is set to false.")
		return l
	}

	hasNext := !f.Next.IsZero() && (len(j.pods) > 0 || j.absent+j.missing[-1] == 0)
	if hasNext && certain {
		l.add("The next attempt is due %s%s.", s.at(f.Next), j.sinceFailure(f.Next))
	}
	sources := j.describeSources()
	l = append(l, sources...)
	var premise string
	switch o := f.Odds; {
	case o != nil:
		l.add("With this workload, the Job completes with a probability of %.1f%% (95%% interval: %.1f%% to %.1f%%).", 100*o.P, 100*o.Low, 100*o.High)
		premise = "In one of the simulations,"
	case j.Status.IsTrue(job.FailureTarget) || j.Status.IsTrue(job.SuccessCriteriaMet) || f.Next.IsZero() && !f.End.IsZero() && len(pods) == 0:
		premise = "The outcome is already decided:"
	case j.described && anyBlocked:
		premise = "With this workload, and if the Pending pods start now,"
	case len(sources) > 0 && !anyBlocked:
		premise = "On that basis,"
	case j.described:
		premise = "With this workload,"
	case anyBlocked:
		premise = "If nothing changes,"
	default:
		premise = j.assumption()
	}
	l.add("%s the Job %s.", premise, s.ending(f, j))
	if hasNext && !certain {
		l.add("In that case, the next attempt is due %s.", s.at(f.Next))
	}
	return append(l, s.notes(j)...)
}

// progress says how much of its limits the Job has used.
func (j *exportedJob) progress(now time.Time) string {
	found := job.Controller{}.Plan(job.Observation{Now: now, Job: j.Job, Pods: j.pods}).Findings
	used, unit := int64(max(found.Failed, j.Status.Failed)), "failed pod"
	limit, scope, done := int64(*j.Spec.BackoffLimit)+1, "", ""
	if n := j.Spec.BackoffLimitPerIndex; n != nil {
		limit, scope = int64(*n)+1, " on an index"
	} else if j.Spec.Template.Spec.RestartPolicy == pod.RestartOnFailure {
		used, unit, limit = 0, "restart", max(1, limit-1)
		for _, p := range j.pods {
			if p.IsActive() {
				used += p.Status.Restarts()
			}
		}
	}
	if n := field.ValueOr(j.Spec.Completions, 1); n > 1 {
		done = fmt.Sprintf("%d of %d completions and ", found.Succeeded, n)
	}
	return fmt.Sprintf("has had %s%s. It gives up%s at %s", done, legible.Count(used, unit), scope, legible.Count(limit, unit))
}

// sinceFailure says how long after the last failure an attempt comes. It returns "" if there is no
// failure, or if the last failure may belong to another series of attempts.
func (j *exportedJob) sinceFailure(attempt time.Time) string {
	if len(j.pods) == 0 || *j.Spec.Parallelism > 1 {
		return ""
	}
	for c := range j.pods[len(j.pods)-1].Status.AllContainers() {
		if t := lastExit(c); t != nil && t.ExitCode != 0 {
			wait, remark := attempt.Sub(t.FinishedAt), ""
			if wait > overdue {
				remark = ". That is overdue: the export is old, or something such as a quota blocks the attempt"
			}
			return ", " + seconds(wait) + " after the last failure" + remark
		}
	}
	return ""
}

func lastExit(c *pod.ContainerStatus) *pod.ContainerStateTerminated {
	return cmp.Or(c.State.Terminated, c.LastTerminationState.Terminated)
}

// stateOf says what a pod that has not terminated is doing. A waiting pod waits for a restart or
// for its own deletion. A blocked pod lacks a node, an image or its configuration.
func (s *simulator) stateOf(p *pod.Pod, j *exportedJob) (text string, waiting, blocked bool) {
	if p.DeletionTimestamp != nil {
		return "is being deleted", true, false
	}
	if why := unschedulable(p); why != "" {
		return "is Pending without a node: " + why, false, true
	}
	for c := range p.Status.AllContainers() {
		switch w, r, last := c.State.Waiting, c.State.Running, lastExit(c); {
		case isBlocked(w):
			return fmt.Sprintf("cannot start container %s (%s): %s", c.Name, w.Reason, w.Message), false, true
		case r != nil && !p.Spec.HasSidecar(c.Name):
			text = "has been running since " + s.clock(r.StartedAt)
			o, _ := j.withoutWorkload(c.Name, job.CompletionIndex(p))
			usual := map[source]string{fromExport: "the usual", fromCommand: "its command's"}[j.sources[c.Name]]
			if usual != "" && !o.Hang && s.now.Sub(r.StartedAt) > o.After+o.After/10+2*time.Second {
				text += fmt.Sprintf(", longer than %s %s. The forecast ends this attempt now", usual, seconds(o.After))
			}
			return text, false, false
		case r == nil && last != nil && last.ExitCode != 0 && p.Spec.RestartPolicy != pod.RestartNever:
			waiting, text = true, "is waiting to restart container "+c.Name
		}
	}
	return cmp.Or(text, "is starting"), waiting, false
}

// describeSources says where the runs of each container come from. It returns nothing if the
// premise of the forecast says so: if all come from the workload, from the export, or keep running.
func (j *exportedJob) describeSources() (l lines) {
	used := map[source]bool{fromWorkload: j.described}
	for _, c := range containersOf(&j.Spec.Template.Spec) {
		o, _ := j.withoutWorkload(c.Name, -1)
		from := j.sources[c.Name]
		switch {
		case from == fromWorkload || from == assumedToKeepRunning && c.IsSidecar():
			continue
		case from == fromExport:
			l.add("Container %s goes on as in the export (usually %s).", c.Name, o)
		case from == fromCommand:
			l.add("Container %s follows its command (%s).", c.Name, o)
		case from == assumedToKeepRunning:
			l.add("Container %s is assumed to keep running, because none of its runs has ended by itself; use --do to say how it ends.", c.Name)
		default:
			l.add("Container %s is assumed to succeed after %s; use --do to say how it ends.", c.Name, o.After)
		}
		used[from] = true
	}
	if !used[fromWorkload] && !used[fromCommand] && !used[assumedToSucceed] && !(used[fromExport] && used[assumedToKeepRunning]) {
		return nil
	}
	if j.described && len(l) > 0 {
		l.add("The workload describes the other containers.")
	}
	return l
}

// assumption says how the attempts go on without a workload. It describes the first container that
// usually fails, or else the slowest.
func (j *exportedJob) assumption() string {
	spec := &j.Spec.Template.Spec
	usual := workload.Outcome{Hang: true}
	for i, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		o, from := j.withoutWorkload(c.Name, -1)
		if from == fromExport && usual.ExitCode == 0 && (o.ExitCode != 0 || i >= len(spec.InitContainers) && o.After >= usual.After) {
			usual = o
		}
	}
	verb, share := "succeeds", "they have"
	if usual.ExitCode != 0 {
		verb = strings.TrimSuffix(fmt.Sprintf("fails with exit code %d (%s)", usual.ExitCode, usual.Reason), " ()")
	}
	switch {
	case usual.Hang:
		return "No attempt in the input has ended by itself; use --do to say how they end. If the containers keep running,"
	case j.mixed && field.ValueOr(j.Spec.CompletionMode, "") == job.Indexed:
		return "If each index goes on as it has, and new indexes do as most have,"
	case j.mixed:
		share = "only some have"
	}
	return fmt.Sprintf("If every attempt %s after about %s, as %s so far,", verb, seconds(usual.After), share)
}

// ending says how and when the Job ends.
func (s *simulator) ending(f *Job, j *exportedJob) string {
	when := s.at(f.End)
	if n := f.NewPods + f.NewRestarts; n > 0 {
		when += ", after " + legible.Count(n, "more attempt")
	}
	switch {
	case f.Status == job.Complete:
		return "completes " + when
	case f.Status == job.Failed:
		return strings.TrimSuffix(fmt.Sprintf("fails %s: %s (%s)", when, f.Reason, f.FailedIndexes), " ()")
	case f.Status == sim.JobDeleted:
		return "is replaced by the next Job of its CronJob " + when
	case !j.cutAt.IsZero():
		return "is still running " + s.at(j.cutAt) + ", where the simulation stops"
	}
	return "never ends"
}

// notes says what the export does not show.
func (s *simulator) notes(j *exportedJob) (l lines) {
	if n := j.missing[-1]; n > 0 {
		l.add("Note: The status counts %s that the input does not have, so the current back-off may be wrong.", legible.Count(n, "finished pod"))
	}
	if j.absent > 0 {
		l.add("Note: The status counts %s that the input does not have, so the forecast starts new pods instead.", legible.Count(j.absent, "active pod"))
	}
	if len(l) > 0 && len(j.pods) == 0 {
		l.add("Note: To export the pods too, use kubectl get jobs,pods.")
	}
	if j.ManagedByExternalController() {
		l.add("Note: The Job is managed by %s, which jobsim does not simulate.", *j.Spec.ManagedBy)
	}
	if j.DeletionTimestamp != nil {
		l.add("Note: The Job is being deleted. The forecast shows what would happen otherwise.")
	}
	if ref := j.ControllerOf(); ref != nil && ref.Kind == cronjob.Kind && !slices.ContainsFunc(s.cronJobs, j.belongsTo) {
		l.add("Note: CronJob %s is not in the input, so the forecast ignores its next run.", ref.Name)
	}
	return l
}

// describeCronJob says when the CronJob creates its next Job, whose scheduled time is slot.
func (s *simulator) describeCronJob(f CronJob, cj *cronjob.CronJob, slot time.Time) (l lines) {
	subject, why := "CronJob "+name(f.Namespace, f.Name), ""
	if cj.Spec.ConcurrencyPolicy == cronjob.ForbidConcurrent && len(cj.Status.Active) > 0 {
		why = ", because concurrencyPolicy is Forbid and its Job is not expected to end in time"
	}
	switch {
	case field.ValueOr(cj.Spec.Suspend, false):
		l.add("%s is suspended, so it has no next run.", subject)
	case f.Scheduled.IsZero():
		l.add("%s has no next run.", subject)
	case f.Skipped:
		l.add("%s skips its run %s%s.", subject, s.at(f.Scheduled), why)
		subject, why = "It", ""
	}
	if f.Next.Sub(slot) > time.Second {
		l.add("%s starts its next Job %s, late for the run of %s%s.", subject, s.at(f.Next), s.clock(slot), why)
	} else if !f.Next.IsZero() {
		l.add("%s starts its next Job %s.", subject, s.at(f.Next))
	}
	for _, ref := range cj.Status.Active {
		if named(s.jobs, cj.Namespace, ref.Name) == nil {
			l.add("Note: Its active Job %s is not in the input, so the forecast assumes that it has ended.", ref.Name)
		}
	}
	return l
}
