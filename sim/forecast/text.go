package forecast

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/internal/history"
	"github.com/jobsim/jobsim/sim/workload"
)

// maxListed is how many pods, indexes or exit codes the text lists for one Job.
const maxListed = 4

// String returns the forecast as text, with a paragraph for each Job and CronJob.
func (f *Forecast) String() string {
	if f == nil {
		return ""
	}
	var paragraphs, finished []string
	for _, j := range f.Jobs {
		if j.Finished {
			finished = append(finished, j.Explanation...)
			continue
		}
		notes := legible.Each(j.Notes, func(note string) string { return "Note: " + note })
		paragraphs = append(paragraphs, strings.Join(slices.Concat(j.Explanation, notes), "\n"))
	}
	for _, c := range f.CronJobs {
		paragraphs = append(paragraphs, strings.Join(c.Explanation, "\n"))
	}
	if len(paragraphs) == 0 {
		return strings.Join(append(finished, "There is nothing left to forecast."), "\n")
	}
	if slices.Reverse(finished); len(finished) > 0 {
		paragraphs = append(paragraphs, strings.Join(legible.Items(finished, maxListed), "\n"))
	}
	present := "Times count from " + f.Now.Format(time.RFC3339)
	if f.NowInferred {
		present += ", the latest time in the input. For the current time, use --now now"
	}
	return strings.Join(append(paragraphs, present+"."), "\n\n")
}

// clock formats a time, with its date unless it is today.
func (s *simulator) clock(t time.Time) string {
	if t = t.In(s.now.Location()); t.Format(time.DateOnly) == s.now.Format(time.DateOnly) {
		return t.Format(time.TimeOnly)
	}
	return t.Format(time.DateTime)
}

// at formats a future time with its distance from the present.
func (s *simulator) at(t time.Time) string {
	if t.Sub(s.now) < time.Second {
		return "now"
	}
	return fmt.Sprintf("at %s (in %s)", s.clock(t), seconds(t.Sub(s.now)))
}

func seconds(d time.Duration) string { return legible.Duration(d.Truncate(time.Second)) }

// name returns an object's name, with its namespace if the Jobs are in several.
func (s *simulator) name(namespace, name string) string {
	if slices.ContainsFunc(s.jobs, func(j *exportedJob) bool { return j.Namespace != namespace }) {
		return namespace + "/" + name
	}
	return name
}

func (f *Job) say(format string, args ...any) {
	f.Explanation = append(f.Explanation, legible.Line(fmt.Sprintf(format, args...)))
}

func (f *Job) note(format string, args ...any) {
	f.Notes = append(f.Notes, legible.Line(fmt.Sprintf(format, args...)))
}

// describe fills in the fields of f that describe the present, and writes the sentences.
func (s *simulator) describe(f *Job, j *exportedJob, r *course) {
	f.Namespace, f.Name, f.Finished = j.Namespace, j.Name, j.Status.Finished()
	found := job.Controller{}.Plan(job.Observation{Now: s.now, Job: j.Job, Pods: j.pods}).Findings
	f.Failed, f.BackoffLimit = int(max(found.Failed, j.Status.Failed)), int(*j.Spec.BackoffLimit)
	name := s.name(j.Namespace, j.Name)
	if c := j.Status.FinishedCondition(); c != nil {
		verb := map[job.ConditionType]string{job.Complete: "completed", job.Failed: "failed"}[c.Type]
		f.say("%s.", strings.TrimSuffix(fmt.Sprintf("Job %s already %s at %s: %s", name, verb, c.LastTransitionTime.In(s.now.Location()).Format(time.RFC3339), c.Message), ": "))
		return
	}
	var pods []string
	for _, p := range j.pods {
		if p.IsActive() {
			f.Restarts += int(p.Status.Restarts())
		}
		if !p.IsTerminal() {
			pods = append(pods, legible.Line(fmt.Sprintf("Pod %s %s.", p.Name, s.stateOf(p))))
		}
	}
	f.say("Job %s %s%s.", name, j.progress(f, int(found.Succeeded)), j.exits())
	f.Explanation = slices.Concat(f.Explanation, j.retriedIndexes(), legible.Items(pods, maxListed))
	s.describeFuture(f, j, r)
	s.addNotes(f, j)
}

// progress says how much of its limits the Job has used.
func (j *exportedJob) progress(f *Job, succeeded int) string {
	done := ""
	if n := field.ValueOr(j.Spec.Completions, 1); n > 1 {
		done = fmt.Sprintf("%d of %d completions and ", succeeded, n)
	}
	switch {
	case j.Spec.BackoffLimitPerIndex != nil:
		return fmt.Sprintf("has %s%s", done, legible.Count(f.Failed, "failed pod"))
	case j.Spec.Template.Spec.RestartPolicy == pod.RestartOnFailure:
		return fmt.Sprintf("has had %s%s (it fails at restart %d)", done, legible.Count(f.Restarts, "restart"), max(1, f.BackoffLimit))
	case done == "" && field.ValueOr(j.Spec.Parallelism, 1) == 1:
		return fmt.Sprintf("has failed %d of its %s", f.Failed, legible.Count(int64(f.BackoffLimit)+1, "attempt"))
	}
	return fmt.Sprintf("has had %s%s (it fails at %d)", done, legible.Count(f.Failed, "failed pod"), int64(f.BackoffLimit)+1)
}

// exits lists the exit codes of the failed runs in the input.
func (j *exportedJob) exits() string {
	var codes []string
	for _, p := range j.pods {
		endedRuns(p, func(_ string, o workload.Outcome) {
			if o.ExitCode != 0 {
				codes = append(codes, strings.TrimSuffix(fmt.Sprintf("%d (%s)", o.ExitCode, cmp.Or(o.Reason, pod.ReasonError)), " (Error)"))
			}
		})
	}
	if slices.Sort(codes); len(codes) == 0 {
		return ""
	}
	return "; exit code " + strings.Join(legible.Items(slices.Compact(codes), maxListed), " or ")
}

// retriedIndexes describes the indexes that have failures against a backoffLimitPerIndex.
func (j *exportedJob) retriedIndexes() []string {
	if j.Spec.BackoffLimitPerIndex == nil {
		return nil
	}
	failedText := field.ValueOr(j.Status.FailedIndexes, "")
	over, _ := job.ParseIndexes(j.Status.CompletedIndexes) // an invalid list counts as empty
	failed, _ := job.ParseIndexes(failedText)
	over = over.Union(failed)
	failures := map[int]int{}
	for _, p := range j.pods {
		n := failuresBefore(p)
		if p.Status.Phase == pod.Failed {
			n++
		}
		if i := job.CompletionIndex(p); n > 0 && !over.Contains(i) {
			failures[i] = n
		}
	}
	lines := legible.Items(legible.Each(slices.Sorted(maps.Keys(failures)), func(i int) string {
		return fmt.Sprintf("Index %d has had %s (it fails at %d).", i, legible.Count(failures[i], "failed pod"), int(*j.Spec.BackoffLimitPerIndex)+1)
	}), maxListed)
	if failed.Count() > 0 {
		lines = append(lines, legible.Line("Indexes that have failed for good: "+failedText+"."))
	}
	return lines
}

// stateOf says what a pod that has not terminated is doing.
func (s *simulator) stateOf(p *pod.Pod) string {
	if p.DeletionTimestamp != nil {
		return "is being deleted"
	}
	if why := unschedulable(p); why != "" {
		return "is Pending without a node: " + strings.TrimSuffix(why, ".")
	}
	for c := range p.Status.AllContainers() {
		last := cmp.Or(c.State.Terminated, c.LastTerminationState.Terminated)
		switch w := c.State.Waiting; {
		case isBlocked(w):
			return strings.TrimRight(fmt.Sprintf("cannot start container %s (%s): %s", c.Name, w.Reason, w.Message), ":. ")
		case c.State.Running != nil && !p.Spec.HasSidecar(c.Name):
			return fmt.Sprintf("has been running container %s since %s", c.Name, s.clock(c.State.Running.StartedAt))
		case c.State.Running == nil && last != nil && p.Spec.RestartPolicy != pod.RestartNever && last.ExitCode != 0:
			return fmt.Sprintf("is waiting to restart container %s, which exited at %s", c.Name, s.clock(last.FinishedAt))
		}
	}
	return fmt.Sprintf("is %s; the forecast assumes that it goes on now", cmp.Or(p.Status.Phase, pod.Pending))
}

// describeFuture says when the next attempt is due and how the Job ends.
func (s *simulator) describeFuture(f *Job, j *exportedJob, r *course) {
	if f.End.Status == job.Suspended {
		f.say("The Job is suspended. It creates no pods until spec.suspend is set to false.")
		return
	}
	next, certain := s.nextAttempt(f.Next, j)
	if certain {
		f.say("The %s.", next)
	}
	if o := f.Odds; o != nil {
		f.say("With this workload, the Job completes in %.1f%% of %d simulations (95%% interval: %.1f%% to %.1f%%).", 100*o.Complete.P, o.Runs, 100*o.Complete.Low, 100*o.Complete.High)
		if !o.P95.IsZero() {
			f.say("It has ended by %s in half of them, and by %s in 95%%.", s.clock(o.Median), s.clock(o.P95))
		} else {
			f.say("In more than 5%% of them, it does not end.")
		}
		return
	}
	assumption := s.assumption(f, j)
	if assumption == "" {
		f.say("The input shows no finished attempt to go by. Say what the containers do, for example with --do 'fail after 30s'.")
		assumption = "If they hang,"
	}
	f.say("%s the Job %s.", assumption, s.ending(f, r))
	if !certain && next != "" {
		f.say("In that case, the %s.", next)
	}
}

// nextAttempt says when the attempt is due, or returns "" if there is none to report. The time is
// certain if no container can end before it.
func (s *simulator) nextAttempt(a *Attempt, j *exportedJob) (text string, certain bool) {
	if a == nil || j.absentPods() > 0 {
		return "", false
	}
	text, certain = "next restart", true
	if a.Pod == "" {
		text = strings.TrimSuffix(fmt.Sprintf("next pod (index %d)", a.Index), " (index -1)")
	}
	var failedAt time.Time
	for _, p := range j.pods {
		certain = certain && (!p.IsActive() || p.Name == a.Pod)
		for c := range p.Status.AllContainers() {
			certain = certain && (p.Name != a.Pod || c.Name != a.Container || c.State.Running == nil)
			t := cmp.Or(c.State.Terminated, c.LastTerminationState.Terminated)
			if t != nil && t.ExitCode != 0 && (j.Spec.BackoffLimitPerIndex == nil || job.CompletionIndex(p) == a.Index) {
				failedAt = history.Later(failedAt, t.FinishedAt)
			}
		}
	}
	text += " is due " + s.at(a.At)
	if certain && !failedAt.IsZero() && a.At.Sub(s.now) > time.Second {
		text += fmt.Sprintf(", %s after the last failure", seconds(a.At.Sub(failedAt)))
	}
	return text, certain
}

// assumption returns the start of the sentence about the Job's end, or "" if nothing is known
// about its attempts.
func (s *simulator) assumption(f *Job, j *exportedJob) string {
	spec := &j.Spec.Template.Spec
	var total time.Duration // of the init containers so far
	var usual *workload.Outcome
	for i, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		o, ok := j.typical[containerKey{c.Name, -1}]
		if o.After += total; i < len(spec.InitContainers) && o.ExitCode == 0 {
			total = o.After
		} else if ok && (usual == nil || usual.ExitCode == 0 && (o.ExitCode != 0 || o.After > usual.After)) {
			usual = &o // the first container that fails, or else the slowest
		}
	}
	switch {
	case j.Status.IsTrue(job.FailureTarget) || j.Status.IsTrue(job.SuccessCriteriaMet),
		f.Next == nil && !f.End.At.IsZero() && !slices.ContainsFunc(j.pods, (*pod.Pod).IsActive):
		return "The outcome is already decided:"
	case s.workload != nil:
		return "With this workload,"
	case slices.ContainsFunc(j.pods, cannotStart):
		return "If nothing changes,"
	case usual == nil:
		return ""
	case j.mixed && field.ValueOr(j.Spec.CompletionMode, "") == job.Indexed:
		return "If each index goes on as it has, and new indexes do as most have,"
	}
	verb, share := "fails", "they have"
	if usual.ExitCode == 0 {
		verb = "succeeds"
	}
	if j.mixed {
		share = "some have"
	}
	return fmt.Sprintf("If every attempt %s after about %s, as %s so far,", verb, seconds(usual.After), share)
}

// ending says how and when the Job ends.
func (s *simulator) ending(f *Job, r *course) string {
	var more []string
	if f.End.NewPods > 0 {
		more = append(more, legible.Count(f.End.NewPods, "more pod"))
	}
	if f.End.NewRestarts > 0 {
		more = append(more, legible.Count(f.End.NewRestarts, "more restart"))
	}
	when := strings.TrimSuffix(s.at(f.End.At)+", after "+strings.Join(more, " and "), ", after ")
	switch {
	case f.End.Status == job.Complete:
		return "completes " + when
	case f.End.Status == job.Failed && f.End.FailedIndexes != "":
		return fmt.Sprintf("fails %s: %s (%s)", when, f.End.Reason, f.End.FailedIndexes)
	case f.End.Status == job.Failed:
		return fmt.Sprintf("fails %s: %s", when, f.End.Reason)
	case f.End.Status == sim.JobDeleted:
		return fmt.Sprintf("is replaced by the next Job of its CronJob %s", when)
	case !r.cutAt.IsZero():
		return "is still running " + s.at(r.cutAt) + ", where the simulation stops"
	}
	return "never ends"
}

// addNotes says what the export does not show.
func (s *simulator) addNotes(f *Job, j *exportedJob) {
	if n := j.missingPods(); n > 0 {
		f.note("The status counts %s that the input does not have, so the current back-off may be wrong.", legible.Count(n, "finished pod"))
	}
	if n := j.absentPods(); n > 0 {
		f.note("The status counts %s that the input does not have, so the forecast starts over with new pods. Use kubectl get jobs,pods.", legible.Count(n, "active pod"))
	}
	if s.workload != nil && slices.ContainsFunc(j.pods, cannotStart) {
		f.note("With a workload, the forecast assumes that the pods that cannot start do so now.")
	}
	if j.mixed && s.workload == nil {
		f.note("The attempts have ended in different ways. For the odds, use --do, or --workload with the output of jobsim learn.")
	}
	for _, p := range j.pods {
		for c := range p.Status.AllContainers() {
			o := j.asBefore(workload.Attempt{Container: c.Name, Index: job.CompletionIndex(p)})
			if r := c.State.Running; s.workload == nil && r != nil && p.IsActive() && !o.Hang && s.now.Sub(r.StartedAt) > o.After+o.After/10+2*time.Second && len(f.Notes) < maxListed {
				f.note("Pod %s has outlasted the usual %s, so this attempt may end differently. The forecast ends it now.", p.Name, seconds(o.After))
			}
		}
	}
	if j.ManagedByExternalController() {
		f.note("The Job is managed by %s, which jobsim does not simulate.", *j.Spec.ManagedBy)
	}
	if j.DeletionTimestamp != nil {
		f.note("The Job is being deleted. The forecast shows what would happen otherwise.")
	}
	if ref := j.ControllerOf(); ref != nil && ref.Kind == cronjob.Kind && j.cronJob == nil {
		f.note("CronJob %s is not in the input, so the forecast ignores its next run.", ref.Name)
	}
}

// describeCronJob says when the CronJob creates its next Job.
func (s *simulator) describeCronJob(f CronJob, cj *cronjob.CronJob) []string {
	name, why := "CronJob "+s.name(f.Namespace, f.Name), ""
	if cj.Spec.ConcurrencyPolicy == cronjob.ForbidConcurrent && len(cj.Status.Active) > 0 {
		why = ", because concurrencyPolicy is Forbid and its Job is still running"
	}
	var lines []string
	switch {
	case field.ValueOr(cj.Spec.Suspend, false):
		lines = []string{name + " is suspended, so it has no next run."}
	case f.Scheduled.IsZero():
		lines = []string{name + " has no next run."}
	case f.Skipped:
		lines = []string{fmt.Sprintf("%s skips its run %s%s.", name, s.at(f.Scheduled), why)}
		if !f.NextJob.IsZero() {
			lines = append(lines, fmt.Sprintf("Its next Job starts %s, for the run of %s.", s.at(f.NextJob), s.clock(f.NextJobFor)))
		}
	case f.NextJob.Sub(f.NextJobFor) > time.Second:
		lines = []string{fmt.Sprintf("%s starts its run of %s late%s. That run starts %s.", name, s.clock(f.NextJobFor), why, s.at(f.NextJob))}
	default:
		lines = []string{fmt.Sprintf("%s starts its next Job %s.", name, s.at(f.NextJob))}
	}
	for _, ref := range cj.Status.Active {
		if s.byKey[key{cj.Namespace, ref.Name}] == nil {
			lines = append(lines, fmt.Sprintf("Note: Its active Job %s is not in the input, so the forecast assumes that it has ended.", ref.Name))
		}
	}
	return legible.Each(lines, legible.Line)
}
