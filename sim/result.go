package sim

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/internal/explain"
	"github.com/jobsim/jobsim/sim/internal/history"
	"github.com/jobsim/jobsim/sim/workload"
)

// Result describes the outcome of a Job and explains it. Printing a Result prints the explanation.
// It is a plain value that shares no memory with the cluster, and it can be compared with go-cmp or
// reflect.DeepEqual.
type Result struct {
	// Namespace and Name identify the Job.
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	// Status is job.Complete, job.Failed, job.Suspended, [JobRunning] or [JobDeleted]. It is empty
	// if there is no such Job.
	Status job.ConditionType `json:"status"`
	// Reason is the reason of the Complete or Failed condition, such as
	// job.ReasonBackoffLimitExceeded. It is empty if the Job has not finished.
	Reason string `json:"reason,omitempty"`
	// Duration is the time from the Job's creation until it finished or was deleted. If neither has
	// happened, it is the Job's current age.
	Duration time.Duration `json:"duration"`

	// Pods counts all pods that the Job has had, and Restarts counts their container restarts.
	Pods     int `json:"pods"`
	Restarts int `json:"restarts"`
	// Active, Succeeded and Failed are the counts in the Job's status.
	Active    int `json:"active"`
	Succeeded int `json:"succeeded"`
	Failed    int `json:"failed"`
	// FailedIndexes are the completion indexes that have failed and will not be retried, in
	// ascending order.
	FailedIndexes []int `json:"failedIndexes,omitempty"`

	// Runs lists the Job's container runs in start order, including the runs in deleted pods. Runs
	// are recorded only if [Config.RecordRuns] is set, and RunsRecorded reports whether that option
	// was set. RunsCut reports whether the list is truncated because the Job had more than
	// [MaxRecordedRuns] runs or pods.
	Runs         []ContainerRun `json:"runs,omitempty"`
	RunsRecorded bool           `json:"runsRecorded"`
	RunsCut      bool           `json:"runsCut,omitempty"`

	// Explanation holds the lines of text that [Result.String] returns. Their wording may change
	// between releases.
	Explanation []string `json:"explanation"`
}

// These values of [Result.Status] are not Kubernetes Job conditions.
const (
	// JobRunning means that the Job has not finished and is not suspended. It may be stuck.
	JobRunning job.ConditionType = "Running"
	// JobDeleted means that the Job was deleted before it finished.
	JobDeleted job.ConditionType = "Deleted"
)

// MaxRecordedRuns is the maximum number of container runs that a [Result] lists.
const MaxRecordedRuns = explain.MaxRuns

// ContainerRun describes one execution of a container, from its start to its exit.
type ContainerRun struct {
	// Pod and Container identify, by name, the container that ran.
	Pod       string `json:"pod"`
	Container string `json:"container"`
	// Index is the pod's completion index, or -1 if it has none.
	Index int `json:"index"`
	// Start and End are the virtual times at which the run started and ended, measured from the
	// start of the cluster.
	Start time.Duration `json:"start"`
	End   time.Duration `json:"end"`
	// Exited reports whether the run is known to have ended. If it is false, the fields End,
	// ExitCode and Reason are zero.
	Exited   bool `json:"exited"`
	ExitCode int  `json:"exitCode"`
	// Reason is the reason in the container's status, such as Completed, Error or OOMKilled.
	Reason string `json:"reason,omitempty"`
	// Retry reports whether this run is a container restart, or the first run in a pod that
	// replaces a failed pod.
	Retry bool `json:"retry,omitempty"`
	// Wait is how long the run waited to start. For a retry it counts from the end of the previous
	// run or the failure of the previous pod. Otherwise it counts from the creation of the pod, or
	// from the end of the preceding init containers.
	Wait time.Duration `json:"wait"`
	// WaitCause is the main reason for the delay before this run started, [ContainerRun.Wait]. It
	// is empty if there was no delay.
	WaitCause WaitCause `json:"waitCause,omitempty"`
}

// WaitCause is why a container run had to wait.
type WaitCause string

// These are the reasons why a container run may wait to start.
const (
	// WaitCrashLoop means that the run waited for the kubelet's back-off before a container
	// restart.
	WaitCrashLoop WaitCause = "CrashLoopBackOff"
	// WaitPodFailure means that the run waited for the Job controller's back-off before a
	// replacement pod.
	WaitPodFailure WaitCause = "PodFailureBackOff"
	// WaitPodCreation means that the creation of a replacement pod was delayed by something other
	// than a back-off, such as a quota or a suspended Job.
	WaitPodCreation WaitCause = "PodCreation"
	// WaitScheduling means that the pod was waiting to be scheduled to a node.
	WaitScheduling WaitCause = "Scheduling"
	// WaitImagePull means that the run waited because the container's image could not be pulled.
	WaitImagePull WaitCause = "ImagePullBackOff"
	// WaitConfig means that the run waited because a ConfigMap or Secret was missing.
	WaitConfig WaitCause = "CreateContainerConfigError"
	// WaitStart means that the run waited the normal time to pull the image and start the
	// container.
	WaitStart WaitCause = "ContainerCreating"
)

// String returns a few lines that describe the Job's outcome and its root cause.
func (r Result) String() string { return strings.Join(r.Explanation, "\n") }

// Waits returns the delay before each container restart and each replacement pod, in order. It
// collects [ContainerRun.Wait] from the entries of r.Runs that are retries.
func (r Result) Waits() []time.Duration {
	var waits []time.Duration
	for _, run := range r.Runs {
		if run.Retry {
			waits = append(waits, run.Wait)
		}
	}
	return waits
}

// RunJob simulates one Job in a new cluster with default settings and returns the result. The
// workload w decides what the Job's containers do. If w is nil, RunJob uses [workload.Default].
// RunJob does not modify j.
//
// A failed Job is not an error, and neither is a Job that would wait forever. A waiting Job has the
// status [JobRunning] or job.Suspended, and the result explains what it is waiting for. RunJob
// returns an error if the Job or the workload is invalid, or if the simulation reaches a default
// limit such as [DefaultMaxSteps].
func RunJob(j *job.Job, w workload.Workload) (Result, error) {
	c, err := New(Config{Workload: w, RecordRuns: true})
	if err != nil {
		return Result{}, err
	}
	created, err := c.CreateAll(j)
	if err != nil {
		return Result{}, err
	}
	err = c.Run()
	m := created[0].GetObjectMeta()
	r := c.Result(m.Namespace, m.Name)
	if _, stuck := errors.AsType[*IdleError](err); stuck {
		r.Explanation, err = append(r.Explanation, "Nothing will change that, so the Job waits forever."), nil
	}
	return r, err
}

// Result returns the outcome of the named Job so far. A deleted Job has a result while the cluster
// retains it; see [Config.KeepRemoved]. Unless [Config.RecordRuns] is set, the result has only the
// Job's status and counters: it does not list container runs or explain causes, and its Duration is
// in whole seconds.
func (c *Cluster) Result(namespace, name string) Result {
	r := c.orZero().jobs.findKept(namespace, name)
	if r == nil {
		return Result{Namespace: namespace, Name: name, Explanation: []string{fmt.Sprintf("There is no Job %q.", keyOf(namespace, name))}}
	}
	result, _ := c.resultOf(r)
	return result
}

// resultOf returns the result of a Job. If the Job was removed earlier, the explanation is empty.
func (c *Cluster) resultOf(r *jobRow) (Result, explain.Explanation) {
	rec, j := r.derived.record, r.get()
	if rec != nil && rec.live == nil {
		final := rec.final
		final.FailedIndexes, final.Runs, final.Explanation = slices.Clone(final.FailedIndexes), slices.Clone(final.Runs), slices.Clone(final.Explanation)
		return final, explain.Explanation{}
	}
	result := Result{
		Namespace: j.Namespace, Name: j.Name, Status: statusOf(j, r.removed),
		Pods: int(r.derived.numbers.pods), Restarts: r.derived.restarts,
		Active: int(j.Status.Active), Succeeded: int(j.Status.Succeeded), Failed: int(j.Status.Failed),
		FailedIndexes: expandIndexes(field.ValueOr(j.Status.FailedIndexes, "")),
	}
	var e explain.Explanation
	if rec == nil {
		var h history.Job
		h.Observe(history.Revision{At: history.LatestTime(j), Deleted: r.removed, Object: j})
		e = explain.Headline(&h, c.nowWhole())
		e.Lines = append(e.Lines, "Container runs were not recorded. Set Config.RecordRuns to get the runs and the causes.")
	} else {
		rec.live.Job.Why, _ = c.reasonsOf(r.derived.why.list)
		e = rec.live.Explain(c.Now(), c.alivePods(r))
		result.Runs, result.RunsRecorded, result.RunsCut = c.runsOf(rec.live), true, rec.live.Cut
	}
	result.Reason, result.Duration, result.Explanation = e.Reason, e.Duration, slices.Clone(e.Lines)
	return result, e
}

func statusOf(j *job.Job, removed bool) job.ConditionType {
	switch end := j.Status.FinishedCondition(); {
	case end != nil:
		return end.Type
	case removed:
		return JobDeleted
	case field.ValueOr(j.Spec.Suspend, false):
		return job.Suspended
	}
	return JobRunning
}

// expandIndexes returns the numbers of a list such as "1,3-5", which the API server has validated.
func expandIndexes(text string) (indexes []int) {
	for part := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == ',' }) {
		first, last, _ := strings.Cut(part, "-")
		from, _ := strconv.Atoi(first)
		to, _ := strconv.Atoi(last)
		for i := from; i <= max(from, to); i++ {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

func (c *Cluster) runsOf(rec *explain.Record) (runs []ContainerRun) {
	attempts := rec.Job.Attempts(rec.Pods, c.Now())
	for _, a := range attempts[:min(len(attempts), MaxRecordedRuns)] {
		run := ContainerRun{
			Pod: a.Pod.Meta.Name, Container: a.Container, Index: -1, Start: a.Started.Sub(c.cfg.Start),
			Retry: a.Retry, Wait: a.Wait, WaitCause: WaitCause(a.Cause),
		}
		if i, err := strconv.Atoi(a.Pod.Index()); err == nil {
			run.Index = i
		}
		if a.End != nil {
			run.Exited, run.End, run.ExitCode, run.Reason = true, a.Finished.Sub(c.cfg.Start), int(a.End.ExitCode), a.End.Reason
		}
		runs = append(runs, run)
	}
	return runs
}

// Explain returns an explanation of every CronJob and Job, separated by blank lines. It includes
// deleted Jobs that the cluster still retains. Each Job is explained as in [Result.String]. If
// [Config.RecordRuns] is set, the Jobs of a CronJob are not explained one by one, but summarized as
// in [Cluster.ExplainCronJob].
func (c *Cluster) Explain() string {
	c = c.orZero()
	var texts []string
	for r := range c.cronJobs.all("") {
		if c.records != nil {
			texts = append(texts, c.ExplainCronJob(r.namespace(), r.name()))
		}
	}
	for _, r := range slices.AppendSeq(slices.Collect(c.jobs.removedRows()), c.jobs.all("")) {
		if owner := r.meta().ControllerOf(); owner == nil || c.records == nil || c.records.removed[owner.UID] == nil {
			result, _ := c.resultOf(r)
			texts = append(texts, result.String())
		}
	}
	return strings.Join(texts, "\n\n")
}

// ExplainCronJob returns a summary of all Jobs that the named CronJob has created. Jobs with the
// same outcome and cause are counted together and explained once. It requires [Config.RecordRuns].
func (c *Cluster) ExplainCronJob(namespace, name string) string {
	cron := c.orZero().cronJobs.find(namespace, name)
	switch {
	case cron == nil:
		return fmt.Sprintf("There is no CronJob %q.", keyOf(namespace, name))
	case c.records == nil:
		return fmt.Sprintf("The Jobs of CronJob %s were not recorded. Set Config.RecordRuns.", keyOf(namespace, name))
	}
	uid := cron.get().UID
	summary := c.records.removed[uid].Clone()
	for r := range c.jobs.all(cron.namespace()) {
		if owner := r.meta().ControllerOf(); owner != nil && owner.UID == uid {
			_, explanation := c.resultOf(r)
			summary.Add(explanation)
		}
	}
	why, partial := c.reasonsOf(cron.derived.why.list)
	return strings.Join(summary.Lines(cron.get(), why, partial), "\n")
}
