package forecast

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/internal/resume"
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
)

// simulator continues an export from the present.
type simulator struct {
	*export
	now      time.Time
	workload workload.Workload // nil if attempts go on as they have
	random   bool              // the workload has used a random number
	steps    int               // in all simulations so far
	cutAt    time.Time         // when the first simulation reached a limit, or zero
}

// start returns a cluster whose clock has advanced from cfg.Start to the present. It has the
// unfinished Jobs of the CronJob owner, or all unfinished Jobs without their owners if owner is nil.
func (s *simulator) start(cfg sim.Config, owner *cronjob.CronJob) (c *sim.Cluster, err error) {
	w := attempts{simulator: s}
	if s.workload != nil {
		if w.given, err = workload.Start(s.workload); err != nil {
			return nil, err
		}
	}
	cfg.Workload, cfg.MaxTime = w, cfg.MaxTime+s.now.Sub(cfg.Start)
	if c, err = sim.New(cfg); err != nil {
		return nil, err
	}
	if err = c.RunFor(s.now.Sub(cfg.Start)); err == nil && owner != nil {
		_, err = sim.Import(c, owner)
	}
	for _, j := range s.jobs {
		if err != nil || j.Status.Finished() || owner != nil && !j.belongsTo(owner) {
			continue
		}
		imported, pods := *j.Job, slices.Clone(j.pods)
		if owner == nil {
			imported.OwnerReferences = nil
		}
		for i, p := range pods {
			if s.workload == nil && unschedulable(p) != "" {
				pods[i] = new(*p)
				pods[i].Spec.NodeSelector = map[string]string{"kubernetes.io/hostname": "none"}
			}
		}
		err = resume.Job(c, &imported, pods)
	}
	return c, err
}

func (j *exportedJob) belongsTo(c *cronjob.CronJob) bool {
	ref := j.ControllerOf()
	return ref != nil && ref.UID == c.UID && ref.Name == c.Name
}

// run simulates all Jobs until nothing more happens. The result is parallel to s.jobs.
func (s *simulator) run(seed uint64, draw bool) (jobs []Job, picture *timeline.Picture, err error) {
	cfg := sim.Config{Seed: seed, Start: s.now.UTC(), MaxTime: horizon}
	if i := slices.IndexFunc(s.jobs, func(j *exportedJob) bool { return !j.Status.Finished() }); i >= 0 {
		cfg.Start = s.jobs[i].CreationTimestamp.UTC() // a timeline begins at the start of its cluster
	}
	c, err := s.start(cfg, nil)
	if err != nil {
		return nil, nil, err
	}
	jobs = s.watch(c)
	var recorder *timeline.Recorder
	if draw {
		recorder = timeline.Record(c)
	}
	for done := false; !done && err == nil && slices.ContainsFunc(jobs, func(f Job) bool { return f.End.IsZero() }); s.steps++ {
		if done, err = c.Done(); !done {
			err = c.Step()
		}
	}
	if draw {
		picture = s.markNow(recorder.Picture())
		if _, cut := errors.AsType[*sim.BoundError](err); cut {
			s.cutAt = c.Now()
		}
	}
	return jobs, picture, unlessEndless(err)
}

// watch returns forecasts that follow the Jobs in c. It also schedules the replacement of Jobs.
func (s *simulator) watch(c *sim.Cluster) []Job {
	jobs := make([]Job, len(s.jobs))
	byKey, restarts := map[key]*Job{}, map[key]int64{}
	for i, j := range s.jobs {
		f := &jobs[i]
		*f = Job{Namespace: j.Namespace, Name: j.Name, Finished: j.Status.Finished(), Status: sim.JobRunning}
		f.observe(j.Job)
		byKey[key{j.Namespace, j.Name}] = f
		s.steps += 5 * len(j.pods) // roughly what the import costs
		for _, p := range j.pods {
			restarts[key{p.Namespace, p.Name}] = p.Status.Restarts()
		}
		if !j.replacedAt.IsZero() {
			c.At(j.replacedAt.Sub(c.Start()), func(c *sim.Cluster) error {
				if !f.End.IsZero() {
					return nil
				}
				f.Status, f.End = sim.JobDeleted, c.Now()
				return c.DeleteJob(j.Namespace, j.Name, jobsim.PropagateBackground)
			})
		}
	}
	c.Watch(func(e sim.WatchEvent) {
		switch o := e.Object.(type) {
		case *job.Job:
			byKey[key{o.Namespace, o.Name}].observe(o)
		case *pod.Pod:
			if o.ControllerOf() == nil { // the Job has released the pod
				return
			}
			f, k := byKey[key{o.Namespace, o.ControllerOf().Name}], key{o.Namespace, o.Name}
			if e.Type == sim.Added {
				f.NewPods++
			}
			if n := o.Status.Restarts() - restarts[k]; n > 0 {
				f.NewRestarts += int(n)
				restarts[k] += n
			}
			if f.Next.IsZero() && f.NewPods+f.NewRestarts > 0 {
				f.Next = c.Now()
			}
		}
	})
	return jobs
}

func (f *Job) observe(j *job.Job) {
	f.FailedIndexes = field.ValueOr(j.Status.FailedIndexes, "")
	if c := j.Status.FinishedCondition(); c != nil {
		f.Status, f.Reason, f.End = c.Type, c.Reason, c.LastTransitionTime
	} else if field.ValueOr(j.Spec.Suspend, false) && f.End.IsZero() {
		f.Status = job.Suspended
	}
}

// markNow draws a line at the present through each Job.
func (s *simulator) markNow(p *timeline.Picture) *timeline.Picture {
	now := timeline.Mark{Kind: timeline.MarkNow, At: s.now.Sub(p.Start), Label: "now", Why: "the present; everything later is simulated"}
	for i := range p.Groups {
		own := &p.Groups[i].Own
		own.Marks = append(own.Marks, now)
		slices.SortStableFunc(own.Marks, func(x, y timeline.Mark) int { return cmp.Compare(x.At, y.At) })
	}
	return p
}

// unlessEndless returns err, or nil if err says only that the simulation would go on or wait forever.
func unlessEndless(err error) error {
	if sim.IsBound(err) {
		return nil
	}
	return err
}

// addOdds sets the odds of the unfinished Jobs.
func (s *simulator) addOdds(jobs []Job) error {
	complete, runs := make([]int64, len(jobs)), int64(0)
	for ; runs < minRuns || runs < maxRuns && s.steps < stepBudget; runs++ {
		sample, _, err := s.run(sweep.SeedOf(0, runs), false)
		if err != nil {
			return err
		}
		for i, f := range sample {
			if f.Status == job.Complete {
				complete[i]++
			}
		}
	}
	for i, n := range complete {
		if !jobs[i].Finished {
			jobs[i].Odds = new(sweep.NewOdds(n, runs))
		}
	}
	return nil
}

// nextRun simulates a CronJob with its Jobs until it creates another Job.
func (s *simulator) nextRun(cj *cronjob.CronJob) (CronJob, error) {
	f := CronJob{Namespace: cj.Namespace, Name: cj.Name}
	var slot time.Time // the scheduled time of the next Job
	if schedule, err := (cronjob.Controller{}).Schedule(cj); err == nil && !field.ValueOr(cj.Spec.Suspend, false) {
		f.Scheduled = schedule.Next(s.now).UTC()
	}
	c, err := s.start(sim.Config{Start: s.now.UTC(), MaxTime: max(0, f.Scheduled.Sub(s.now)) + horizon}, cj)
	if err == nil && !f.Scheduled.IsZero() {
		c.Watch(func(e sim.WatchEvent) {
			if j, ok := e.Object.(*job.Job); ok && e.Type == sim.Added {
				f.Next = j.CreationTimestamp
				slot, _ = cronjob.SlotOf(j.ObjectMeta)
			}
		})
		err = unlessEndless(c.RunUntil(func(*sim.Cluster) bool { return !f.Next.IsZero() }))
		f.Skipped = f.Next.IsZero() || slot.After(f.Scheduled)
	}
	for _, j := range s.jobs {
		if cj.Spec.ConcurrencyPolicy == cronjob.ReplaceConcurrent && j.belongsTo(cj) {
			j.replacedAt = f.Next
		}
	}
	f.Explanation = s.describeCronJob(f, cj, slot)
	return f, err
}
