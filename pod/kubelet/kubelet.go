// Package kubelet is what a node does for one pod, as a pure step function:
// [Kubelet.Sync] takes what is known of the pod and of its containers, and
// returns what to do and what to report. It follows pkg/kubelet of
// Kubernetes.
//
// The caller is the node. It keeps a [Run] for each container, carries out the
// [Action]s of each [Decision], stores its Status, records its Events, and
// calls Sync again when something has happened or RequeueAfter has passed.
package kubelet

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/pod"
)

// Kubelet holds the settings of a node. The zero value has the defaults of
// Kubernetes. It keeps no state and is safe for concurrent use.
type Kubelet struct {
	// CrashLoop is the wait between restarts of a container that keeps
	// failing; zero: 10 s doubling to 5 min.
	CrashLoop backoff.CrashLoop
	// ImagePull is the wait between attempts to pull an image; zero: 10 s
	// doubling to 5 min.
	ImagePull backoff.CrashLoop
}

// Observation is all that a Sync looks at. It is not modified.
type Observation struct {
	// Now is the moment of the decision.
	Now time.Time
	// Pod is the pod with its newest status; nil: nothing is decided. Of its
	// metadata the name, namespace, UID, generation and deletion fields are
	// read.
	//
	// Its Status is the basis for what is new: an event is reported once
	// because the status shows afterwards that it has happened. A caller that
	// calls Sync twice at one moment and stores only the last status hands in
	// a copy of the pod with the status of the first Decision.
	Pod *pod.Pod
	// Runs is what the node keeps of each container: first the
	// InitContainers, then the Containers, in the order of the spec. A missing
	// Run counts as a container that was never started.
	Runs []Run
	// Rebooted is set at the first Sync after the machine has lost the sandbox of the pod, in
	// which all Runs are Former.
	Rebooted bool
	// Eviction is the kubelet's own decision to end the pod; nil: there is none. It is
	// given from then on, until the pod has ended.
	Eviction *Eviction
	// Rejection is its decision not to run the pod at all; nil: it runs it. It is given from then on, too.
	Rejection *Rejection
	// Cadence is the timing of a real kubelet; nil: it reacts at the very instant.
	Cadence *Cadence
}

// Eviction ends a pod because the node has run out of a resource (upstream: the
// kubelet's eviction manager).
type Eviction struct {
	// Message says why, in the status and in the condition DisruptionTarget.
	Message string
}

// ActionKind is what the node has to do. There is no meaning to zero.
type ActionKind uint8

// The kinds of Action.
const (
	// Pull the image of the container.
	Pull ActionKind = iota + 1
	// Start a run of the container.
	Start
	// Stop the container: SIGTERM when PreStop has passed, and SIGKILL when Grace has passed since.
	Stop
	// Replace stops the container as Stop does, since a probe has failed. The pod goes on,
	// and so may the container. One that was marked may have ended by itself: then there is nothing
	// to stop.
	Replace
	// Mark says that the container is to be stopped for the same reason, too, as soon as the others
	// that were found with it have stopped.
	Mark
	// Reset removes the run of the container that has ended: the next is as the first in
	// the pod, but that it counts as a restart.
	Reset
	// Abandon the sandbox in which the container has run. It is ordered for all containers, and takes effect
	// at once: the caller sets Observation.Rebooted, and calls Sync again.
	Abandon
)

// Action is one thing that the node has to do now. [Run.Apply] writes it down
// in the Run of the container.
type Action struct {
	// Kind is what to do, and Container the position in Observation.Runs of the
	// container to do it with.
	Kind      ActionKind
	Container int
	// PreStop and Grace are for Stop and Replace: how long the container goes on as before, since
	// its preStop hook is carried out, and how long it may then take, at least 2 s. A run
	// that is still starting may be given up at once. PodGraceSeconds is how long all
	// containers may take together, to remember in the Run.
	PreStop, Grace  time.Duration
	PodGraceSeconds int64
	// KeepsStarted is for Start: the run takes the place of one that a probe has ended, and
	// counts as started until its startupProbe is made.
	KeepsStarted bool
	// CrashLoop is for Start, and ImagePull for Pull: what to remember in the
	// Run.
	CrashLoop backoff.Entry
	ImagePull backoff.Entry
}

// Decision is what the kubelet does, and what it reports. The caller carries
// out the Actions first. If one of them took effect at once (a pull or a start
// without latency), it calls Sync again at the same moment with a copy of the
// pod that has this Status, and stores only the last; otherwise it stores
// Status if StatusChanged. Then Remove. The Events of all Decisions are
// recorded, also where the Status was superseded.
//
// No later call changes a Decision. What its Status leads to may be shared with
// other statuses and must not be changed; see [pod.Status].
type Decision struct {
	// Actions are to be carried out in order; nil: nothing is to be done.
	Actions []Action
	// Status is the pod's status after this Sync. StatusChanged: it differs
	// from the observed one and is to be stored.
	Status        pod.Status
	StatusChanged bool
	// Remove: the pod was to be deleted and everything in it has ended. Ask the
	// API server to remove it without further grace.
	Remove bool
	// IsStopping: nothing is started in the pod any more, and it is about to end.
	IsStopping bool
	// IsOver: the pod has succeeded or failed, or will have failed once its containers have stopped,
	// and is not probed any more. The sidecars of one that has ended by itself are, until they have stopped.
	IsOver bool
	// Events are to be recorded on the pod, in order; nil: there are none. A
	// real kubelet repeats some of them while a state lasts; here each is
	// reported when the state begins.
	Events []jobsim.EventNote
	// RequeueAfter is when to call Sync again if nothing else happens; 0:
	// only when something happens. A nanosecond: as soon as Status is stored.
	RequeueAfter time.Duration
	// Why gives the rules that decided, of [Rules], when they begin to apply;
	// nil: only the usual has happened.
	Why []jobsim.Reason
}
