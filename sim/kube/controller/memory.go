package controller

import (
	"maps"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/backoff"
)

// jobState is the state that the controller keeps for a Job between syncs.
type jobState struct {
	uid types.UID
	// backoff and history need no lock, because only the Job's sync uses them. history is the set of pods that syncs
	// skip, because those pods can no longer affect the Job (see job.Job.IsHistory). Its keys are pointers into the
	// informer's cache, so a pod that changes is no longer skipped.
	backoff backoff.Record
	history map[*corev1.Pod]bool

	mu sync.Mutex // guards the expectations below, which the pod informer also updates
	// creations and deletions count the requested pod creations and deletions that the informer has not observed yet
	// (upstream: ControllerExpectations). The field since is the time when both counts were last reset.
	creations, deletions int
	since                time.Time
	// releasing holds the UIDs of the pods whose tracking finalizer is being removed. The cache may
	// still show the finalizer on these pods (upstream: uidTrackingExpectations).
	releasing map[jobsim.UID]bool
}

// jobStates holds the state that the controller keeps for each Job between syncs, by the Job's namespace/name key.
type jobStates struct {
	mu  sync.Mutex
	all map[string]*jobState
}

// of returns the state of the Job with the given key and UID, and creates it if necessary. It discards the state of an
// earlier Job of the same name.
func (m *jobStates) of(key string, uid types.UID) *jobState {
	m.mu.Lock()
	defer m.mu.Unlock()
	if found := m.all[key]; found != nil && found.uid == uid {
		return found
	}
	if m.all == nil {
		m.all = map[string]*jobState{}
	}
	m.all[key] = &jobState{uid: uid, history: map[*corev1.Pod]bool{}, releasing: map[jobsim.UID]bool{}}
	return m.all[key]
}

// find returns the state of the Job with the given key and UID, or nil if that Job has not been synced.
func (m *jobStates) find(key string, uid types.UID) *jobState {
	m.mu.Lock()
	defer m.mu.Unlock()
	if found := m.all[key]; found != nil && found.uid == uid {
		return found
	}
	return nil
}

func (m *jobStates) forget(key string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.all, key)
}

// expect adds to the counts of pending pod creations and deletions. Pass -1 when a request is observed or has failed.
func (m *jobState) expect(creations, deletions int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.creations += creations
	m.deletions += deletions
}

// expectRelease records that a pod's tracking finalizer is about to be removed.
func (m *jobState) expectRelease(uid jobsim.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.releasing[uid] = true
}

// released records that the removal of a pod's tracking finalizer was observed or has failed.
func (m *jobState) released(uid jobsim.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.releasing, uid)
}

// expectationsTimeout is how long the controller waits to observe its own requests (upstream: ExpectationsTimeout).
const expectationsTimeout = 5 * time.Minute

// beginSync returns the changes that the controller has requested but not yet observed: the number of pod creations and
// deletions, and the UIDs of the pods whose finalizer is being removed. It first resets the creation and deletion
// counts if nothing is pending or they have timed out. Call it before listing the pods.
func (m *jobState) beginSync(now time.Time) (pods int, releasing map[jobsim.UID]bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	pods = max(0, m.creations) + max(0, m.deletions)
	if pods == 0 || now.Sub(m.since) > expectationsTimeout {
		pods = 0
		m.creations = 0
		m.deletions = 0
		m.since = now
	}
	return pods, maps.Clone(m.releasing)
}
