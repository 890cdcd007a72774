package explore

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

const (
	// stuckAfter is how long a Job beside a CronJob must stand still to count as stuck. It exceeds the
	// time until the pods of a lost node are evicted.
	stuckAfter = 10 * time.Minute
	// These limits stop endless retries that the simulator cannot prove to be endless. A Job and its
	// pods may change maxRevisions times, and revisionsPerPod times more for each pod that the Job needs.
	maxRevisions    = 50_000
	revisionsPerPod = 500
	// maxJobSteps limits the steps inside the container runs of one Job, which change no object.
	maxJobSteps = 1_000_000
	// These limits apply to the changes in later runs of CronJobs, before and after a disruption.
	maxRevisionsBefore = 1_000_000
	maxRevisionsAfter  = 200_000
)

var errNoCluster = errors.New("explore: no cluster was built from the result of Trial.Config")

// Finish runs the trial's cluster until [Trial.Over] is true or the cluster reaches one of its own
// limits, and then returns [Trial.Outcomes]. A Job that never ends is an outcome, not an error.
// If the search's context is canceled, Finish returns that error.
func (t *Trial) Finish(ids ...ID) ([]Outcome, error) {
	if t.cluster == nil {
		return nil, errNoCluster
	}
	for !t.Over(ids...) {
		if err := t.ctx.Err(); err != nil {
			return nil, err
		}
		err := t.cluster.Step()
		if sim.IsBound(err) {
			break
		}
		if err != nil {
			return nil, err
		}
	}
	return t.Outcomes(ids...)
}

// Over reports whether the fate of the given Jobs and CronJobs is known. Without arguments it
// considers all of them. Call it between the steps of a cluster that you run yourself.
//
// The fate of a Job is known once it has ended and its pods have had their grace period, or once
// nothing can end it. A CronJob's fate is the fate of its first Job.
//
// Over is also true at a limit: if a Job and its pods have changed 50,000 times, which takes several
// thousand retries, if its containers have taken a million steps, or if other CronJobs have run tens
// of thousands of times. The first limit is higher for a Job with many pods.
func (t *Trial) Over(ids ...ID) bool {
	c := t.cluster
	if c == nil {
		return false
	}
	t.notePlans()
	done, err := c.Done()
	_, keepsScheduling := errors.AsType[*sim.EndlessError](err) // a CronJob creates Jobs forever
	next, hasNext := c.Next()
	cameToRest := done && !keepsScheduling
	if cameToRest || !hasNext {
		t.idleAt = t.revisions
	}
	if t.isIdle() {
		return true
	}
	if next == c.Elapsed() { // more happens in this instant
		return false
	}
	subjects, err := t.selected(ids)
	if err != nil { // a planned function may still create the object
		return c.Planned() == 0
	}
	if slices.ContainsFunc(subjects, t.exceedsLimit) {
		return true
	}
	if c.Planned() > 0 || len(subjects) == 0 {
		return false
	}
	for _, s := range subjects {
		if !t.fateIsKnown(s, next, keepsScheduling) {
			return false
		}
	}
	return true
}

// notePlans advances plansEnded if a function of [sim.Cluster.At] is pending, or was at the previous call.
func (t *Trial) notePlans() {
	hasPlans := t.cluster.Planned() > 0
	if hasPlans || t.hadPlans {
		t.plansEnded = t.cluster.Elapsed()
	}
	t.hadPlans = hasPlans
}

// fateIsKnown reports whether running the cluster further cannot change the subject's outcome. next is
// the time of the cluster's next task. keepsScheduling is set if a CronJob creates Jobs forever.
func (t *Trial) fateIsKnown(s *subject, next time.Duration, keepsScheduling bool) bool {
	if j := s.first(); j != nil && j.hasEnded() {
		// The Job's pods may run on until they are deleted and their grace period is over.
		sinceCleanUp := next - j.ended - cleanUp
		return sinceCleanUp > gracePeriod(j.spec())
	}
	if !keepsScheduling { // the cluster itself notices when a Job is stuck
		return false
	}
	return t.standsStill(s) && t.wasDue(s)
}

// isIdle reports whether the cluster has said that nothing more will happen, and has not changed since.
func (t *Trial) isIdle() bool { return t.idleAt == t.revisions && t.cluster.Planned() == 0 }

// selected returns the subjects with those IDs, or all subjects if there are no IDs.
func (t *Trial) selected(ids []ID) ([]*subject, error) {
	if len(ids) == 0 {
		return t.subjects, nil
	}
	subjects := make([]*subject, len(ids))
	for i, id := range ids {
		id.Namespace = cmp.Or(id.Namespace, sim.DefaultNamespace)
		subjects[i] = t.byID[id]
		if subjects[i] == nil {
			return nil, fmt.Errorf("explore: the case has no %s", id)
		}
	}
	return subjects, nil
}

// exceedsLimit reports whether the run has taken too much work to wait any longer for the subject's fate.
func (t *Trial) exceedsLimit(s *subject) bool {
	laterRunsLimit := maxRevisionsBefore
	if len(t.happened) > 0 {
		laterRunsLimit = maxRevisionsAfter
	}
	if t.laterRevisions > laterRunsLimit {
		return true
	}
	j := s.first()
	if j == nil || j.hasEnded() {
		return false
	}
	neededPods := max(j.width, field.ValueOr(j.Spec.Completions, 1))
	revisionLimit := maxRevisions + revisionsPerPod*int64(neededPods)
	return j.steps > maxJobSteps || int64(j.revisions) > revisionLimit
}

// lastChange returns when the subject's Job last changed, or something planned last happened.
func (t *Trial) lastChange(s *subject) time.Duration {
	changed := s.created
	if j := s.first(); j != nil {
		changed = j.changes[len(j.changes)-1]
	}
	return max(changed, t.plansEnded)
}

// standsStill reports whether the subject is blocked, and has been unchanged for so long that no
// eviction can be pending.
func (t *Trial) standsStill(s *subject) bool {
	unchangedFor := t.cluster.Elapsed() - t.lastChange(s)
	return unchangedFor > s.evictionDelay() && t.isBlocked(s)
}

// isStuck reports whether the subject's unfinished Job will never end.
func (t *Trial) isStuck(s *subject) bool {
	if t.isIdle() || t.standsStill(s) {
		return true
	}
	// The Job has changed recently, so an eviction from a lost node could still unblock it.
	latestEviction := addCapped(t.cluster.Elapsed(), s.evictionDelay())
	return t.isBlocked(s) && !t.cluster.ChangeDue(latestEviction)
}

// isBlocked reports whether nothing is planned, and the subject's Job cannot go on by itself.
func (t *Trial) isBlocked(s *subject) bool {
	if t.cluster.Planned() > 0 {
		return false
	}
	j := s.first()
	if j == nil { // the CronJob has created no Job
		return true
	}
	return !t.cluster.JobGoesOn(j.Namespace, j.Name) && !t.waitsForRoom(j)
}

// evictionDelay returns a time within which the subject's pods are evicted from a lost node.
func (s *subject) evictionDelay() time.Duration {
	var tolerated time.Duration
	for _, toleration := range s.spec.Template.Spec.Tolerations {
		if toleration.TolerationSeconds != nil {
			tolerated = max(tolerated, apitime.Seconds(*toleration.TolerationSeconds))
		}
	}
	return addCapped(stuckAfter, tolerated)
}

// wasDue reports whether the subject is a Job, or a CronJob that has been due since its last change.
// Only then has a case shown what a stuck Job does to the next run.
func (t *Trial) wasDue(s *subject) bool {
	if s.cron == nil {
		return true
	}
	aMinuteAgo := t.cluster.Elapsed() - time.Minute // the controller has had time to react
	dueTimes := t.scheduled(s, t.lastChange(s), aMinuteAgo, 1)
	return len(dueTimes) > 0
}

// scheduled returns the first n times at which a CronJob is due between two virtual times.
func (t *Trial) scheduled(s *subject, from, to time.Duration, n int) []time.Time {
	return firstrun.Scheduled(t.cronRules, s.cron, t.start.Add(from), t.start.Add(to), n)
}

// waitsForRoom reports whether the Job may be waiting for room that another Job will free.
func (t *Trial) waitsForRoom(j *jobTrace) bool {
	c := t.cluster
	cannotCreatePods := c.WaitOf(job.Kind, j.Namespace, j.Name).Reason != ""
	pods := c.PodsOf(j.Namespace, j.Name)
	hasUnscheduledPod := slices.ContainsFunc(pods, func(p *pod.Pod) bool { return p.Spec.NodeName == "" })
	if !cannotCreatePods && !hasUnscheduledPod {
		return false
	}
	return slices.ContainsFunc(t.jobs, func(other *jobTrace) bool {
		return !other.hasEnded() && c.JobGoesOn(other.Namespace, other.Name)
	})
}

// gracePeriod returns the termination grace period of pods with that spec.
func gracePeriod(spec *pod.Spec) time.Duration {
	seconds := field.ValueOr(spec.TerminationGracePeriodSeconds, pod.DefaultTerminationGracePeriodSeconds)
	return apitime.Seconds(seconds)
}

// forever is the length of a period that never ends, and the time of an event that never happens.
const forever time.Duration = math.MaxInt64

// addCapped returns at + d, or forever if the sum would overflow. at must not be negative.
func addCapped(at, d time.Duration) time.Duration {
	if d > forever-at {
		return forever
	}
	return at + d
}
