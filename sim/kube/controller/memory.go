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

// memory is the state that the controller keeps for a Job between syncs.
type memory struct {
	uid types.UID
	// These fields need no lock, because only the Job's sync uses them. history is the set of cached pods that
	// later syncs can skip (see job.Job.IsHistory). The cache has a new pointer for each revision of a pod.
	backoff backoff.Record
	history map[*corev1.Pod]bool

	mu sync.Mutex // guards the expectations below, which the pod informer also updates
	// creations and deletions count the requests to create and to delete pods whose effect the informer has not observed
	// yet (upstream: ControllerExpectations). The since field is the time when both counts were last reset.
	creations, deletions int
	since                time.Time
	// releasing holds the UIDs of the pods whose tracking finalizer is being removed. The cache may
	// still show the finalizer on these pods (upstream: uidTrackingExpectations).
	releasing map[jobsim.UID]bool
}

// memories holds the memory of each Job, by the Job's key.
type memories struct {
	mu  sync.Mutex
	all map[string]*memory
}

// of returns a Job's memory, and creates it if necessary. It discards the memory of an earlier Job of the same name.
func (m *memories) of(key string, uid types.UID) *memory {
	m.mu.Lock()
	defer m.mu.Unlock()
	if found := m.all[key]; found != nil && found.uid == uid {
		return found
	}
	if m.all == nil {
		m.all = map[string]*memory{}
	}
	m.all[key] = &memory{uid: uid, history: map[*corev1.Pod]bool{}, releasing: map[jobsim.UID]bool{}}
	return m.all[key]
}

// find returns a Job's memory, or nil if the Job has not been synced.
func (m *memories) find(key string, uid types.UID) *memory {
	m.mu.Lock()
	defer m.mu.Unlock()
	if found := m.all[key]; found != nil && found.uid == uid {
		return found
	}
	return nil
}

func (m *memories) forget(key string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.all, key)
}

// expect adds to the expected pod creations and deletions. Callers subtract a request once it is observed or has failed.
func (m *memory) expect(creations, deletions int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.creations += creations
	m.deletions += deletions
}

// expectRelease records that a pod's tracking finalizer is about to be removed.
func (m *memory) expectRelease(uid jobsim.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.releasing[uid] = true
}

// released records that the removal of a pod's tracking finalizer was observed or has failed.
func (m *memory) released(uid jobsim.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.releasing, uid)
}

// expectationsTimeout is how long the controller waits to observe its own requests (upstream: ExpectationsTimeout).
const expectationsTimeout = 5 * time.Minute

// beginSync returns the writes that the informer has not observed yet: pods counts creations and deletions, and releasing holds
// finalizer removals. It resets the counts if they are zero or have timed out. Call it before listing the pods.
func (m *memory) beginSync(now time.Time) (pods int, releasing map[jobsim.UID]bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	pods = max(0, m.creations) + max(0, m.deletions)
	if pods == 0 || now.Sub(m.since) > expectationsTimeout {
		pods, m.creations, m.deletions, m.since = 0, 0, 0, now
	}
	return pods, maps.Clone(m.releasing)
}
