package sim

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jobsim/jobsim/internal/explain"
	"github.com/jobsim/jobsim/internal/field"
	"github.com/jobsim/jobsim/internal/history"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/workload"
)

// Result says what has become of a Job, and why. It is a plain value that shares nothing with the
// cluster and can be compared with go-cmp or reflect.DeepEqual. Printing it gives the explanation.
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
	// Duration is the time from the Job's creation until it finished or was deleted, or until now.
	Duration time.Duration `json:"duration"`

	// Pods counts all pods that the Job has had, and Restarts counts their container restarts.
	Pods     int `json:"pods"`
	Restarts int `json:"restarts"`
	// Active, Succeeded and Failed are the counts in the Job's status.
	Active    int `json:"active"`
	Succeeded int `json:"succeeded"`
	Failed    int `json:"failed"`
	// FailedIndexes are the indexes that have failed for good, in ascending order.
	FailedIndexes []int `json:"failedIndexes,omitempty"`

	// Runs are the container runs in the order in which they started, including those of deleted
	// pods. They are recorded only with [Config.RecordRuns], which RunsRecorded reports. RunsCut is
	// set if the Job had more than [MaxRecordedRuns] runs or pods, and the later ones are missing.
	Runs         []ContainerRun `json:"runs,omitempty"`
	RunsRecorded bool           `json:"runsRecorded"`
	RunsCut      bool           `json:"runsCut,omitempty"`

	// Explanation holds the lines of String. Their wording may change between releases.
	Explanation []string `json:"explanation"`
}

// The statuses of a [Result] that are not Job conditions.
const (
	// JobRunning is a Job that has not finished and is not suspended. It may be stuck.
	JobRunning job.ConditionType = "Running"
	// JobDeleted is a Job that was deleted before it finished.
	JobDeleted job.ConditionType = "Deleted"
)

// MaxRecordedRuns is the most container runs that a [Result] lists.
const MaxRecordedRuns = explain.MaxRuns

// ContainerRun describes one execution of a container, from its start to its exit.
type ContainerRun struct {
	// Pod and Container say where the run took place.
	Pod       string `json:"pod"`
	Container string `json:"container"`
	// Index is the pod's completion index, or -1 if it has none.
	Index int `json:"index"`
	// Start and End are virtual times since the start of the cluster.
	Start time.Duration `json:"start"`
	End   time.Duration `json:"end"`
	// Exited reports whether the run is known to have ended. If not, End, ExitCode and Reason are zero.
	Exited   bool `json:"exited"`
	ExitCode int  `json:"exitCode"`
	// Reason is the reason in the container's status, such as Completed, Error or OOMKilled.
	Reason string `json:"reason,omitempty"`
	// Retry is set for a restart, and for the first run in a pod that replaces a failed pod.
	Retry bool `json:"retry,omitempty"`
	// Wait is how long the run waited to start. For a retry it counts from the end of the previous
	// run or the failure of the previous pod. Otherwise it counts from the creation of the pod, or
	// from the end of the init containers before it.
	Wait time.Duration `json:"wait"`
	// WaitCause is the cause of the largest part of Wait. It is empty if Wait is zero.
	WaitCause WaitCause `json:"waitCause,omitempty"`
}

// WaitCause is why a container run had to wait.
type WaitCause string

// The causes of waits.
const (
	// WaitCrashLoop is the kubelet's back-off before a restart.
	WaitCrashLoop WaitCause = "CrashLoopBackOff"
	// WaitPodFailure is the Job controller's back-off before a replacement pod.
	WaitPodFailure WaitCause = "PodFailureBackOff"
	// WaitPodCreation is any other delay of a replacement pod, such as a quota or a suspension.
	WaitPodCreation WaitCause = "PodCreation"
	// WaitScheduling is the time in which the pod had no node.
	WaitScheduling WaitCause = "Scheduling"
	// WaitImagePull is the time in which the image could not be pulled.
	WaitImagePull WaitCause = "ImagePullBackOff"
	// WaitConfig is the time in which a ConfigMap or Secret was missing.
	WaitConfig WaitCause = "CreateContainerConfigError"
	// WaitStart is the normal time to pull the image and start the container.
	WaitStart WaitCause = "ContainerCreating"
)

// String explains the result in a few lines, down to the first cause.
func (r Result) String() string { return strings.Join(r.Explanation, "\n") }

// Waits returns the waits before restarts and replacement pods, in order: the Wait of each run
// that is a Retry.
func (r Result) Waits() []time.Duration {
	var waits []time.Duration
	for _, run := range r.Runs {
		if run.Retry {
			waits = append(waits, run.Wait)
		}
	}
	return waits
}

// RunJob runs one Job in a new default cluster whose containers do what w says, and returns the
// result. A nil w means [workload.Default]. The Job is not modified.
//
// A Job that fails is no error. Nor is a Job that waits forever: its result has the status
// [JobRunning] or job.Suspended, and says what the Job waits for. RunJob returns an error if the Job
// or the workload is invalid, or if the run reaches a default bound of [Config].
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

// Result returns what has become of a Job so far. A removed Job has a result as long as it is kept;
// see [Config.KeepRemoved]. Without [Config.RecordRuns], the result has only the status and the
// counts, and its Duration is in whole seconds.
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

// Explain explains every CronJob, and every other Job as [Result.String] does, with a blank line
// between them. It includes the removed Jobs that are still kept. Without [Config.RecordRuns] the
// Jobs of a CronJob are listed one by one.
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

// ExplainCronJob summarizes all Jobs that a CronJob has had. Jobs that went the same way are
// counted and explained once. It needs [Config.RecordRuns].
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
