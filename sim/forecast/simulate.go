package forecast

import (
	"errors"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/timeline"
	"github.com/jobsim/jobsim/sim/workload"
)

const (
	// horizon is how far a simulation looks ahead.
	horizon = 30 * 24 * time.Hour
	// The odds come from maxRuns simulations, or from fewer if those would exceed stepBudget steps.
	minRuns, maxRuns = 20, 1000
	stepBudget       = 500_000
	// stepsPerImport is roughly what it costs to import a pod.
	stepsPerImport = 5
)

// simulator continues an export from the present.
type simulator struct {
	*export
	now      time.Time
	workload workload.Workload // nil if attempts go on as they have
}

// start returns a cluster with the given Jobs. Their owner references are removed, except those to
// the CronJob owner, which may be nil.
func (s *simulator) start(cfg sim.Config, jobs []*exportedJob, owner *cronjob.CronJob) (*sim.Cluster, *attempts, error) {
	w := &attempts{export: s.export, now: s.now}
	var err error
	if s.workload != nil {
		if w.given, err = workload.Start(s.workload); err != nil {
			return nil, nil, err
		}
	}
	cfg.Start, cfg.Workload = s.now.UTC(), w
	c, err := sim.New(cfg)
	if err == nil && owner != nil {
		_, err = sim.Import(c, owner)
	}
	if err != nil {
		return nil, nil, err
	}
	for _, j := range jobs {
		imported, pods := *j.Job, slices.Clone(j.pods)
		if owner == nil {
			imported.OwnerReferences = nil
		}
		for i, p := range pods {
			if s.workload == nil && unschedulable(p) != "" {
				pinned := *p
				pinned.Spec.NodeSelector = map[string]string{"kubernetes.io/hostname": "none"}
				pods[i] = &pinned
			}
		}
		if err := c.Resume(&imported, pods...); err != nil {
			return nil, nil, err
		}
	}
	return c, w, nil
}

// course is the result of one simulation.
type course struct {
	jobs    []Job // parallel to export.jobs; only Next and End are set
	picture *timeline.Picture
	steps   int
	random  bool
	cutAt   time.Time // when the simulation reached a limit, or zero
}

// run simulates all Jobs until nothing more happens.
func (s *simulator) run(seed uint64, draw bool) (*course, error) {
	c, w, err := s.start(sim.Config{Seed: seed, MaxTime: horizon}, s.jobs, nil)
	if err != nil {
		return nil, err
	}
	r := &course{jobs: make([]Job, len(s.jobs))}
	byKey, restarts := map[key]*Job{}, map[[3]string]int32{}
	for i, j := range s.jobs {
		f := &r.jobs[i]
		byKey[keyOf(&j.ObjectMeta)] = f
		f.End.Status = sim.JobRunning
		f.observeJob(j.Job)
		r.steps += stepsPerImport * len(j.pods)
		for _, p := range j.pods {
			new(Job).observePod(p, restarts, s.now)
		}
		if !j.replacedAt.IsZero() {
			c.At(j.replacedAt.Sub(s.now), func(c *sim.Cluster) error {
				if !f.End.At.IsZero() {
					return nil
				}
				return c.DeleteJob(j.Namespace, j.Name, jobsim.PropagateBackground)
			})
		}
	}
	var recorder *timeline.Recorder
	if draw {
		recorder = timeline.Record(c)
	}
	c.Watch(func(e sim.WatchEvent) {
		switch o := e.Object.(type) {
		case *job.Job:
			f := byKey[keyOf(&o.ObjectMeta)]
			if f.observeJob(o); e.Type == sim.Deleted && f.End.At.IsZero() {
				f.End.Status, f.End.At = sim.JobDeleted, c.Now()
			}
		case *pod.Pod:
			if ref := o.ControllerOf(); ref != nil {
				f := byKey[key{o.Namespace, ref.Name}]
				if e.Type == sim.Added {
					f.attempt(&f.End.NewPods, Attempt{At: c.Now(), Index: job.CompletionIndex(o)})
				}
				f.observePod(o, restarts, c.Now())
			}
		}
	})
	for done := false; !done && err == nil && slices.ContainsFunc(r.jobs, func(f Job) bool { return f.End.At.IsZero() }); r.steps++ {
		if done, err = c.Done(); !done {
			err = c.Step()
		}
	}
	r.random = w.random
	if _, cut := errors.AsType[*sim.BoundError](err); cut {
		r.cutAt = c.Now()
	}
	if draw {
		r.picture = recorder.PictureWithPast()
	}
	return r, unlessEndless(err)
}

// unlessEndless returns err, or nil if err says only that the simulation would go on or wait forever.
func unlessEndless(err error) error {
	if sim.IsBound(err) {
		return nil
	}
	return err
}

func (f *Job) observeJob(j *job.Job) {
	f.End.FailedIndexes = field.ValueOr(j.Status.FailedIndexes, "")
	if c := j.Status.FinishedCondition(); c != nil {
		f.End.Status, f.End.Reason, f.End.At = c.Type, c.Reason, c.LastTransitionTime
	} else if field.ValueOr(j.Spec.Suspend, false) {
		f.End.Status = job.Suspended
	}
}

// observePod counts the restarts since the pod's previous revision, whose counts are in seen.
func (f *Job) observePod(p *pod.Pod, seen map[[3]string]int32, now time.Time) {
	for s := range p.Status.AllContainers() {
		if k := [3]string{p.Namespace, p.Name, s.Name}; s.RestartCount > seen[k] {
			seen[k] = s.RestartCount
			f.attempt(&f.End.NewRestarts, Attempt{At: now, Pod: p.Name, Container: s.Name, Index: job.CompletionIndex(p)})
		}
	}
}

func (f *Job) attempt(count *int, a Attempt) {
	if *count++; f.Next == nil {
		f.Next = &a
	}
}

// addOdds sets the odds of the unfinished Jobs. One simulation takes about the given steps.
func (s *simulator) addOdds(jobs []Job, steps int) error {
	runs := min(maxRuns, max(minRuns, stepBudget/max(1, steps)))
	complete, ends := make([]int64, len(jobs)), make([][]time.Time, len(jobs))
	for n := range runs {
		r, err := s.run(sweep.SeedOf(0, int64(n)), false)
		if err != nil {
			return err
		}
		for i, f := range r.jobs {
			if f.End.Status == job.Complete {
				complete[i]++
			}
			if !f.End.At.IsZero() {
				ends[i] = append(ends[i], f.End.At)
			}
		}
	}
	for i, j := range s.jobs {
		if !j.Status.Finished() {
			slices.SortFunc(ends[i], time.Time.Compare)
			all := append(ends[i], make([]time.Time, runs-len(ends[i]))...)
			jobs[i].Odds = &Odds{runs, sweep.NewOdds(complete[i], int64(runs)), all[(runs-1)/2], all[(runs*95-1)/100]}
		}
	}
	return nil
}

// nextRun simulates a CronJob with its Jobs until it creates another Job.
func (s *simulator) nextRun(cj *cronjob.CronJob) (CronJob, error) {
	f := CronJob{Namespace: cj.Namespace, Name: cj.Name}
	jobs := slices.DeleteFunc(slices.Clone(s.jobs), func(j *exportedJob) bool { return j.cronJob != cj })
	if schedule, err := (cronjob.Controller{}).Schedule(cj); err == nil && !field.ValueOr(cj.Spec.Suspend, false) {
		f.Scheduled = schedule.Next(s.now).UTC()
	}
	c, _, err := s.start(sim.Config{MaxTime: max(0, f.Scheduled.Sub(s.now)) + horizon}, jobs, cj)
	if err != nil {
		return f, err
	}
	c.Watch(func(e sim.WatchEvent) {
		if j, ok := e.Object.(*job.Job); ok && e.Type == sim.Added {
			slot, _ := cronjob.SlotOf(j.ObjectMeta)
			f.NextJob, f.NextJobFor = j.CreationTimestamp, slot.UTC()
		}
	})
	if !f.Scheduled.IsZero() {
		err = unlessEndless(c.RunUntil(func(*sim.Cluster) bool { return !f.NextJob.IsZero() }))
		f.Skipped = f.NextJob.IsZero() || f.NextJobFor.After(f.Scheduled)
	}
	for _, j := range jobs {
		if cj.Spec.ConcurrencyPolicy == cronjob.ReplaceConcurrent {
			j.replacedAt = f.NextJob
		}
	}
	f.Explanation = s.describeCronJob(f, cj)
	return f, err
}
