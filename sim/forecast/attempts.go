package forecast

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/learn"
	"github.com/jobsim/jobsim/sim/workload"
)

// usualRuns returns, by container, the median run with the most frequent exit code. It also reports
// whether a container has both succeeded and failed.
func usualRuns(pods []*pod.Pod) (usual map[string]workload.Outcome, mixed bool) {
	usual = map[string]workload.Outcome{}
	for _, r := range learn.From(pods).Rules {
		mixed = mixed || 0 < r.Failures && r.Failures < r.Runs
		most := 0
		for _, stretch := range r.Stretches {
			for _, end := range stretch.Ends {
				if len(end.Times) >= most {
					most = len(end.Times)
					code := int32(min(255, uint32(end.ExitCode))) // Windows has larger exit codes
					usual[r.Container] = workload.Outcome{ExitCode: code, Reason: end.Reason, After: end.Quantile(50).Value}
				}
			}
		}
	}
	return usual, mixed
}

// asBefore returns the usual run of a container in a completion index, or else in the whole Job.
// If no run of the container has ended, the result never ends.
func (j *exportedJob) asBefore(container string, index int) workload.Outcome {
	for _, i := range []int{index, -1} {
		if o, ok := j.usual[i][container]; ok {
			return o
		}
	}
	return workload.Outcome{Hang: true}
}

// isBlocked reports whether a container waits for something that time alone does not fix.
func isBlocked(w *pod.ContainerStateWaiting) bool {
	return w != nil && (strings.Contains(w.Reason, "Image") || strings.HasPrefix(w.Reason, "CreateContainer"))
}

// unschedulable returns the scheduler's message if it found no node for the pod, or else "".
func unschedulable(p *pod.Pod) string {
	if c := p.Status.Condition(pod.Scheduled); c != nil && c.Status == jobsim.ConditionFalse && p.Spec.NodeName == "" {
		return cmp.Or(c.Message, c.Reason, "no reason given")
	}
	return ""
}

// attempts is the workload of one simulation.
type attempts struct {
	jobs  []*exportedJob
	now   time.Time
	given *workload.Instance // nil if attempts go on as they have
}

// named returns the Job with the given name, or nil if there is none.
func named(jobs []*exportedJob, namespace, name string) *exportedJob {
	if i := slices.IndexFunc(jobs, func(j *exportedJob) bool { return j.Namespace == namespace && j.Name == name }); i >= 0 {
		return jobs[i]
	}
	return nil
}

// maxSamples limits the search for a random run that lasts as long as a running container has.
const maxSamples = 1000

// Run implements [workload.Workload].
func (w attempts) Run(a workload.Attempt) workload.Outcome {
	j := named(w.jobs, a.Namespace, a.Job)
	if j == nil { // a CronJob's next Job
		return workload.Outcome{Hang: true}
	}
	var status pod.ContainerStatus // as exported; empty in a new pod
	if p := j.byName[a.Pod]; p != nil {
		for s := range p.Status.AllContainers() {
			if s.Name == a.Container {
				status = *s
			}
		}
	}
	if w.given == nil {
		if isBlocked(status.State.Waiting) {
			return workload.Outcome{ConfigError: status.State.Waiting.Reason}
		}
		return j.asBefore(a.Container, a.Index)
	}
	var elapsed time.Duration
	if status.State.Running != nil && a.Run == int(status.RestartCount)+1 {
		elapsed = w.now.Sub(status.State.Running.StartedAt)
	}
	a.Replica += j.missing[a.Index]
	for n := 1; ; n++ {
		before := *a.Rand
		o := w.given.Run(a)
		random := *a.Rand != before
		j.random = j.random || random
		if !random || o.Hang || o.Next != nil || o.After >= elapsed || n == maxSamples {
			return o
		}
	}
}

// Lasts implements [workload.Lasting], so that the cluster recognizes endless retries.
func (w attempts) Lasts(a workload.Attempt, o workload.Outcome) bool {
	j := named(w.jobs, a.Namespace, a.Job)
	if j == nil || w.given == nil {
		return true
	}
	a.Replica += j.missing[a.Index]
	return w.given.Lasts(a, o)
}
