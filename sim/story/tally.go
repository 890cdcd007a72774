package story

import (
	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// tally counts what can no longer be seen at the end, because it was removed.
type tally struct {
	// unfinished are the Jobs that are neither Complete nor Failed.
	unfinished map[jobsim.UID]bool
	// jobs has the pods that each Job ever had; those of CronJobs as long as there is the Job.
	jobs map[jobsim.UID]*podCount
	// events is the number of events that the cluster has stored, including expired ones.
	events int
}

// podCount is how many pods a Job ever created, and how often containers of those were
// restarted that are removed.
type podCount struct{ pods, restarts int }

func newTally(c *sim.Cluster) *tally {
	t := &tally{unfinished: map[jobsim.UID]bool{}, jobs: map[jobsim.UID]*podCount{}}
	c.Watch(t.count)
	c.WatchEvents(func(e sim.WatchEvent) {
		if e.Type == sim.Added {
			t.events++
		}
	})
	return t
}

// eventCount returns the number of events that the cluster has now.
func (s *Session) eventCount() int {
	if s.setting.EventTTL > 0 {
		return len(s.cluster.Events(""))
	}
	return s.tally.events
}

func (t *tally) count(e sim.WatchEvent) {
	switch o := e.Object.(type) {
	case *job.Job:
		t.countJob(e.Type, o)
	case *pod.Pod:
		t.countPod(e.Type, o)
	}
}

func (t *tally) countJob(change sim.WatchType, j *job.Job) {
	switch {
	case change == sim.Added:
		t.jobs[j.UID] = &podCount{}
	case change == sim.Deleted && j.ControllerOf() != nil:
		delete(t.jobs, j.UID)
	}
	if change == sim.Deleted || j.Status.Finished() {
		delete(t.unfinished, j.UID)
	} else {
		t.unfinished[j.UID] = true
	}
}

func (t *tally) countPod(change sim.WatchType, p *pod.Pod) {
	owner := p.ControllerOf()
	if owner == nil || t.jobs[owner.UID] == nil {
		return
	}
	switch of := t.jobs[owner.UID]; change {
	case sim.Added:
		of.pods++
	case sim.Deleted:
		of.restarts += int(p.Status.Restarts())
	}
}
