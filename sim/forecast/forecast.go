// Package forecast predicts what a Job in a real cluster will do next. [Read] imports the objects
// that kubectl get prints into a simulated cluster, and runs that cluster from the present. It
// never connects to a real cluster. An export does not show everything that the controllers know;
// docs/forecast.md lists what is missing.
package forecast

import (
	"cmp"
	"fmt"
	"io"
	"time"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/sweep"
	"github.com/jobsim/jobsim/sim/timeline"
	"github.com/jobsim/jobsim/sim/workload"
)

// Options configures [Read]. The zero value is ready to use.
type Options struct {
	// Now is the present. If it is zero, the latest time in the input is used. The text of the
	// forecast shows times in Now's location.
	Now time.Time
	// Workload says what the containers do. Attempts are numbered from the start of the Job. If
	// Workload is nil, each container ends as most of its earlier runs did. A container without such
	// a run follows its command, if [workload.FromCommand] understands it. Otherwise it keeps running
	// if the export shows that it has started, and else succeeds after [workload.DefaultRunTime].
	Workload workload.Workload
	// AllowUnmatched treats a container for which Workload has no entry as if Workload were nil.
	// Otherwise such a container is a [workload.UnmatchedError].
	AllowUnmatched bool
}

// Forecast describes the future of the exported Jobs and CronJobs.
type Forecast struct {
	// Now is the present. NowInferred reports whether it is the latest time in the input.
	Now         time.Time `json:"now"`
	NowInferred bool      `json:"nowInferred"`
	// Jobs and CronJobs are in creation order.
	Jobs     []Job     `json:"jobs,omitempty"`
	CronJobs []CronJob `json:"cronJobs,omitempty"`
	// Timeline shows the past and future of the unfinished Jobs.
	Timeline *timeline.Picture `json:"-"`
}

// Job is the forecast for one Job. If the workload is random, Odds comes from many simulations, and
// the other fields describe one of them.
type Job struct {
	// Namespace and Name identify the Job.
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	// Finished reports whether the Job had already finished when it was exported.
	Finished bool `json:"finished"`
	// Next is when the next pod is created or container is restarted, or zero if neither happens.
	Next time.Time `json:"next,omitzero"`
	// NewPods and NewRestarts count the pods and the container restarts after the present.
	NewPods     int `json:"newPods"`
	NewRestarts int `json:"newRestarts"`
	// Status and Reason are the outcome, as in sim.Result. Status is Running if the Job does not end.
	Status job.ConditionType `json:"status"`
	Reason string            `json:"reason,omitempty"`
	// FailedIndexes lists the completion indexes that fail, such as "1,3-5".
	FailedIndexes string `json:"failedIndexes,omitempty"`
	// End is when the Job finishes or is deleted, or zero if neither happens within 30 days.
	End time.Time `json:"end,omitzero"`
	// Odds is the probability that the Job completes. It is nil unless the workload is random.
	Odds *sweep.Odds `json:"odds,omitempty"`
	// Explanation holds the forecast as lines of text. Their wording may change between releases.
	Explanation []string `json:"explanation"`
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
	// Next is when the next Job is created, or zero if there is none.
	Next time.Time `json:"next,omitzero"`
	// Explanation holds the forecast as lines of text. Their wording may change between releases.
	Explanation []string `json:"explanation"`
}

// maxSkew is how far the cluster's clock may be ahead of [Options.Now].
const maxSkew = time.Minute

// Read makes a forecast from the output of kubectl get cronjobs,jobs,pods with -o yaml or -o json.
// It ignores other kinds, and pods that belong to none of the Jobs. If an object appears twice, the
// last copy is used. Read returns an error if there is no Job or CronJob.
func Read(o Options, exports ...io.Reader) (*Forecast, error) {
	e, err := readExport(exports, o)
	if err != nil {
		return nil, err
	}
	f := &Forecast{Now: cmp.Or(o.Now, e.latest.UTC()), NowInferred: o.Now.IsZero()}
	if ahead := e.latest.Sub(f.Now); ahead > maxSkew {
		return nil, fmt.Errorf("the present, %s, is before the latest time in the input, %s", f.Now.Format(time.RFC3339), e.latest.Format(time.RFC3339))
	} else if ahead > 0 {
		f.Now = f.Now.Add(ahead)
	}
	s := &simulator{export: e, now: f.Now, workload: o.Workload, allowUnmatched: o.AllowUnmatched}
	f.CronJobs = make([]CronJob, len(e.cronJobs))
	for i, c := range e.cronJobs {
		if f.CronJobs[i], err = s.nextRun(c); err != nil {
			return nil, err
		}
	}
	f.Jobs, f.Timeline = make([]Job, len(e.jobs)), &timeline.Picture{}
	for i, j := range e.jobs {
		if f.Jobs[i], err = s.forecast(j, f.Timeline); err != nil {
			return nil, err
		}
		f.Jobs[i].Explanation = s.describe(&f.Jobs[i], j)
	}
	return f, nil
}
