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

// memory is what the controller keeps of a Job from sync to sync.
type memory struct {
	uid types.UID
	// Only syncs use these, of which there is one at a time. history are pods of the cache that were found to be
	// history; each revision of a pod is another object there.
	backoff backoff.Record
	history map[*corev1.Pod]bool

	mu sync.Mutex // for what is expected, which the informer of pods strikes out
	// creations and deletions are those of pods that were asked for since then, and not seen yet (upstream:
	// ControllerExpectations).
	creations, deletions int
	since                time.Time
	// releasing are the pods that the cache may still show with the tracking finalizer (upstream:
	// uidTrackingExpectations).
	releasing map[jobsim.UID]bool
}

// memories are those of all Jobs, by their keys.
type memories struct {
	mu  sync.Mutex
	all map[string]*memory
}

// of returns the memory of a Job. One of the same name that was there before is forgotten.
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

// find returns the memory of a Job that was synced; nil: there is none.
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

// expect adds creations and deletions that are about to be asked for. Negative ones were seen, or have failed.
func (m *memory) expect(creations, deletions int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.creations += creations
	m.deletions += deletions
}

// expectRelease notes a pod whose finalizer is about to be removed.
func (m *memory) expectRelease(uid jobsim.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.releasing[uid] = true
}

// released strikes it out: that was seen, or has failed.
func (m *memory) released(uid jobsim.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.releasing, uid)
}

// expectationsTimeout is how long a controller waits for what it expects (upstream: ExpectationsTimeout).
const expectationsTimeout = 5 * time.Minute

// beginSync returns what a sync has not seen yet; it is to be asked before the pods are listed. Where no
// creation or deletion is left they are counted anew.
func (m *memory) beginSync(now time.Time) (pods int, releasing map[jobsim.UID]bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	pods = max(0, m.creations) + max(0, m.deletions)
	if pods == 0 || now.Sub(m.since) > expectationsTimeout {
		pods, m.creations, m.deletions, m.since = 0, 0, 0, now
	}
	return pods, maps.Clone(m.releasing)
}
