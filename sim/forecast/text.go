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
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
	"github.com/jobsim/jobsim/sim/internal/explain"
	"github.com/jobsim/jobsim/sim/internal/history"
	"github.com/jobsim/jobsim/sim/workload"
)

// maxListed is how many pods or completed Jobs the text lists.
const maxListed = 4

// String returns the forecast as text, with a paragraph for each Job and CronJob.
func (f *Forecast) String() string {
	if f == nil {
		return ""
	}
	var paragraphs, failed, completed []string
	for _, j := range f.Jobs {
		switch text := strings.Join(j.Explanation, "\n"); {
		case !j.Finished:
			paragraphs = append(paragraphs, text)
		case j.Status == job.Complete:
			completed = append(completed, text)
		default:
			failed = append(failed, text)
		}
	}
	for _, j := range f.MissingJobs {
		paragraphs = append(paragraphs, strings.Join(j.Explanation, "\n"))
	}
	for _, c := range f.CronJobs {
		paragraphs = append(paragraphs, strings.Join(c.Explanation, "\n"))
	}
	var last []string
	if len(paragraphs) > 0 {
		last = []string{"The forecast is as of " + f.Now.Format(time.RFC3339) + "."}
		if f.NowInferred {
			last[0] += " That is the latest time in the input; for the current time, use --now now."
		}
	}
	slices.Reverse(failed)
	slices.Reverse(completed)
	if more := len(completed) - maxListed; more > 0 {
		completed = append(completed[:maxListed], legible.Count(more, "earlier Job")+" completed too.")
	}
	return strings.Join(slices.Concat(paragraphs, failed, completed, last), "\n\n")
}

// lines collects the lines of a forecast's human-readable text.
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

// describe returns text about a Job's history, current state and forecast. It also sets f.Cause.
func (s *simulator) describe(f *Job, j *exportedJob) (l lines) {
	past, cause := explain.Snapshot(j.seen, s.now)
	if f.Cause = causeOf(cause); f.Finished {
		if f.End.IsZero() {
			l.add("Job %s has finished at an unknown time: %s.", name(j.Namespace, j.Name), strings.TrimSuffix(fmt.Sprintf("%s (%s)", f.Status, f.Reason), " ()"))
			l = append(l, past[1:]...)
		} else {
			l = append(past, "It finished at "+f.End.In(s.now.Location()).Format(time.RFC3339)+".")
		}
		if n := j.seen.Missing.Failed; n > 0 {
			l.add("Note: The status counts %s that the input does not have, so the cause may be missing here. %s", legible.Count(n, "failed pod"), whereToLook(j.seen))
		}
		return l
	}
	l.add("Job %s %s.", name(j.Namespace, j.Name), j.progress(s.now))
	pods, certain := s.describePods(j.seen, j.overran)
	l = slices.Concat(l, past, pods)
	switch diagnosis.Unfinished(diagnosis.Job{Job: &j.seen.Job}).Kind {
	case diagnosis.Suspended:
		l.add("The Job is suspended. It creates no pods until spec.suspend is set to false.")
		return l
	case diagnosis.NoParallelism:
		l.add("Its parallelism is 0, so it creates no pods.")
	}
	overdue, blocked := j.seen.Overdue(s.now), j.obstacle.Kind != ""
	l = append(l, s.describeOverdue(overdue, j.seen)...)
	f.IfFixed = j.ifFixed || overdue.Kind != ""

	hasNext := !f.Next.IsZero() && (len(j.pods) > 0 || j.seen.Missing == history.PodCounts{}) && !blocked && overdue.Kind == ""
	if hasNext && certain {
		l.add("The next attempt is due %s%s.", s.at(f.Next), j.sinceFailure(f.Next))
	}
	decided := diagnosis.Decision(&j.seen.Job) != nil || f.Next.IsZero() && !f.End.IsZero() && len(pods) == 0 && !blocked
	var sources lines
	if !decided && (!blocked || j.ifFixed) {
		sources = j.describeSources()
	}
	l = append(l, sources...)
	var premise string
	switch o := f.Odds; {
	case decided:
		premise = "The outcome is already decided:"
	case o != nil:
		l.add("%s the Job completes with a probability of %.1f%% (95%% interval: %.1f%% to %.1f%%).", j.ifRemoved(f, "With this workload,"), 100*o.P, 100*o.Low, 100*o.High)
		premise = "In one of the simulations,"
	case blocked && !j.ifFixed:
		premise = "If nothing changes,"
	case len(sources) > 0:
		premise = j.ifRemoved(f, "On that basis,")
	case j.described:
		premise = j.ifRemoved(f, "With this workload,")
	default:
		premise = j.ifRemoved(f, j.assumption())
	}
	l.add("%s the Job %s.", premise, s.ending(f, j))
	if hasNext && !certain {
		l.add("In that case, the next attempt is due %s.", s.at(f.Next))
	}
	return append(l, s.notes(j)...)
}

// ifRemoved appends a clause such as "and if that is fixed now" to premise, the opening of the
// forecast sentence, if the forecast assumes that the problem blocking the Job is fixed.
func (j *exportedJob) ifRemoved(f *Job, premise string) string {
	switch {
	case !f.IfFixed:
		return premise
	case j.obstacle.Kind == diagnosis.Gated:
		return premise + " and if the gate is removed now,"
	case j.obstacle.Kind == "":
		return premise + " and if the wait ends now,"
	}
	return premise + " and if that is fixed now,"
}

// describeMissing returns the report for a Job that is absent from the input but has pods in it.
func (s *simulator) describeMissing(namespace, jobName string, seen *diagnosis.Snapshot) MissingJob {
	var l lines
	succeeded := 0
	for _, p := range seen.Pods {
		if p.Status.Phase == pod.Succeeded {
			succeeded++
		}
	}
	l.add("Job %s is not in the input, so its limits and outcome are unknown. The input has %s of it; %d succeeded.", name(namespace, jobName), legible.Count(len(seen.Pods), "pod"), succeeded)
	past, cause := explain.Snapshot(seen, s.now)
	pods, _ := s.describePods(seen, nil)
	l = slices.Concat(l, past, pods, s.describeOverdue(seen.Overdue(s.now), seen))
	l.add("Note: If the Job still exists, export it too: %s.", command)
	return MissingJob{namespace, jobName, causeOf(cause), l}
}

// describePods returns a line for each unfinished pod, with blocked pods first. certain is true if
// no container can exit before the Job's next attempt starts, so the time of that attempt is known.
func (s *simulator) describePods(seen *diagnosis.Snapshot, overran map[string]string) (_ lines, certain bool) {
	var blocked, others lines
	certain = true
	for _, p := range seen.Pods {
		kind := p.State.Kind
		certain = certain && (kind == "" || kind == diagnosis.Terminating || kind == diagnosis.CrashLoop && p.RunningSince.IsZero())
		switch {
		case kind == diagnosis.Running && overran[p.Name] != "":
			others.add("Pod %s has been running since %s (%s), longer than %s. The forecast ends this attempt now.", p.Name, s.clock(p.RunningSince), seconds(s.now.Sub(p.RunningSince)), overran[p.Name])
		case kind == diagnosis.Running:
			others.add("Pod %s has been running since %s.", p.Name, s.clock(p.RunningSince))
		case p.State.Blocks():
			blocked = append(blocked, explain.Waiting(p, s.now))
		case kind != "":
			others = append(others, explain.Waiting(p, s.now))
		}
	}
	return legible.Items(append(blocked, others...), maxListed), certain
}

// describeOverdue returns a warning line if a pod has waited unusually long, or if the Job has
// lacked a pod for too long.
func (s *simulator) describeOverdue(wait diagnosis.Finding, seen *diagnosis.Snapshot) (l lines) {
	if wait.Kind == "" {
		return nil
	}
	what, advice := "Pod "+wait.Pod+" has waited unusually long", "Its events give no reason."
	if wait.Pod == "" {
		what = "The Job has lacked a pod for " + seconds(s.now.Sub(wait.Since)) + ". That is overdue"
	}
	if wait.Reason != "" {
		advice = "Its last event is " + strings.TrimRight(wait.Reason+": "+wait.Message, ":. ") + "."
	}
	if !seen.HasEvents {
		advice = "Events may say why; export them with " + command + "."
	}
	l.add("%s, unless the export is old. %s", what, advice)
	return l
}

// whereToLook tells the user how to find failed pods that are missing from the input.
func whereToLook(seen *diagnosis.Snapshot) string {
	if seen.HasEvents {
		return "Such pods were deleted or not exported."
	}
	return "Unless they were deleted, " + command + " exports them; events are usually kept for an hour."
}

// progress describes the Job's completions so far and how much of its backoff limit it has used.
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

// sinceFailure returns a phrase such as ", 10s after the last failure" for the time of the next
// attempt. It returns "" if the newest pod shows no failure, or if the Job runs pods in parallel.
func (j *exportedJob) sinceFailure(attempt time.Time) string {
	if len(j.pods) == 0 || *j.Spec.Parallelism > 1 {
		return ""
	}
	for c := range j.pods[len(j.pods)-1].Status.AllContainers() {
		if t := lastExit(c); t != nil && t.ExitCode != 0 && !j.Spec.Template.Spec.HasSidecar(c.Name) {
			return ", " + seconds(attempt.Sub(t.FinishedAt)) + " after the last failure"
		}
	}
	return ""
}

func lastExit(c *pod.ContainerStatus) *pod.ContainerStateTerminated {
	return cmp.Or(c.State.Terminated, c.LastTerminationState.Terminated)
}

// describeSources returns a line for each container that says how its behavior was predicted. It
// returns nothing if all containers follow the user's workload, all repeat past runs, or all are
// assumed to keep running, because the forecast sentence already says so.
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
			l.add("Container %s follows its command (%s).", c.Name, strings.TrimSuffix(o.String()+", "+workload.CommandAssumption(&c), ", "))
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

// assumption returns the text that states what the forecast assumes about future attempts if the
// user gave no workload. It describes the first container that usually fails, or else the slowest.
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
		return "is still running " + s.at(j.cutAt) + ", after " + legible.Count(f.NewPods+f.NewRestarts, "more attempt") + ", where the simulation stops"
	}
	return "never ends"
}

// notes returns caveats about the forecast, such as pods that are missing from the input.
func (s *simulator) notes(j *exportedJob) (l lines) {
	if n := j.missing[-1]; n > 0 {
		l.add("Note: The status counts %s that the input does not have, so the current back-off may be wrong.", legible.Count(n, "finished pod"))
	}
	if n := j.seen.Missing.Active; n > 0 {
		l.add("Note: The status counts %s that the input does not have, so the forecast starts new pods instead.", legible.Count(n, "active pod"))
	}
	if len(l) > 0 && len(j.pods) == 0 {
		l.add("Note: To export the pods too, use %s.", command)
	}
	if d := j.Spec.ActiveDeadlineSeconds; d != nil && j.Status.StartTime != nil && !j.cutAt.IsZero() {
		l.add("Note: Its activeDeadlineSeconds of %d still applies.", *d)
	}
	if slices.ContainsFunc(j.seen.Pods, func(p diagnosis.SavedPod) bool { return p.NodeLost }) {
		l.add("Note: The forecast assumes that the lost node comes back now.")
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
