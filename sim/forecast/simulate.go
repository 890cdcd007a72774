package forecast

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/timeline"
	"github.com/jobsim/jobsim/sim/workload"
)

const (
	// horizon is how far a simulation looks ahead.
	horizon = 30 * 24 * time.Hour
	// The odds of completion come from maxRuns simulations. Large Jobs get fewer, but at least
	// minRuns, to keep the total number of simulated pods and restarts near attemptBudget.
	minRuns, maxRuns = 20, 1000
	attemptBudget    = 50_000
)

// simulator simulates the exported objects from the present time onward.
type simulator struct {
	*export
	Options
	now    time.Time
	places map[objectKey]place // as in Forecast
	crons  map[namespacedName]*diagnosis.CronSnapshot
}

// start creates a simulated cluster with its clock at s.now, which may run for at most limit. It
// imports the given Jobs and, unless owner is nil, their CronJob.
func (s *simulator) start(seed uint64, limit time.Duration, owner *cronjob.CronJob, jobs ...*exportedJob) (*sim.Cluster, *attempts, error) {
	given, err := s.startWorkload()
	if err != nil {
		return nil, nil, err
	}
	w := &attempts{jobs: jobs, now: s.now, given: given, allowUnmatched: s.AllowUnmatched, progress: map[string]jobProgress{}}

	// A timeline begins at the start of its cluster, so the cluster starts with the oldest unfinished Job.
	start := s.earliest
	if start.IsZero() {
		start = s.now
	}
	past := s.now.Sub(start)
	c, err := sim.New(sim.Config{Seed: seed, Workload: w, Start: start.UTC(), MaxTime: past + limit})
	if err != nil {
		return nil, nil, err
	}
	if err := c.RunFor(past); err != nil {
		return nil, nil, importError{err}
	}
	if err := resume(c, owner, jobs); err != nil {
		return nil, nil, importError{err}
	}
	c.Watch(w.observe)
	return c, w, nil
}

// startWorkload returns a new instance of the user's workload, or nil if the user gave none.
func (s *simulator) startWorkload() (*workload.Instance, error) {
	if s.Workload == nil {
		return nil, nil
	}
	given, err := workload.Start(s.Workload)
	if err != nil {
		return nil, err
	}
	if given.NeedsHistory() {
		return nil, errors.New(`a forecast cannot use "checkpoint" or "until", because an export does not show all earlier attempts; describe the remaining attempts without them`)
	}
	return given, nil
}

// resume imports the Jobs with their pods and, unless owner is nil, their CronJob.
func resume(c *sim.Cluster, owner *cronjob.CronJob, jobs []*exportedJob) error {
	if slices.ContainsFunc(jobs, (*exportedJob).hasLostPods) {
		if err := addLostNode(c); err != nil {
			return err
		}
	}
	if owner != nil {
		if _, err := sim.Import(c, owner); err != nil {
			return err
		}
	}
	for _, j := range jobs {
		imported := *j.Job
		if owner == nil {
			imported.OwnerReferences = nil
		}
		if err := c.Resume(&imported, j.pods); err != nil {
			return err
		}
		// A quota of zero pods stands for whatever makes the API server refuse the Job's pods.
		staysRefused := j.seen.Refusal.Kind != "" && !j.ifFixed
		if staysRefused && owner == nil {
			if err := c.SetPodQuota(j.Namespace, "refusal", 0); err != nil {
				return err
			}
		}
	}
	return nil
}

// An importError means that the simulated cluster refused an exported object.
type importError struct{ error }

// isFatal reports whether the error of one object's simulation must fail the whole forecast. That is
// so if the error may come from the user's workload. After any other error, the object is only described.
func (s *simulator) isFatal(err error) bool {
	if err == nil || s.Workload == nil {
		return false
	}
	_, objectWasRefused := errors.AsType[importError](err)
	return !objectWasRefused
}

// firstLineOf returns the first line of an error's message, or "" if err is nil. The other lines
// often repeat the same error for each pod.
func firstLineOf(err error) string {
	if err == nil {
		return ""
	}
	line, _, _ := strings.Cut(err.Error(), "\n")
	return line
}

// forecast predicts how a Job ends, and adds an unfinished Job to the timeline picture. If the
// simulation fails, it returns the Job's exported state with the error.
func (s *simulator) forecast(j *exportedJob, picture *timeline.Picture) (Job, error) {
	exported := Job{Finished: j.Status.Finished()}
	exported.setOutcome(j.Job)
	if exported.Finished {
		return exported, nil
	}
	f, err := s.run(j, 0, picture)
	if err != nil {
		return exported, err
	}
	if !j.random {
		j.withOtherTerm = s.differsBySIGTERM(j, f)
		return f, nil
	}
	f.Odds, err = s.oddsOfCompletion(j, runsFor(len(j.pods)+f.newAttempts()))
	return f, err
}

// runsFor returns how many simulations are used for the odds of a Job that takes the given number of attempts.
func runsFor(attempts int) int {
	affordable := attemptBudget / (1 + attempts)
	return min(maxRuns, max(minRuns, affordable))
}

// oddsOfCompletion simulates a Job with the given number of seeds, and returns how often it completes.
func (s *simulator) oddsOfCompletion(j *exportedJob, runs int) (*sweep.Odds, error) {
	var complete int64
	for n := range int64(runs) {
		sample, err := s.run(j, sweep.SeedOf(0, n), nil)
		if err != nil {
			return nil, err
		}
		if sample.Status == job.Complete {
			complete++
		}
	}
	return new(sweep.NewOdds(complete, int64(runs))), nil
}

// run simulates a Job once with the given seed, until nothing more happens. picture is nil except in
// the first simulation, which the text describes. That simulation adds the Job's timeline to picture.
func (s *simulator) run(j *exportedJob, seed uint64, picture *timeline.Picture) (Job, error) {
	isFirst := picture != nil
	c, w, err := s.start(seed, s.timeLimit(j), nil, j)
	if err != nil {
		return Job{}, err
	}
	if isFirst {
		recorder := timeline.Record(c)
		defer s.draw(picture, recorder)
	}
	var f Job
	f.countAttempts(c, j.pods)
	err = c.Run()
	if err != nil && !sim.IsBound(err) {
		return f, err
	}
	bound, reachedLimit := errors.AsType[*sim.BoundError](err)

	end := c.Job(j.Namespace, j.Name)
	f.setOutcome(end)
	if isFirst {
		j.decision = decisionOf(end)
	}
	switch {
	case !w.cutAt.IsZero(): // all containers were made to hang, so the simulated outcome means nothing
		f.Status = sim.JobRunning
		f.Reason = ""
		f.End = time.Time{}
		if j.cutAt.IsZero() {
			j.cutAt = w.cutAt
		}
	case f.End.IsZero() && !j.replacedAt.IsZero():
		f.Status = sim.JobDeleted
		f.End = j.replacedAt
	case reachedLimit && isFirst:
		j.cutAt = c.Now()
		if bound.Kind == sim.TimeBound { // the clock has stopped at the last change, which may be long before the limit
			j.cutAt = s.now.Add(s.timeLimit(j))
		}
	}
	return f, nil
}

// timeLimit returns how far the simulation of a Job looks ahead: until its CronJob replaces it, or else to the horizon.
func (s *simulator) timeLimit(j *exportedJob) time.Duration {
	if j.replacedAt.IsZero() {
		return horizon
	}
	return max(time.Nanosecond, j.replacedAt.Sub(s.now)) // a MaxTime of 0 would select the cluster's default
}

// countAttempts watches c, and keeps f.NewPods, f.NewRestarts and f.Next up to date while c runs.
// The exported pods and their past restarts do not count.
func (f *Job) countAttempts(c *sim.Cluster, exported []*pod.Pod) {
	restarts := map[string]int64{} // the latest count of each known pod, by name
	for _, p := range exported {
		restarts[p.Name] = p.Status.Restarts()
	}
	c.Watch(func(e sim.WatchEvent) {
		p, ok := e.Object.(*pod.Pod)
		if !ok {
			return
		}
		before, known := restarts[p.Name]
		if !known {
			f.NewPods++
		}
		after := max(before, p.Status.Restarts())
		restarts[p.Name] = after
		f.NewRestarts += int(after - before)
		if f.Next.IsZero() && f.newAttempts() > 0 {
			f.Next = c.Now()
		}
	})
}

// newAttempts returns how many pods are created and containers restarted after the present.
func (f *Job) newAttempts() int { return f.NewPods + f.NewRestarts }

// decisionOf returns the condition that has decided a Job's outcome, or nil if there is none.
func decisionOf(j *job.Job) *job.Condition {
	for i, c := range j.Status.Conditions {
		decides := c.Type == job.FailureTarget || c.Type == job.SuccessCriteriaMet
		if decides && j.Status.IsTrue(c.Type) {
			return &j.Status.Conditions[i]
		}
	}
	return nil
}

// setOutcome copies the name and the outcome of j to f.
func (f *Job) setOutcome(j *job.Job) {
	f.Namespace = j.Namespace
	f.Name = j.Name
	f.FailedIndexes = field.ValueOr(j.Status.FailedIndexes, "")
	finished := j.Status.FinishedCondition()
	switch {
	case finished != nil:
		f.Status = finished.Type
		f.Reason = finished.Reason
		f.End = finished.LastTransitionTime
	case field.ValueOr(j.Spec.Suspend, false):
		f.Status = job.Suspended
	default:
		f.Status = sim.JobRunning
	}
}

// draw adds the Job timeline recorded by r to picture, with a marker for the current time.
func (s *simulator) draw(picture *timeline.Picture, r *timeline.Recorder) {
	recorded := r.Picture()
	picture.Start = recorded.Start
	picture.End = max(picture.End, recorded.End)
	picture.Nodes = recorded.Nodes
	now := timeline.Mark{Kind: timeline.MarkNow, At: s.now.Sub(recorded.Start), Label: "now", Why: "the present; everything later is simulated"}
	for _, g := range recorded.Groups {
		g.Own.Marks = append(g.Own.Marks, now)
		slices.SortStableFunc(g.Own.Marks, func(x, y timeline.Mark) int { return cmp.Compare(x.At, y.At) })
		picture.Groups = append(picture.Groups, g)
	}
}

// nextRun predicts a CronJob's next run, and sets f.Scheduled, f.Skipped and f.Next. It returns the
// scheduled time of the next Job, or zero if there is none. jobs are the CronJob's unfinished Jobs.
// If the next Job replaces them, nextRun sets their replacedAt.
func (s *simulator) nextRun(f *CronJob, seen *diagnosis.CronSnapshot, jobs []*exportedJob) (slot time.Time, err error) {
	obstacle := seen.Obstacle.Kind
	if obstacle != diagnosis.Suspended {
		f.Scheduled = seen.Schedule.Next(s.now).UTC()
	}
	if f.Scheduled.IsZero() {
		return time.Time{}, nil
	}
	switch obstacle {
	case "", diagnosis.HeldBack: // only a simulation can tell
	case diagnosis.AwaitsNextSync: // the cause is unknown, and so is its effect on the next run
		return time.Time{}, nil
	default:
		f.Skipped = true
		return time.Time{}, nil
	}

	f.Next, slot, err = s.simulateNextJob(seen, jobs, f.Scheduled.Sub(s.now)+horizon)
	if err != nil {
		return slot, err
	}
	f.Skipped = f.Next.IsZero() || slot.After(f.Scheduled)
	if seen.Spec.ConcurrencyPolicy == cronjob.ReplaceConcurrent {
		for _, j := range jobs {
			j.replacedAt = f.Next
		}
	}
	return slot, nil
}

// simulateNextJob simulates a CronJob with its unfinished Jobs until it creates another Job. It returns
// when that Job is created, and its scheduled time. Both are zero if no Job is created within limit.
func (s *simulator) simulateNextJob(seen *diagnosis.CronSnapshot, jobs []*exportedJob, limit time.Duration) (created, slot time.Time, err error) {
	c, _, err := s.start(0, limit, s.adaptCronJob(seen), jobs...)
	if err != nil {
		return created, slot, err
	}
	c.Watch(func(e sim.WatchEvent) {
		if j, ok := e.Object.(*job.Job); ok && e.Type == sim.Added {
			created = j.CreationTimestamp
			slot, _ = cronjob.SlotOf(j.ObjectMeta)
		}
	})
	err = c.RunUntil(func(*sim.Cluster) bool { return !created.IsZero() })
	if sim.IsBound(err) {
		err = nil
	}
	return created, slot, err
}

// adaptCronJob returns a copy of an exported CronJob that a simulated cluster accepts.
func (s *simulator) adaptCronJob(seen *diagnosis.CronSnapshot) *cronjob.CronJob {
	cj := *seen.CronJob
	// An old CronJob may have a time zone in its schedule, but the API server refuses that in a new one.
	firstWord, rest, _ := strings.Cut(cj.Spec.Schedule, " ")
	if strings.Contains(firstWord, "TZ=") {
		cj.Spec.Schedule = strings.TrimSpace(rest)
		cj.Spec.TimeZone = new(seen.Schedule.Location().String())
	}
	// If the real controller uses another time zone, a past time of the schedule in UTC is no missed run.
	if seen.OtherZone {
		cj.Status.LastScheduleTime = &s.now
	}
	return &cj
}
