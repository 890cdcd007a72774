package sim

import (
	"cmp"
	"fmt"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/few"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/pod/kubelet"
)

// Import is like [Create] for an object that already has state, such as a test fixture or an object
// exported from another cluster. It preserves the object's UID, creationTimestamp and status. It
// does not validate the status. A Job and its pods may be imported in any order, provided that the
// cluster does not run in between.
//
// If the status shows a running container, the container keeps running and its workload starts at
// the current time. If that workload says that the container cannot start, for example because its
// image is missing, the simulation stops with an error. Container back-offs are reset, as after
// [Cluster.RestartKubelet].
//
// A watch sees two events for an object with a status. The Added event has the object as Create
// would store it, so a pod is Pending. The Modified event adds the imported status.
//
// Import returns an error if another object has the same UID. It also returns an error for an
// unfinished Job whose startTime is after [Cluster.Now]; set a later [Config.Start] to avoid that.
func Import[O jobsim.Object](c *Cluster, object O) (O, error) {
	created, err := c.create(&batch{imports: true}, []jobsim.Object{object})
	if err != nil {
		var none O
		return none, err
	}
	created[0].takeStatus(object)
	if p, ok := created[0].(*creation[pod.Pod, podDerived]); ok {
		c.imports.note(c, p.row)
	}
	return created[0].toKeep().(O), nil
}

// admit refuses an object with which the cluster could not go on.
func (i *imports) admit(c *Cluster, o jobsim.Object) error {
	i.start(c)
	if m := o.GetObjectMeta(); i.uids[m.UID] {
		return fmt.Errorf("sim: %s: metadata.uid %q is that of another object: give each its own, or none", m.Name, m.UID)
	}
	if j, ok := o.(*job.Job); ok {
		return checkStart(j, c.Now())
	}
	return nil
}

// checkStart refuses a Job that cannot finish now: a completionTime before the startTime is invalid.
func checkStart(j *job.Job, now time.Time) error {
	start := j.Status.StartTime
	if start == nil || !start.After(now) || j.Status.Finished() {
		return nil
	}
	return fmt.Errorf("sim: Job %s: status.startTime %s is after the cluster's present, %s: set Config.Start to that time or a later one",
		j.Name, start.UTC().Format(time.RFC3339Nano), now.UTC().Format(time.RFC3339Nano))
}

// imports is what sets imported pods apart from those that began in the cluster.
type imports struct {
	// early are the pods that came before their Job, by the UID of that. A list is kept until the
	// Job controller has seen the Job, or none of the pods refers to it any more.
	early map[jobsim.UID][]*podRow
	// uids are those of all stored objects; nil: nothing was imported yet.
	uids map[jobsim.UID]bool
}

// start follows the store from the first import on: other clusters do not pay for it.
func (i *imports) start(c *Cluster) {
	if i.uids != nil {
		return
	}
	i.uids = map[jobsim.UID]bool{}
	for _, t := range c.tables {
		t.each("", func(r stored) { i.uids[r.uid()] = true })
		t.observe(func(c *Cluster, n anyNotice) { c.imports.changed(n) })
	}
}

func (i *imports) changed(n anyNotice) {
	switch n.kind {
	case Added:
		i.uids[n.row.uid()] = true
	case Deleted:
		delete(i.uids, n.row.uid())
	}
	if old, ok := n.old.(*pod.Pod); ok && old.ControllerOf() != nil {
		i.trimEarly(old.ControllerOf().UID)
	}
}

// trimEarly drops the first of the early pods of a Job while they are gone, or no longer its own.
func (i *imports) trimEarly(owner jobsim.UID) {
	for len(i.early[owner]) > 0 && !refers(i.early[owner][0], owner) {
		i.early[owner] = i.early[owner][1:]
	}
	if len(i.early[owner]) == 0 {
		i.forgetEarly(owner)
	}
}

func (i *imports) forgetEarly(owner jobsim.UID) { delete(i.early, owner) }

// note is called for a pod that was imported.
func (i *imports) note(c *Cluster, r *podRow) {
	p := r.get()
	if ref := p.ControllerOf(); ref != nil && ref.Kind == job.Kind && r.derived.owner == nil {
		few.Put(&i.early, ref.UID, append(i.early[ref.UID], r))
	}
	if !p.IsTerminal() {
		r.derived.imported = true
	} else if w := r.derived.worker; w != nil {
		c.kubelets.end(w) // it would report containers that it has never run
	}
}

// podsBefore are the pods of a new Job that were imported before it, as the tables have them.
func (i *imports) podsBefore(owner *jobRow, jobs *table[job.Job, jobDerived], pods *table[pod.Pod, podDerived]) (found []*podRow) {
	for _, p := range i.early[owner.get().UID] {
		if r := pods.find(p.namespace(), p.name()); r != nil && r.origin() == p && controllerOf(jobs, r.get()) == owner {
			found = append(found, r)
		}
	}
	return found
}

// resume gives the containers of an imported pod the runs that its status shows.
func (w *podWorker) resume(c *Cluster) {
	p := w.pod.get()
	if !w.pod.derived.imported {
		return
	}
	w.pod.derived.imported = false
	if w.rejection != nil {
		return
	}
	for s := range p.Status.AllContainers() {
		for i := range w.containers {
			if k := &w.containers[i]; k.spec().Name == s.Name {
				k.resume(c, s)
			}
		}
	}
	if p.Status.Phase == pod.Running {
		w.passInit(c)
	}
}

// passInit is for a running pod whose status leaves init containers out: they have succeeded,
// and sidecars run.
func (w *podWorker) passInit(c *Cluster) {
	for i := range w.pod.get().Spec.InitContainers {
		switch k := &w.containers[i]; {
		case k.run().State != kubelet.NotStarted:
		case k.spec().IsSidecar():
			k.goOn(c, &pod.ContainerStatus{Ready: true, State: pod.ContainerState{Running: &pod.ContainerStateRunning{}}})
		default:
			*k.run() = endedRun(&pod.ContainerStateTerminated{StartedAt: c.Now(), FinishedAt: c.Now()}, 0)
		}
	}
}

// resume gives the container the run that a status shows, if it has had one.
func (k *container) resume(c *Cluster, s *pod.ContainerStatus) {
	run, last := k.run(), s.LastTerminationState.Terminated
	switch {
	case s.State.Running != nil:
		k.goOn(c, s)
		run.Last = last
	case s.State.Terminated != nil:
		*run = endedRun(s.State.Terminated, s.RestartCount)
		run.Last = last
	case last != nil: // it waits for its restart
		*run = endedRun(last, s.RestartCount)
	}
}

// goOn begins the workload of a container that runs already.
func (k *container) goOn(c *Cluster, s *pod.ContainerStatus) {
	run := k.run()
	run.Image, run.Number = kubelet.ImagePresent, max(0, s.RestartCount)
	k.ask(c)
	if why := cmp.Or(k.outcome.PullError, k.outcome.ConfigError, k.outcome.StartError); why != "" {
		k.drop(c)
		k.outcome = c.failWorkload(fmt.Errorf("container %s of pod %s was imported as running, but its workload does not start: %s", k.attempt.Container, k.attempt.Pod, why))
	}
	run.Apply(kubelet.Action{Kind: kubelet.Start, KeepsStarted: s.Ready || s.Started != nil && *s.Started}, c.Now())
	if s.Ready {
		run.Readiness = kubelet.ProbeSuccess
	}
	k.started(c)
	if since := s.State.Running.StartedAt; !since.IsZero() && since.Before(run.StartedAt) {
		run.StartedAt = since
	}
}

// endedRun is the run that has ended so, after that many restarts.
func endedRun(t *pod.ContainerStateTerminated, restarts int32) kubelet.Run {
	return kubelet.Run{
		State: kubelet.Exited, Number: max(1, restarts+1), Image: kubelet.ImagePresent,
		StartedAt: t.StartedAt, FinishedAt: t.FinishedAt, ExitCode: t.ExitCode, Reason: t.Reason, Message: t.Message,
	}
}
