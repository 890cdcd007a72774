package kubelet

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/share"
	"github.com/jobsim/jobsim/pod"
)

// Sync decides what the node must do for one pod now. It is a pure function: it
// modifies nothing, and equal Observations give equal Decisions.
//
// Without a [Cadence], the kubelet reacts instantly, so a container restarts
// exactly when its back-off expires. As in the Kubernetes pod workers, a pod
// goes through three stages:
//
//   - Running: images are pulled and containers are started, in spec order.
//   - Terminating: running containers are stopped and no more are started. This
//     stage begins when the pod is deleted or evicted, its deadline passes, or
//     its containers have exited and will not restart.
//   - Terminated: the final status is written. If the pod was deleted, it is
//     removed.
//
// A pod that the kubelet rejects skips the first stage.
func (k Kubelet) Sync(o Observation) Decision {
	if o.Pod == nil {
		return Decision{}
	}
	s := newPodSync(k, &o, nil)
	if o.Rejection != nil && !o.Pod.IsTerminal() {
		return s.reject(o.Rejection)
	}
	return s.decide()
}

func newPodSync(k Kubelet, o *Observation, parts *share.Pool) podSync {
	return podSync{
		k: k, pool: parts, now: o.Now, pod: o.Pod, old: &o.Pod.Status, runs: o.Runs, eviction: o.Eviction, rebooted: o.Rebooted,
		cadence: o.Cadence, awaitsVolumes: o.AwaitsVolumes,
		inits:  len(o.Pod.Spec.InitContainers),
		size:   len(o.Pod.Spec.InitContainers) + len(o.Pod.Spec.Containers),
		events: parts.EventRoom(), why: parts.ReasonRoom(),
	}
}

func (s *podSync) decide() Decision {
	s.findStage()
	d := Decision{Status: *s.old, Remove: s.deleted && s.ended}
	if s.settled() {
		return d
	}
	if !s.stopping && !s.alive && s.restart == restartNone && s.wasGivenUp() {
		d.Actions = s.abandon()
		return d
	}
	d.IsStopping = s.stopping && !s.ended
	d.IsOver = s.terminal || s.overdue || s.eviction != nil || s.progress.broken >= 0
	s.noteDeadline()
	s.act()
	d.StatusChanged = s.updateStatus(&d.Status)
	d.Actions, d.RequeueAfter = s.actions, s.requeue
	d.Events, d.Why = s.pool.Events(s.events), s.pool.Reasons(s.why)
	return d
}

// podSync is one call of Sync: its input, what follows from that, and the
// decision as it grows.
type podSync struct {
	k     Kubelet
	pool  *share.Pool // nil: nothing is shared
	now   time.Time
	pod   *pod.Pod
	old   *pod.Status // of pod
	runs  []Run
	inits int   // how many of the containers are init containers
	size  int   // how many containers there are
	ranks []int // of the containers, where there are many; see rank

	cadence  *Cadence  // nil: the kubelet is an ideal one
	rebooted bool      // the sandbox has just been lost
	eviction *Eviction // nil: the pod is not evicted, or has ended

	awaitsVolumes bool // a volume is not mounted yet

	deleted  bool // the deletion of the pod was asked for
	overdue  bool // the pod's own deadline has passed
	terminal bool // the observed status has a terminal phase
	stopping bool // nothing is to be started any more
	alive    bool // a container runs or is starting, or the kubelet waits for its preStop hook or for a relist
	// stoppedBefore: an earlier Sync has ordered containers to stop for good.
	stoppedBefore bool
	firstStopped  *Run      // the run that was ordered to stop first; nil: none was before this moment
	lastEnd       time.Time // when the latest run ended, but for sidecars that ended by themselves
	ended         bool      // stopping, and nothing is alive
	progress      progress
	restart       restartStage
	named         bool // a text of the decision names the pod
	// unhealthy is the first container that runs and has failed a probe for good; nil: none.
	unhealthy *failedProbe
	// anew: a container starts again that a probe has ended; nothing else is done before.
	anew bool
	// askedToRestart: a container has ended for whose exit code all containers begin anew.
	askedToRestart bool

	actions []Action
	events  []jobsim.EventNote
	requeue time.Duration
	why     []jobsim.Reason
}

// findStage finds the stage that the pod is in.
func (s *podSync) findStage() {
	s.deleted = s.pod.DeletionTimestamp != nil
	s.terminal = s.pod.IsTerminal()
	s.readRuns()
	s.progress = s.measure()
	s.unhealthy = s.findUnhealthy()
	s.overdue = !s.terminal && s.pastDeadline()
	if s.hadFailed() {
		s.eviction = nil // it comes too late
	}
	s.stopping = s.deleted || s.terminal || s.overdue || s.eviction != nil || s.progress.over() || s.isGivenUp()
	s.anew = s.startsAnew()
	if s.isReplacing() || s.anew {
		s.deleted, s.overdue, s.eviction, s.stopping = false, false, nil, false
	}
	s.restart = s.findRestart()
	if s.restart == restartGoesOn {
		s.deleted, s.overdue, s.eviction, s.stopping = false, false, nil, false
	}
	for i := 0; i < s.size && s.stopping && s.stoppedBefore && !s.alive; i++ {
		s.alive = s.waitsForHook(i)
	}
	s.alive = s.alive || s.stopping && s.waitsToStop()
	s.ended = s.stopping && !s.alive
}

// readRuns notes what the rules ask of all runs, once for all containers.
func (s *podSync) readRuns() {
	first := s.now
	for i := range s.size {
		r := s.run(i)
		s.alive = s.alive || r.alive()
		s.stoppedBefore = s.stoppedBefore || r.Stopping
		if r.Stopping && r.StopOrdered.Before(first) {
			first, s.firstStopped = r.StopOrdered, r
		}
		if r.FinishedAt.After(s.lastEnd) && (r.Stopping || !s.isSidecar(i)) {
			s.lastEnd = r.FinishedAt
		}
	}
}

// hadFailed reports whether the pod has ended or was to end before it could be evicted: it was past
// its deadline, or an init container had failed.
func (s *podSync) hadFailed() bool {
	return s.terminal || s.overdue && s.deadlineNoted() ||
		s.progress.broken >= 0 && !s.run(s.progress.broken).Stopping
}

// settled reports whether the pod ended earlier and all is written: a kubelet
// does not touch such a pod again.
func (s *podSync) settled() bool {
	return s.terminal && s.ended &&
		!slices.ContainsFunc(s.old.ContainerStatuses, showsRunning) &&
		!slices.ContainsFunc(s.old.InitContainerStatuses, showsRunning)
}

func showsRunning(c pod.ContainerStatus) bool { return c.State.Running != nil }

// act orders what has to be done with each container and notes what has
// happened to it.
func (s *podSync) act() {
	if s.renewsSandbox() {
		s.note(noteSandboxChanged, -1, "")
	}
	for i := range s.size {
		old := s.oldStatus(i)
		s.noteRun(i, old)
		if !s.stopping && s.restart != restartGoesOn {
			s.becauseOfRule(i, old)
		}
		if !s.stoppedBefore && s.wasStopped(i) && s.backsOff(i) && (s.stopping || s.endedForGood(i) && !s.isReplacing()) {
			s.note(noteBackOff, i, "") // that it is not restarted the kubelet finds only after that
		}
		switch {
		case s.isRestartingAll():
		case s.stopping:
			s.stop(i)
		case s.awaitsVolumes:
		case s.anew && !(s.run(i).Replacing && s.isReplaced(i)):
		case s.unhealthy != nil && !s.anew:
			// The kubelet does nothing else until that container has stopped.
		case s.due(i) && s.mustShowEnd(i, old):
			s.wake(whenStored)
		case s.due(i):
			s.advance(i, old)
		}
	}
	switch {
	case s.isRestartingAll():
		s.restartAll()
	case s.unhealthy != nil && !s.stopping && !s.anew:
		s.replace()
	}
}

// container returns the i-th container, in the order of Observation.Runs.
func (s *podSync) container(i int) *pod.Container { return s.pod.Spec.Container(i) }

// noRun stands for a Run that the caller did not give. It is never changed.
var noRun Run

func (s *podSync) run(i int) *Run {
	if i < len(s.runs) {
		return &s.runs[i]
	}
	return &noRun
}

// isSidecar reports whether the i-th container is a sidecar.
func (s *podSync) isSidecar(i int) bool { return i < s.inits && s.container(i).IsSidecar() }

// startFirst are the actions of nearly every pod's first Sync, which pods that
// share have in common: start the one container, which has never run.
var startFirst = []Action{{Kind: Start}}

// order adds an action.
func (s *podSync) order(a Action) {
	if s.pool != nil && s.actions == nil && a == startFirst[0] {
		s.actions = startFirst[:1:1]
		return
	}
	s.actions = append(s.actions, a)
}

// whenStored is the wait for a Sync that is not to be of this moment, so that the status is stored first.
const whenStored = time.Nanosecond

// wake asks for another Sync after d, unless one is due sooner.
func (s *podSync) wake(d time.Duration) {
	if d > 0 && (s.requeue == 0 || d < s.requeue) {
		s.requeue = d
	}
}
