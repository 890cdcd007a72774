package whatif

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

const (
	never time.Duration = math.MaxInt64
	// cleanUp is the time in which the controllers react to the end of a Job.
	cleanUp = 2 * time.Second
	// patience is how long a Job beside a CronJob must stand still to count as stuck. It exceeds the
	// time until the pods of a lost node are evicted.
	patience = 10 * time.Minute
)

// An observer follows the subject through one run. Of a CronJob it judges the first Job.
type observer struct {
	*Subject
	c   *sim.Cluster
	uid jobsim.UID

	first        *job.Job
	latestPod    *pod.Pod
	ended, still time.Duration            // when first ended, and when it last changed or was disrupted
	jobs         map[jobsim.UID]time.Time // the subject's Jobs, with their scheduled times
	width        int32
	runs         map[run]time.Duration // until when each is known to have run
	logs         map[jobsim.UID]bool   // whether each unsuccessful pod that ran outlives the first Job
}

// A run identifies one run of a regular container.
type run struct {
	pod       jobsim.UID
	container string
	index     int
	start     time.Duration
}

// belongs reports whether j is the object with that UID, or one of its Jobs.
func belongs(j *job.Job, uid jobsim.UID) bool {
	return j.UID == uid || j.ControllerOf() != nil && j.ControllerOf().UID == uid
}

// observe creates the objects in c, and starts to follow the subject.
func (s *Subject) observe(c *sim.Cluster) (*observer, error) {
	created, err := c.CreateAll(s.Objects...)
	if err != nil {
		return nil, err
	}
	o := &observer{
		Subject: s, c: c, uid: created[s.Index].GetObjectMeta().UID, ended: never,
		jobs: map[jobsim.UID]time.Time{}, runs: map[run]time.Duration{}, logs: map[jobsim.UID]bool{},
	}
	o.see(sim.WatchEvent{Object: created[s.Index]})
	c.Watch(o.see)
	return o, nil
}

// finish runs the cluster, and returns what happened to the subject.
func (o *observer) finish() (_ *Case, err error) {
	for err == nil {
		var done bool
		done, err = o.c.Done()
		if _, endless := errors.AsType[*sim.EndlessError](err); endless {
			done, err = o.isOver(), nil
		}
		if done {
			break
		}
		planned := o.c.Planned()
		err = o.c.Step()
		if planned > 0 {
			o.still = o.c.Elapsed()
		}
	}
	if err != nil && !sim.IsBound(err) {
		return nil, err
	}
	_, cut := errors.AsType[*sim.BoundError](err)
	return o.judge(cut), nil
}

func (o *observer) see(e sim.WatchEvent) {
	switch object := e.Object.(type) {
	case *job.Job:
		if !belongs(object, o.uid) {
			return
		}
		if _, known := o.jobs[object.UID]; !known {
			o.jobs[object.UID], _ = time.Parse(time.RFC3339, object.Annotations[cronjob.ScheduledTimestampAnnotation])
		}
		o.first, o.width = cmp.Or(o.first, object), max(o.width, width(&object.Spec))
		if object.UID != o.first.UID {
			return
		}
		o.still = e.At
		if object.Status.Finished() || e.Type == sim.Deleted {
			o.ended = min(o.ended, e.At)
		}
	case *pod.Pod:
		if owner := object.ControllerOf(); owner != nil {
			if _, mine := o.jobs[owner.UID]; mine {
				o.latestPod = object
				o.seePod(object, e, owner.UID == o.first.UID && e.At-cleanUp <= o.ended)
			}
		}
	}
}

func (o *observer) seePod(p *pod.Pod, e sim.WatchEvent, tracksLogs bool) {
	ran := false // whether a container has started and has not succeeded
	since := func(t time.Time) time.Duration { return t.Sub(o.c.Start()) }
	for i, s := range slices.Concat(p.Status.ContainerStatuses, p.Status.InitContainerStatuses) {
		isRegular := i < len(p.Status.ContainerStatuses)
		for _, state := range []pod.ContainerState{s.LastTerminationState, s.State} {
			var start, end time.Duration
			switch {
			case state.Terminated != nil && !state.Terminated.StartedAt.Before(o.c.Start()):
				start, end = since(state.Terminated.StartedAt), since(state.Terminated.FinishedAt)
			case state.Running != nil && p.IsActive() && p.IsReady():
				start, end = since(state.Running.StartedAt), never
			case state.Running != nil: // on a lost node, the container may have ended
				start, end = since(state.Running.StartedAt), since(state.Running.StartedAt)
			default:
				continue
			}
			ran = ran || state.Terminated == nil || state.Terminated.ExitCode != 0
			if isRegular {
				o.runs[run{p.UID, s.Name, job.CompletionIndex(p), start}] = end
			}
		}
	}
	if p.Status.Phase == pod.Succeeded || !ran {
		delete(o.logs, p.UID)
	} else if tracksLogs {
		o.logs[p.UID] = p.DeletionTimestamp == nil && e.Type != sim.Deleted
	}
}

// isOver reports whether a cluster with a CronJob has shown the fate of the first Job.
func (o *observer) isOver() bool {
	now, template := o.c.Elapsed(), &o.spec.Template.Spec
	next, _ := o.c.Next()
	switch {
	case next == now:
		return false
	case o.ended != never:
		return next-o.ended-cleanUp > apitime.Seconds(field.ValueOr(template.TerminationGracePeriodSeconds, pod.DefaultTerminationGracePeriodSeconds))
	case o.first != nil && o.c.JobGoesOn(o.first.Namespace, o.first.Name):
		return false
	}
	var tolerated time.Duration
	for _, t := range template.Tolerations {
		tolerated = max(tolerated, apitime.Seconds(field.ValueOr(t.TolerationSeconds, 0)))
	}
	return now-o.still-patience > tolerated && (o.cron == nil || len(o.scheduled(o.still, now-time.Minute, 1)) > 0) && !o.waitsItsTurn()
}

// waitsItsTurn reports whether the first Job may be waiting for room that another Job will free.
func (o *observer) waitsItsTurn() bool {
	if o.first == nil {
		return false
	}
	waits := o.c.WaitOf(job.Kind, o.first.Namespace, o.first.Name).Reason != "" ||
		slices.ContainsFunc(o.c.PodsOf(o.first.Namespace, o.first.Name), func(p *pod.Pod) bool { return p.Spec.NodeName == "" })
	return waits && slices.ContainsFunc(o.c.Jobs(""), func(j *job.Job) bool { return o.c.JobGoesOn(j.Namespace, j.Name) })
}

// lacksNeighbor reports whether a pod got no node, and nothing satisfies its required pod affinity.
func (o *observer) lacksNeighbor() bool {
	p := o.latestPod
	return p != nil && p.Spec.NodeName == "" && podrules.NeighborOf(p, o.Config.Neighbors) == "" &&
		!slices.ContainsFunc(append(o.c.Pods(""), p), func(other *pod.Pod) bool { return podrules.Attracts(p, other) })
}

// overlaps reports whether a container ever ran in more pods at once than the Job asks for.
func (o *observer) overlaps() bool {
	type edge struct {
		at        time.Duration
		step      int32
		container string
		index     int
	}
	var edges []edge
	for r, end := range o.runs {
		edges = append(edges, edge{r.start, 1, r.container, r.index}, edge{end, -1, r.container, r.index})
	}
	slices.SortFunc(edges, func(a, b edge) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.step, b.step)) })
	running := map[edge]int32{}
	return slices.ContainsFunc(edges, func(e edge) bool {
		work := edge{container: e.container, index: e.index}
		running[work] += e.step
		return running[work] > o.width || e.index >= 0 && running[work] > 1
	})
}

// judge returns the consequences. cut is set if the run has reached a limit of the simulator.
func (o *observer) judge(cut bool) *Case {
	r := &Case{uid: o.uid, Consequences: []Consequence{}, ended: o.ended, Until: o.c.Elapsed(), pods: o.c.Totals().Pods}
	if o.first == nil {
		r.Consequences, r.Explanation = append(r.Consequences, NeverStarts), []string{o.c.Explain()}
		return r
	}
	result := o.c.Result(o.first.Namespace, o.first.Name)
	r.Reason, r.Explanation, r.slot, r.took = result.Reason, result.Explanation, o.jobs[o.first.UID], result.Duration
	surplus, _ := o.c.SurplusSuccesses(o.first.Namespace, o.first.Name)
	stuck, keptLogs := o.ended == never, len(o.logs) == 0
	for _, kept := range o.logs {
		keptLogs = keptLogs || kept
	}
	if !stuck {
		for _, at := range o.scheduled(0, o.ended, math.MaxInt) {
			r.SkippedRuns++
			for _, slot := range o.jobs {
				if slot.Equal(at) {
					r.SkippedRuns--
				}
			}
		}
	}
	holds := map[Consequence]bool{
		NeverEnds: stuck && !cut, Unknown: stuck && cut, Fails: result.Status == job.Failed, Deleted: result.Status == sim.JobDeleted,
		WorkRepeated: surplus > 0 && !o.isWorkQueue(), PodsOverlap: o.overlaps(), LogsLost: result.Status == job.Failed && !keptLogs,
		RunsSkipped: r.SkippedRuns > 0, RunsBlocked: stuck && !cut && o.cron != nil && o.cron.Spec.ConcurrencyPolicy == cronjob.ForbidConcurrent,
	}
	for _, c := range bySeverity {
		if holds[c] {
			r.Consequences = append(r.Consequences, c)
		}
	}
	return r
}
