// Package forecast explains why a Job in a real cluster failed or is stuck, and predicts what it will
// do next. [Read] imports the objects that kubectl get prints into a simulated cluster, and runs that
// cluster from the present. It never connects to a real cluster. An export does not show everything
// that the controllers know; docs/forecast.md lists what is missing.
package forecast

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
	"github.com/jobsim/jobsim/sim/internal/history"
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
	// MissingJobs describes the Jobs of which only pods are in the input, in order of their names.
	MissingJobs []MissingJob `json:"missingJobs,omitempty"`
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
	// Cause is what holds the Job up or, failing that, the main reason why its attempts have failed.
	// It is nil if the export shows neither.
	Cause *Cause `json:"cause,omitempty"`
	// IfFixed reports whether the forecast assumes that whatever holds the Job up is fixed now.
	IfFixed bool `json:"ifFixed,omitempty"`
	// Explanation holds the forecast as lines of text. Their wording may change between releases.
	Explanation []string `json:"explanation"`
}

// Cause says why a Job waits or why its attempts failed.
type Cause struct {
	// Kind classifies the cause. Examples are Exited, OOMKilled, ProbeFailed, FailedCreate,
	// Unschedulable, FailedMount and ImagePull. Later releases may add kinds.
	Kind string `json:"kind"`
	// Pod is the first pod with this cause, and Container and ExitCode are from that pod. Each is
	// zero if it does not apply.
	Pod       string `json:"pod,omitempty"`
	Container string `json:"container,omitempty"`
	ExitCode  int32  `json:"exitCode,omitempty"`
	// Reason and Message use Kubernetes' own wording.
	Reason  string `json:"reason,omitempty"`
	Message string `json:"message,omitempty"`
	// Since is when the pod or the Job began to wait, or zero if the cause is not a wait.
	Since time.Time `json:"since,omitzero"`
}

// causeOf converts an internal diagnosis to a Cause, or returns nil if no problem was found.
func causeOf(f diagnosis.Finding) *Cause {
	if f.Kind == "" {
		return nil
	}
	return &Cause{string(f.Kind), f.Pod, f.Container, f.ExitCode, f.Reason, f.Message, f.Since}
}

// MissingJob describes the pods of a Job that is not in the input. Its fields are as in [Job].
type MissingJob struct {
	// Namespace and Name identify the Job.
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	// Cause is what holds a pod up, or the main reason why pods failed. It may be nil.
	Cause *Cause `json:"cause,omitempty"`
	// Explanation holds lines of text. Their wording may change between releases.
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

// Read makes a forecast from the output of kubectl get cronjobs,jobs,pods,events with -o yaml or
// -o json. It ignores other kinds, and pods that belong to no Job. If an object appears twice, the
// last copy is used. Read returns an error if there is no Job, CronJob or pod of a Job.
func Read(o Options, exports ...io.Reader) (*Forecast, error) {
	e, err := readExport(exports, o)
	if err != nil {
		return nil, err
	}
	f := &Forecast{Now: cmp.Or(o.Now, history.Later(e.latest, e.latestEvent).UTC()), NowInferred: o.Now.IsZero()}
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
	for _, id := range slices.SortedFunc(maps.Keys(e.unowned), func(a, b [2]string) int { return slices.Compare(a[:], b[:]) }) {
		f.MissingJobs = append(f.MissingJobs, s.describeMissing(id[0], id[1], diagnosis.NewSnapshot(nil, e.unowned[id], e.events)))
	}
	return f, nil
}
