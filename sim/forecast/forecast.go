// Package forecast predicts what a Job in a real cluster will do next. It takes the objects that
// kubectl get prints, imports them into a simulated cluster, and runs that cluster from the
// present. It never connects to a real cluster.
//
// Use [Read] to parse the objects and [From] to make the forecast. An export does not show
// everything that the controllers know; docs/forecast.md lists what is missing.
package forecast

import (
	"cmp"
	"fmt"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/timeline"
	"github.com/jobsim/jobsim/sim/workload"
)

// Options configures [From]. The zero value is ready to use.
type Options struct {
	// Now is the present. If it is zero, the latest time in the objects is used. The text of the
	// forecast shows times in Now's location.
	Now time.Time
	// Workload says what the containers do. Attempts are numbered from the start of the Job. If
	// Workload is nil, each container ends as most of its earlier runs did.
	Workload workload.Workload
	// Timeline requests [Forecast.Timeline].
	Timeline bool
}

// Forecast describes the present and future of the exported Jobs and CronJobs.
type Forecast struct {
	// Now is the present. NowInferred reports whether it is the latest time in the input.
	Now         time.Time `json:"now"`
	NowInferred bool      `json:"nowInferred"`
	// Jobs are in creation order, and CronJobs are in input order.
	Jobs     []Job     `json:"jobs,omitempty"`
	CronJobs []CronJob `json:"cronJobs,omitempty"`
	// Timeline shows the past and future of the Jobs. It is nil unless [Options.Timeline] is set.
	Timeline *timeline.Picture `json:"-"`
}

// Job is the forecast for one Job. If the workload is random, Next and End are one possible
// course, and Odds summarizes many.
type Job struct {
	// Namespace and Name identify the Job.
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	// Finished reports whether the Job had already finished when it was exported.
	Finished bool `json:"finished"`
	// Failed is the number of failed pods so far, and Restarts is the number of container restarts
	// in the active pods. Each is compared with BackoffLimit, the Job's spec.backoffLimit.
	Failed       int `json:"failed"`
	Restarts     int `json:"restarts"`
	BackoffLimit int `json:"backoffLimit"`
	// Next is the next attempt, or nil if there will be none.
	Next *Attempt `json:"next,omitempty"`
	// End is the outcome of the Job.
	End End `json:"end"`
	// Odds is nil unless the workload is random.
	Odds *Odds `json:"odds,omitempty"`
	// Explanation holds the forecast as sentences. Notes say what the export does not show. The
	// wording of both may change between releases.
	Explanation []string `json:"explanation"`
	Notes       []string `json:"notes,omitempty"`
}

// Attempt is the creation of a pod, or the restart of a container.
type Attempt struct {
	// At is when the attempt is due.
	At time.Time `json:"at"`
	// Pod and Container name the container that restarts. They are empty for a new pod.
	Pod       string `json:"pod,omitempty"`
	Container string `json:"container,omitempty"`
	// Index is the pod's completion index, or -1 if it has none.
	Index int `json:"index"`
}

// End is the outcome of a Job.
type End struct {
	// Status and Reason are as in sim.Result. Status is Running if the Job does not end.
	Status job.ConditionType `json:"status"`
	Reason string            `json:"reason,omitempty"`
	// At is when the Job finishes or is deleted, or zero if neither happens.
	At time.Time `json:"at,omitzero"`
	// NewPods and NewRestarts count the pods and the container restarts after the present.
	NewPods     int `json:"newPods"`
	NewRestarts int `json:"newRestarts"`
	// FailedIndexes lists the completion indexes that fail, such as "1,3-5".
	FailedIndexes string `json:"failedIndexes,omitempty"`
}

// Odds summarizes many simulations of a Job with a random workload.
type Odds struct {
	// Runs is the number of simulations, and Complete is the share in which the Job completes.
	Runs     int        `json:"runs"`
	Complete sweep.Odds `json:"complete"`
	// Median and P95 are the times by which the Job has ended in 50% and 95% of the simulations.
	// They are zero if it ends in too few of them.
	Median time.Time `json:"median,omitzero"`
	P95    time.Time `json:"p95,omitzero"`
}

// CronJob is the forecast for one CronJob.
type CronJob struct {
	// Namespace and Name identify the CronJob.
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	// Scheduled is the next scheduled time, or zero if the CronJob is suspended or has none.
	// Skipped reports whether that time gets no Job.
	Scheduled time.Time `json:"scheduled,omitzero"`
	Skipped   bool      `json:"skipped"`
	// NextJob is when the next Job is created, and NextJobFor is that Job's scheduled time. Both are
	// zero if there is no such Job.
	NextJob    time.Time `json:"nextJob,omitzero"`
	NextJobFor time.Time `json:"nextJobFor,omitzero"`
	// Explanation holds the forecast as sentences. Their wording may change between releases.
	Explanation []string `json:"explanation"`
}

// maxSkew is how far the cluster's clock may be ahead of [Options.Now].
const maxSkew = time.Minute

// From makes a forecast from exported objects, which it does not modify. It ignores pods that
// belong to none of the Jobs. It returns an error if there is no Job or CronJob.
func From(objects []jobsim.Object, o Options) (*Forecast, error) {
	e, err := newExport(objects)
	if err != nil {
		return nil, err
	}
	f := &Forecast{Now: cmp.Or(o.Now, e.latest.UTC()), NowInferred: o.Now.IsZero()}
	if ahead := e.latest.Sub(f.Now); ahead > maxSkew {
		return nil, fmt.Errorf("the present, %s, is before the latest time in the input, %s", f.Now.Format(time.RFC3339), e.latest.Format(time.RFC3339))
	} else if ahead > 0 {
		f.Now = f.Now.Add(ahead)
	}
	s := &simulator{export: e, now: f.Now, workload: o.Workload}
	for _, c := range e.cronJobs {
		next, err := s.nextRun(c)
		if err != nil {
			return nil, err
		}
		f.CronJobs = append(f.CronJobs, next)
	}
	first, err := s.run(0, o.Timeline)
	if err != nil {
		return nil, err
	}
	f.Jobs, f.Timeline = first.jobs, first.picture
	if first.random {
		if err := s.addOdds(f.Jobs, first.steps); err != nil {
			return nil, err
		}
	}
	for i, j := range e.jobs {
		s.describe(&f.Jobs[i], j, first)
	}
	return f, nil
}
