package diagnosis

import (
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/internal/history"
)

// This file finds how long the runs of a CronJob have met one kind of obstacle. If Replace or a short deadline ends
// each run, no single Job waits long enough to show that the obstacle lasts.

// maxLookBack is how long before a Job an earlier run still says something about the Job's obstacle.
const maxLookBack = provisioningTime + longKubeletWait

// gateLookBack is the same for a scheduling gate. A gate does not come and go with the load of a cluster, so each
// run counts whose events may still exist.
const gateLookBack = time.Hour + longKubeletWait

// A runWait is the wait of one or more runs behind an obstacle. It is zero if there is no such wait.
type runWait struct {
	since         time.Time // when the obstacle was first met
	nodeAnnounced time.Time // when an autoscaler first announced a node, or zero
}

// joined returns the wait that covers both w and other.
func (w runWait) joined(other runWait) runWait {
	return runWait{since: history.Earlier(w.since, other.since), nodeAnnounced: history.Earlier(w.nodeAnnounced, other.nodeAnnounced)}
}

// waitOfEarlierRuns returns the wait of the runs that preceded the Job. It goes back through the runs of owner while
// they had the same kind of obstacle as the Job, and stops at a long pause. It returns zero if owner is nil, or if a
// pod of the Job has got past that obstacle.
func (s *Snapshot) waitOfEarlierRuns(owner *cronjob.CronJob) (total runWait) {
	if owner == nil {
		return runWait{}
	}
	m, kind := &s.Job.Meta, s.Obstacle().Kind
	laterWait := s.all.Trace(m.Namespace, m.Name).waitBehind(kind)
	if laterWait.since.IsZero() {
		return runWait{}
	}
	schedule, _ := cronjob.Controller{}.Schedule(owner)
	lookBack := maxLookBack
	if kind == Gated {
		lookBack = gateLookBack
	}
	oldest := history.Later(owner.CreationTimestamp, m.CreationTimestamp.Add(-lookBack))
	// The CronJob's own events do not list all its Jobs, but each Job is named after the minute of its scheduled time.
	for minute := m.CreationTimestamp.Truncate(time.Minute); minute.After(oldest); minute = minute.Add(-time.Minute) {
		name := owner.JobName(minute)
		run := s.all.Trace(m.Namespace, name)
		if name == m.Name || len(run.events) == 0 {
			continue
		}
		wait := run.waitBehind(kind)
		// The pause lasts from when the next run was due until a later run met the obstacle. A suspension causes one.
		pause := laterWait.since.Sub(schedule.Next(run.lastEventTime()))
		if wait.since.IsZero() || pause >= longKubeletWait {
			break
		}
		total, laterWait = total.joined(wait), wait
	}
	return total
}

// waitBehind returns the Job's wait, if an obstacle of the given kind kept all its pods from being created or started.
// Messages are not compared, because the scheduler's message changes whenever another node comes or goes.
func (t Trace) waitBehind(kind Kind) (wait runWait) {
	if t.Outcome == job.Complete { // a kubelet may have dropped the events of a late start
		return runWait{}
	}
	if kind == FailedCreate && len(t.pods) == 0 {
		return runWait{since: t.events.withReason("FailedCreate").first()}
	}
	for _, g := range t.pods {
		// A gate causes no event. It shows only in that neither a scheduler nor a kubelet has reported on the pod.
		wasNeverTried := len(g.events.pastStage(otherStage)) == 0
		switch {
		case kind == Gated && wasNeverTried:
			wait = wait.joined(runWait{since: g.Created})
		case g.lastingObstacle() == kind:
			wait = wait.joined(runWait{since: g.events.ofKind(kind).first(), nodeAnnounced: g.ScaleUp().Announced})
		default:
			return runWait{}
		}
	}
	return wait
}

// lastEventTime returns the time of the latest event of the Job or its pods.
func (t Trace) lastEventTime() time.Time {
	last := t.events.last()
	for _, g := range t.pods {
		last = history.Later(last, g.events.last())
	}
	return last
}
