package forecast

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
	"github.com/jobsim/jobsim/sim/internal/explain"
)

// This file describes Jobs of which only pods or events are in the input.

// describeAbsentJobs describes the selected Jobs that are not in the input, in order of their names.
// The input has pods of the missing Jobs, and only events of the deleted Jobs.
func (s *simulator) describeAbsentJobs() (missing, deleted []MissingJob) {
	for _, id := range slices.SortedFunc(maps.Keys(s.unowned), byNamespaceAndName) {
		cronJob := likelyCronJobOf(id.name)
		if !s.selects(id.name, cronJob) {
			continue
		}
		j := s.describeAbsentJob(id, cronJob)
		if len(s.unowned[id]) > 0 {
			missing = append(missing, j)
		} else if !s.isCoveredByCronJob(j, cronJob) {
			deleted = append(deleted, j)
		}
	}
	return missing, deleted
}

func byNamespaceAndName(a, b namespacedName) int {
	return cmp.Or(cmp.Compare(a.namespace, b.namespace), cmp.Compare(a.name, b.name))
}

// likelyCronJobOf returns the name that a Job's CronJob has if there is one. A CronJob names each
// Job by appending a hyphen and a number to its own name.
func likelyCronJobOf(jobName string) string {
	withoutNumber := strings.TrimRight(jobName, "0123456789")
	return strings.TrimSuffix(withoutNumber, "-")
}

// isCoveredByCronJob reports whether the forecast for the named CronJob says all that is known about a deleted Job.
func (s *simulator) isCoveredByCronJob(j MissingJob, cronJob string) bool {
	if s.Job != "" { // the user has asked for this Job, so the forecast leaves out the CronJob
		return false
	}
	cronJobIsExported := s.crons[namespacedName{namespace: j.Namespace, name: cronJob}] != nil
	isRunOfCronJob := cronJobIsExported && j.Name != cronJob
	return isRunOfCronJob && j.Cause == nil
}

// describeAbsentJob describes a Job of which only pods or events are in the input, and records its
// place in the text. cronJob may be the name of its CronJob.
func (s *simulator) describeAbsentJob(id namespacedName, cronJob string) MissingJob {
	pods := s.unowned[id]
	trace := s.events.Trace(id.namespace, id.name)
	seen := diagnosis.NewSnapshot(nil, pods, s.events)
	past, cause := s.describePast(seen, pods)
	l := slices.Concat(
		s.describeAbsence(id, cronJob, trace),
		past,
		s.describePods(seen, nil),
		s.describeOverdue(seen.Overdue(s.now), seen),
		s.describePodCount(pods),
	)
	if len(pods) == 0 && trace.Gone.Kind != "" { // only events show the cause
		cause = trace.Gone.Finding
		l = append(l, explain.Gone(trace.Gone))
	}
	j := MissingJob{Namespace: id.namespace, Name: id.name, Cause: causeOf(cause), Explanation: l, Status: trace.Outcome}

	p := place{at: trace.Ended, cause: causeKey(cause.Cause)}
	if p.cause == "" { // then the Jobs of one CronJob that ended for the same reason share a paragraph
		p.cause = cronJob + trace.Reason
	}
	switch {
	case trace.Outcome == job.Complete:
		p.rank = completed
	case trace.Outcome == job.Failed || cause.Kind != "":
		p.rank = s.rankOfFailure(id.namespace, cronJob, trace.Ended)
		j.NextStep = s.nextStep(id.namespace, "", id.name, pods, cause)
	default:
		p.rank = notable
	}
	s.places[objectKey{kind: job.Kind, namespace: id.namespace, name: id.name}] = p
	return j
}

// describeAbsence returns the first line about a Job that is not in the input. trace is what its events show.
func (s *simulator) describeAbsence(id namespacedName, cronJob string, trace diagnosis.Trace) (l lines) {
	name := displayName(id.namespace, id.name)
	switch trace.Outcome {
	case job.Complete:
		l.add("Job %s completed at %s, and %s.", name, s.clock(trace.Ended), s.removalOf(id, cronJob))
	case job.Failed:
		l.add("Job %s failed (%s) at %s, and %s.", name, trace.Reason, s.clock(trace.Ended), s.removalOf(id, cronJob))
	default:
		l.add("Job %s is not in the input, so its limits and outcome are unknown.", name)
	}
	return l
}

// removalOf returns a phrase that says why a finished Job is not in the input. cronJob may be the name of its CronJob.
func (s *simulator) removalOf(id namespacedName, cronJob string) string {
	if seen := s.crons[namespacedName{namespace: id.namespace, name: cronJob}]; seen != nil {
		if setting := seen.DeletedBy(id.name); setting != "" {
			return "was deleted by its CronJob's " + setting
		}
	}
	if s.Live != nil {
		return "was deleted, for example by its ttlSecondsAfterFinished"
	}
	return "was deleted, for example by its ttlSecondsAfterFinished, or not exported"
}

// describePodCount counts the exported pods of a Job that is not in the input. It returns nothing if there are none.
func (s *simulator) describePodCount(pods []*pod.Pod) (l lines) {
	if len(pods) == 0 {
		return nil
	}
	succeeded := 0
	for _, p := range pods {
		if hasSucceeded(p) {
			succeeded++
		}
	}
	advice := s.exportAdvice("If the Job still exists, export it too: %s.")
	l.add("The input has %s of it; %d succeeded.%s", legible.Count(len(pods), "pod"), succeeded, advice)
	return l
}
