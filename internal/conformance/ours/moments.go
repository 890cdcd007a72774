package ours

import (
	"cmp"
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/conformance/scenario"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

func init() { scenario.Probe = moments }

// moments runs s in jobsim and returns the times of notable changes, such as a pod's start or a Job's deadline. The
// generator of random scenarios uses these times to make user actions race with the changes. If the run fails, moments
// returns the times up to the failure.
func moments(s *scenario.Scenario) []scenario.Moment {
	ahead := *s
	ahead.Actions = slices.Clone(s.Actions)
	slices.SortStableFunc(ahead.Actions, func(a, b scenario.Action) int { return cmp.Compare(a.At, b.At) })
	o := &observer{phases: map[string]pod.Phase{}, finished: map[string]bool{}}
	_, _ = play(Lens{}, &ahead, reconcilers{}, o.observe)
	slices.SortStableFunc(o.moments, func(a, b scenario.Moment) int { return cmp.Compare(a.At, b.At) })
	return o.moments
}

// observer collects the times of notable Job and pod changes during a run.
type observer struct {
	moments  []scenario.Moment
	phases   map[string]pod.Phase
	finished map[string]bool
}

func (o *observer) add(at time.Duration, what scenario.Happening) {
	o.moments = append(o.moments, scenario.Moment{At: at, What: what})
}

func (o *observer) observe(e sim.WatchEvent) {
	switch object := e.Object.(type) {
	case *job.Job:
		o.job(e, object)
	case *pod.Pod:
		o.pod(e, object)
	}
}

func (o *observer) job(e sim.WatchEvent, j *job.Job) {
	if e.Type != sim.Modified {
		return
	}
	o.add(e.At, scenario.JobSynced)
	if seconds := j.Spec.ActiveDeadlineSeconds; seconds != nil && j.Status.StartTime != nil {
		// status.startTime and the start of a run are both whole seconds.
		begun := j.Status.StartTime.Sub(start)
		o.add(begun+time.Duration(*seconds)*time.Second, scenario.Deadline)
	}
	if key := j.Namespace + "/" + j.Name; j.Status.Finished() && !o.finished[key] {
		o.finished[key] = true
		o.add(e.At, scenario.JobFinished)
		if seconds := j.Spec.TTLSecondsAfterFinished; seconds != nil {
			o.add(e.At.Truncate(time.Second)+time.Duration(*seconds)*time.Second, scenario.JobExpired)
		}
	}
}

func (o *observer) pod(e sim.WatchEvent, p *pod.Pod) {
	key, phase := p.Namespace+"/"+p.Name, p.Status.Phase
	switch {
	case e.Type == sim.Added:
		o.add(e.At, scenario.PodCreated)
	case e.Type == sim.Deleted:
		o.add(e.At, scenario.PodRemoved)
	case phase == o.phases[key]:
		return
	case phase == pod.Running:
		o.add(e.At, scenario.PodStarted)
	case p.IsTerminal():
		o.add(e.At, scenario.PodEnded)
	}
	o.phases[key] = phase
}
