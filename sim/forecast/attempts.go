package forecast

import (
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/workload"
)

// containerKey identifies a container in the pods of one completion index, or of all if index is -1.
type containerKey struct {
	name  string
	index int
}

// endedRuns calls f for each run in the pod's status that ended by itself. Sidecars are omitted.
func endedRuns(p *pod.Pod, f func(container string, o workload.Outcome)) {
	stopped := p.DeletionTimestamp != nil || p.Status.Reason != "" || p.Status.Condition(pod.DisruptionTarget) != nil
	for s := range p.Status.AllContainers() {
		for i, t := range []*pod.ContainerStateTerminated{s.LastTerminationState.Terminated, s.State.Terminated} {
			// A container that was restarted after exit code 0 was stopped by a probe.
			if t == nil || i == 0 && t.ExitCode == 0 || i == 1 && stopped || t.Reason == pod.ReasonContainerStatusUnknown || p.Spec.HasSidecar(s.Name) {
				continue
			}
			o := workload.Outcome{ExitCode: t.ExitCode, Reason: t.Reason}
			if o.ExitCode < 0 || o.ExitCode > 255 { // as on Windows
				o.ExitCode = 255
			}
			if t.StartedAt.Unix() > 0 { // a process that could not start has 1970
				o.After = max(0, t.FinishedAt.Sub(t.StartedAt))
			}
			f(s.Name, o)
		}
	}
}

// findTypical sets j.typical to the most frequent exit code of each container, with the median
// time of those runs. Among equally frequent exit codes, the latest wins.
func (j *exportedJob) findTypical() {
	type ending struct {
		containerKey
		code int32
	}
	j.typical = map[containerKey]workload.Outcome{}
	times := map[ending][]time.Duration{}
	for _, p := range j.pods {
		endedRuns(p, func(name string, o workload.Outcome) {
			for _, index := range slices.Compact([]int{-1, job.CompletionIndex(p)}) {
				k := containerKey{name, index}
				e := ending{k, o.ExitCode}
				if times[e] = append(times[e], o.After); len(times[e]) >= len(times[ending{k, j.typical[k].ExitCode}]) {
					j.typical[k] = o
				}
			}
		})
	}
	for e := range times {
		j.mixed = j.mixed || e.code != 0 && times[ending{e.containerKey, 0}] != nil
	}
	for k, o := range j.typical {
		list := times[ending{k, o.ExitCode}]
		slices.Sort(list)
		o.After = list[len(list)/2]
		j.typical[k] = o
	}
}

// statusOf returns the exported status of the container of an attempt, or an empty status.
func (j *exportedJob) statusOf(a workload.Attempt) *pod.ContainerStatus {
	if p := j.byName[a.Pod]; p != nil {
		for s := range p.Status.AllContainers() {
			if s.Name == a.Container {
				return s
			}
		}
	}
	return &pod.ContainerStatus{}
}

// isBlocked reports whether a container waits for something that time alone does not fix.
func isBlocked(w *pod.ContainerStateWaiting) bool {
	return w != nil && (strings.Contains(w.Reason, "Image") || strings.HasPrefix(w.Reason, "CreateContainer"))
}

// cannotStart reports whether an active pod lacks a node or has a blocked container.
func cannotStart(p *pod.Pod) bool {
	blocked := unschedulable(p) != ""
	for c := range p.Status.AllContainers() {
		blocked = blocked || isBlocked(c.State.Waiting)
	}
	return blocked && p.IsActive()
}

// asBefore returns the outcome of an attempt that goes as the earlier ones did. If no run of the
// container has ended, the attempt never ends.
func (j *exportedJob) asBefore(a workload.Attempt) workload.Outcome {
	if w := j.statusOf(a).State.Waiting; isBlocked(w) {
		return workload.Outcome{ConfigError: w.Reason}
	}
	for _, index := range []int{a.Index, -1} {
		if o, ok := j.typical[containerKey{a.Container, index}]; ok {
			return o
		}
	}
	return workload.Outcome{Hang: true}
}

// attempts is the workload of one simulation.
type attempts struct {
	export *export
	now    time.Time
	given  *workload.Instance // nil if attempts go on as they have
	random bool               // the given workload has used a random number
}

// maxSamples limits the search for a random run that lasts as long as a running container has.
const maxSamples = 1000

// Run implements [workload.Workload].
func (w *attempts) Run(a workload.Attempt) workload.Outcome {
	j := w.export.byKey[key{a.Namespace, a.Job}]
	switch {
	case j == nil: // a CronJob's next Job
		return workload.Outcome{Hang: true}
	case w.given == nil:
		return j.asBefore(a)
	}
	var elapsed time.Duration
	if s := j.statusOf(a); s.State.Running != nil && a.Run == int(s.RestartCount)+1 {
		elapsed = w.now.Sub(s.State.Running.StartedAt)
	}
	a.Replica += j.missing[a.Index]
	for n := 1; ; n++ {
		before := *a.Rand
		o := w.given.Run(a)
		random := *a.Rand != before
		w.random = w.random || random
		if !random || o.Hang || o.Next != nil || o.After >= elapsed || n == maxSamples {
			return o
		}
	}
}

// Lasts implements [workload.Lasting], so that the cluster recognizes endless retries.
func (w *attempts) Lasts(a workload.Attempt, o workload.Outcome) bool {
	j := w.export.byKey[key{a.Namespace, a.Job}]
	if j == nil || w.given == nil {
		return true
	}
	a.Replica += j.missing[a.Index]
	return w.given.Lasts(a, o)
}
