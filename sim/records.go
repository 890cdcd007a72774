package sim

import (
	"cmp"
	"iter"
	"maps"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/pod/kubelet"
	"github.com/jobsim/jobsim/sim/internal/explain"
	"github.com/jobsim/jobsim/sim/internal/history"
)

// records feeds the revisions of Jobs and pods to an explain.Record per Job. It exists only with
// Config.RecordRuns.
type records struct {
	// deleter is the actor of the deletion in progress, and draining is set during a drain.
	deleter  Component
	draining bool
	// removed summarizes the removed Jobs of each CronJob.
	removed map[jobsim.UID]*explain.Summary
}

// jobRecord is the record of one Job.
type jobRecord struct {
	// live is the record until the Job is removed. After that only the final result is kept.
	live  *explain.Record
	final Result
	// pods counts the Job's pods so far, and alive are those that have not ended.
	pods  int32
	alive map[*podRow]struct{}
}

func startRecords(c *Cluster) {
	if !c.cfg.RecordRuns {
		return
	}
	c.records = &records{removed: map[jobsim.UID]*explain.Summary{}}
	c.jobs.subscribe((*Cluster).recordJob)
	c.pods.subscribe((*Cluster).recordPod)
	c.cronJobs.subscribe(func(c *Cluster, n notice[cronjob.CronJob, cronJobDerived]) {
		switch uid := n.row.get().UID; n.kind {
		case Added:
			c.records.removed[uid] = &explain.Summary{}
		case Deleted:
			delete(c.records.removed, uid)
		}
	})
}

func (c *Cluster) recordJob(n notice[job.Job, jobDerived]) {
	if n.kind == Added {
		n.row.derived.record = &jobRecord{live: &explain.Record{}, alive: map[*podRow]struct{}{}}
	}
	rec, j := n.row.derived.record, n.row.get()
	rec.live.Job.Observe(history.Revision{At: c.Now(), Exact: true, Deleted: n.kind == Deleted, Object: j})
	if n.kind == Added && n.row.derived.numbers.pods > 0 { // its pods were imported before it
		for p := range c.pods.all(j.Namespace) {
			if p.derived.owner == n.row {
				c.recordPod(notice[pod.Pod, podDerived]{kind: Added, row: p})
			}
		}
	}
	if n.kind != Deleted {
		return
	}
	rec.live.Replaced = c.records.deleter == ComponentCronJobController
	final, explanation := c.resultOf(n.row)
	*rec = jobRecord{final: final}
	if owner := j.ControllerOf(); owner != nil && c.records.removed[owner.UID] != nil {
		c.records.removed[owner.UID].Add(explanation)
	}
}

func (c *Cluster) recordPod(n notice[pod.Pod, podDerived]) {
	rec := recordOf(n.row)
	if rec == nil {
		return
	}
	p, old, deleted := n.row.get(), n.old, n.kind == Deleted
	if ordinal := n.row.derived.ordinal; ordinal > rec.pods {
		rec.pods, old = ordinal, nil
	}
	if deleted || p.IsTerminal() {
		delete(rec.alive, n.row)
	} else if old == nil {
		rec.alive[n.row] = struct{}{}
	}
	if !rec.live.Skips(old, p, deleted) {
		rec.live.ObservePod(c.Now(), old, c.circumstances(n.row), deleted)
	}
}

// recordOf returns the record of the pod's Job, or nil if no Job records the pod.
func recordOf(p *podRow) *jobRecord {
	if owner := p.derived.owner; owner != nil && owner.derived.record != nil && owner.derived.record.live != nil {
		return owner.derived.record
	}
	return nil
}

// circumstances returns a pod with the facts that it does not show itself.
func (c *Cluster) circumstances(r *podRow) explain.Pod {
	deleter := c.records.deleter
	return explain.Pod{
		Pod:       r.get(),
		Withdrawn: deleter == ComponentJobController || deleter == ComponentGarbageCollector,
		Drained:   c.records.draining,
		NodeLost:  r.derived.node != nil && r.derived.node.lost,
	}
}

// recordExit records the end of a run of a pod's i-th container. It ignores runs on a lost node,
// because nothing in the cluster learns of them.
func recordExit(p *podRow, i int, run *kubelet.Run) {
	rec := recordOf(p)
	if rec == nil || p.derived.node == nil || p.derived.node.lost {
		return
	}
	end := pod.ContainerStateTerminated{ExitCode: run.ExitCode, Reason: run.Reason, Message: run.Message, StartedAt: run.StartedAt, FinishedAt: run.FinishedAt}
	probe := ""
	switch {
	case run.StartFailed:
		end.StartedAt, end.Reason = end.FinishedAt, cmp.Or(end.Reason, pod.ReasonStartError)
	case run.Startup == kubelet.ProbeFailure:
		probe = "startup"
	case run.Liveness == kubelet.ProbeFailure:
		probe = "liveness"
	}
	if end.ExitCode == 0 {
		end.Reason = cmp.Or(end.Reason, pod.ReasonCompleted)
	}
	end.Reason = cmp.Or(end.Reason, pod.ReasonError)
	rec.live.Exited(p.get().UID, i, run.Number, end, probe)
}

// refused records that a pod could not be created. A nil record ignores it.
func (rec *jobRecord) refused(err error) {
	if rec != nil && rec.live != nil {
		rec.live.Refused(err)
	}
}

// alivePods yields the Job's pods that have not ended, in the order in which the Job got them.
func (c *Cluster) alivePods(r *jobRow) iter.Seq[explain.Pod] {
	return func(yield func(explain.Pod) bool) {
		byOrdinal := func(a, b *podRow) int { return cmp.Compare(a.derived.ordinal, b.derived.ordinal) }
		for _, p := range slices.SortedFunc(maps.Keys(r.derived.record.alive), byOrdinal) {
			alive := c.circumstances(p)
			if alive.Orphaned = p.derived.owner != r; !p.removed && !alive.IsTerminal() && !yield(alive) {
				return
			}
		}
	}
}

// reasonsOf flattens explanations, and reports whether some were omitted.
func (c *Cluster) reasonsOf(explanations []Explanation) (why history.Reasons, partial bool) {
	for _, e := range explanations {
		for _, reason := range e.Reasons {
			why = append(why, history.Reason{At: c.cfg.Start.Add(e.At), Reason: reason})
		}
		partial = partial || e.Omitted > 0
	}
	return why, partial
}
