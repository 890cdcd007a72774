package controller

import (
	"errors"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"k8s.io/client-go/tools/cache"
)

// writes are the latest writes for each Job that the caches may not show yet, by its key. A sync
// waits for them (upstream: ConsistencyStore). It is safe for concurrent use.
type writes struct {
	mu  sync.Mutex
	all map[string]written
}

// written are the resourceVersions of the latest writes to a Job and to its pods.
type written struct {
	uid      types.UID
	job, pod version
}

var errBehind = errors.New("the cache is behind the latest write")

// note adds a write. Those for another Job of the name are forgotten.
func (w *writes) note(key string, now written) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if before := w.all[key]; before.uid == now.uid {
		now.job, now.pod = latest(before.job, now.job), latest(before.pod, now.pod)
	}
	if w.all == nil {
		w.all = map[string]written{}
	}
	w.all[key] = now
}

// notePod adds the answer to a write of a pod, unless the cache was quicker.
func (w *writes) notePod(p *corev1.Pod, pods cache.Store) {
	if by := metav1.GetControllerOfNoCopy(p); by != nil && !version(p.ResourceVersion).isIn(pods) {
		w.note(p.Namespace+"/"+by.Name, written{uid: by.UID, pod: version(p.ResourceVersion)})
	}
}

// ensureReady returns errBehind until the caches show the writes for a Job, and forgets these then.
func (w *writes) ensureReady(key string, jobs, pods cache.Store) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if latest := w.all[key]; !latest.job.isIn(jobs) || !latest.pod.isIn(pods) {
		return errBehind
	}
	delete(w.all, key)
	return nil
}

// forget forgets the writes for a Job that is gone.
func (w *writes) forget(key string, uid types.UID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.all[key].uid == uid {
		delete(w.all, key)
	}
}

// version is a resourceVersion; empty: none.
type version string

// latest is the later of two versions, and the new one where they cannot be compared.
func latest(before, now version) version {
	if order, err := resourceversion.CompareResourceVersion(string(now), string(before)); now == "" || err == nil && order < 0 {
		return before
	}
	return now
}

// isIn reports whether a cache has got to the version. What cannot be compared is taken for
// there, as upstream (EnsureReady). Before client-go v0.36 a cache does not report its version.
func (v version) isIn(s cache.Store) bool {
	versioned, ok := s.(interface{ LastStoreSyncResourceVersion() string })
	if !ok {
		return true
	}
	behind, err := resourceversion.CompareResourceVersion(string(v), versioned.LastStoreSyncResourceVersion())
	return err != nil || behind <= 0
}
