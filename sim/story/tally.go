package story

import (
	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// tally keeps running counts of Jobs, pods and events, including objects that have since been
// deleted.
type tally struct {
	// unfinished is the set of Jobs that are neither Complete nor Failed.
	unfinished map[jobsim.UID]bool
	// jobs holds the pod and restart counts of each Job. The counts are kept after the Job is
	// deleted, unless the Job has a controller such as a CronJob.
	jobs map[jobsim.UID]*podCount
	// events is the number of events that the cluster has stored, including expired ones.
	events int
}

// podCount holds the number of pods that a Job has created, and the container restarts of its
// deleted pods.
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
