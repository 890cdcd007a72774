package simtest

import (
	"errors"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/crontimes"
	"github.com/jobsim/jobsim/internal/search/casetest"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
)

// A CronJob's program may need several runs to recover, as when a lease must expire. If a case ends without a complete
// Job, the search therefore repeats it with a sequel: sequelRuns further runs, a pause, and one more run. The pause
// lets a long lease expire under a frequent schedule, without the cost of all the runs in between.
const (
	sequelRuns  = 24
	sequelPause = 24 * time.Hour
)

// A sequel is the part of a repeated case that follows its usual end. It is over as soon as a Job completes.
type sequel struct {
	usual    usualRun
	hasBegun bool
	isOver   bool
	recovers bool   // a Job has completed
	problem  string // if none has, the result of describeMissingRecovery at the end
}

// runSequel repeats the named case with a sequel, and returns that sequel. If it neither recovers nor has a
// problem, it shows nothing, for example because the program did not start again.
func (x *programSearch) runSequel(name string) (*sequel, error) {
	s := &sequel{usual: *x.usual}
	cr, err := x.runAside(name, s)
	if err != nil {
		return nil, err
	}
	if hang, ok := errors.AsType[hangError](cr.abortErr); ok && s.hasBegun {
		s.problem = "In a later run, " + hang.Error()
	}
	return s, nil
}

// laterRunsWork reports whether a later run completes if nothing is disrupted. If none does, the test's fakes
// may serve only the runs that the scenario asks for, so a failed sequel proves nothing.
func (x *programSearch) laterRunsWork() (bool, error) {
	if x.usualSequel == nil {
		s, err := x.runSequel(undisturbed)
		if err != nil {
			return false, err
		}
		x.usualSequel = s
	}
	return x.usualSequel.recovers, nil
}

// runAside runs the named case without Program.Check, and with the sequel s unless that is nil. The run is no
// result of the search, and its assertions are ignored. It returns an error if the search must stop.
func (x *programSearch) runAside(name string, s *sequel) (cr *caseRun, err error) {
	current := x.current
	defer func() { x.current = current }()
	search := x.search
	search.Case, search.Progress = name, nil
	search.Run = func(trial *explore.Trial) error {
		cr = x.newCaseRun(trial)
		cr.isAside, cr.sequel = true, s
		cr.findings = new(x.findings) // what this run learns must not reach the report, or select further cases
		cr.offers, cr.remarks, cr.untimedServers = map[offer]int{}, map[string]bool{}, map[string]bool{}
		cr.brokers.areLong = current.brokers.areLong
		var stuck *stuckError
		stuck, err = x.play(cr)
		cr.mu.Lock()
		defer cr.mu.Unlock()
		cr.abandon()
		if errors.Is(cr.abortErr, errUnfinished) || stuck != nil && stuck.cause == outOfTime {
			err = casetest.ErrOutOfTime
		}
		return nil
	}
	_, searchErr := search.Explore(x.t.Context())
	if cr == nil {
		return nil, searchErr
	}
	return cr, err
}

// continueSequel is called in each iteration of the driver, until the case is over. It begins cr.sequel at the
// usual end of the case, and reports whether the sequel is over.
func (cr *caseRun) continueSequel() (isOver bool) {
	if s := cr.sequel; !s.hasBegun && cr.allRunsAreOver() {
		s.hasBegun = true
		cr.startsBeforeDisruption = len(cr.starts) // only the starts of the sequel count
		cr.planSequel()
	}
	return cr.sequel.isOver
}

// planSequel arranges the pause and the end of cr.sequel.
func (cr *caseRun) planSequel() {
	s, c := cr.sequel, cr.cluster
	c.Watch(func(e sim.WatchEvent) {
		j, ok := e.Object.(*job.Job)
		if !ok || !cr.isOwnJob(j) || !j.Status.IsTrue(job.Complete) {
			return
		}
		if isCleanUp := e.Type == sim.Deleted || j.DeletionTimestamp != nil; !isCleanUp { // of a Job from before the sequel
			s.recovers, s.isOver = true, true
		}
	})
	scheduledAfter := func(t time.Time, n int) []time.Time {
		return crontimes.Scheduled(cr.config.CronJobController, cr.cronJob(), t, t.Add(sim.DefaultMaxTime/2), n)
	}
	times := append([]time.Time{c.Now()}, scheduledAfter(c.Now(), sequelRuns+1)...)
	last := times[len(times)-1]
	if hasAllRuns := len(times) > sequelRuns+1; hasAllRuns {
		afterPause := scheduledAfter(last.Add(sequelPause), 2)
		c.At(last.Sub(c.Start())-time.Second, cr.pauseSchedule)
		c.At(afterPause[0].Sub(c.Start()), func(*sim.Cluster) error { return cr.setSuspend(false) })
		last = afterPause[1]
	}
	c.At(last.Sub(c.Start())+2*s.usual.jobTime, func(*sim.Cluster) error {
		s.problem, s.isOver = cr.describeMissingRecovery(s.usual.runTime), true
		return nil
	})
}

// pauseSchedule suspends the CronJob just before a scheduled time. If the run of that time would have replaced a
// Job, that Job is deleted, so that it gets no more time than it would on a cluster.
func (cr *caseRun) pauseSchedule(c *sim.Cluster) error {
	for _, j := range c.Jobs(cr.jobID.Namespace) {
		if cr.replacesRuns() && cr.isOwnJob(j) && !j.Status.Finished() {
			if err := c.DeleteJob(j.Namespace, j.Name, jobsim.PropagateBackground); err != nil {
				return err
			}
		}
	}
	return cr.setSuspend(true)
}

func (cr *caseRun) setSuspend(suspend bool) error {
	return cr.cluster.UpdateCronJob(cr.jobID.Namespace, cr.jobID.Name, func(c *cronjob.CronJob) { c.Spec.Suspend = &suspend })
}

// isOwnJob reports whether the program's CronJob has created j.
func (cr *caseRun) isOwnJob(j *job.Job) bool {
	owner := j.ControllerOf()
	return owner != nil && owner.Kind == cronjob.Kind && owner.Name == cr.jobID.Name && j.Namespace == cr.jobID.Namespace
}
