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

// writes records, by Job key, the latest writes that the caches may not show yet. A sync waits
// until the caches show them (upstream: ConsistencyStore). It is safe for concurrent use.
type writes struct {
	mu  sync.Mutex
	all map[string]written
}

// written holds the resourceVersions of the latest writes to a Job and to its pods.
type written struct {
	uid      types.UID
	job, pod version
}

var errStaleCache = errors.New("the cache is behind the latest write")

// note records the resourceVersions of a write to the Job with the given key, or to one of its pods. It discards the
// writes recorded for an earlier Job of the same name.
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

// notePod records the resourceVersion of p, a pod that the controller has just written. The next sync of p's Job waits
// until the pod cache reaches that version. If the cache has already reached it, notePod does nothing.
func (w *writes) notePod(p *corev1.Pod, pods cache.Store) {
	if by := metav1.GetControllerOfNoCopy(p); by != nil && !version(p.ResourceVersion).isIn(pods) {
		w.note(p.Namespace+"/"+by.Name, written{uid: by.UID, pod: version(p.ResourceVersion)})
	}
}

// ensureReady returns errStaleCache if the caches do not show a Job's writes yet. Otherwise it forgets the writes.
func (w *writes) ensureReady(key string, jobs, pods cache.Store) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if latest := w.all[key]; !latest.job.isIn(jobs) || !latest.pod.isIn(pods) {
		return errStaleCache
	}
	delete(w.all, key)
	return nil
}

// forget discards the writes for a deleted Job.
func (w *writes) forget(key string, uid types.UID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.all[key].uid == uid {
		delete(w.all, key)
	}
}

// version is a resourceVersion. It is empty if there has been no write.
type version string

// latest returns the later of two resourceVersions. If they cannot be compared, it returns the second unless it is "".
func latest(before, now version) version {
	if order, err := resourceversion.CompareResourceVersion(string(now), string(before)); now == "" || err == nil && order < 0 {
		return before
	}
	return now
}

// isIn reports whether the cache s has reached version v. Like upstream's EnsureReady, it returns true if the versions
// cannot be compared. It also returns true with client-go older than v0.36, where a cache does not report its version.
func (v version) isIn(s cache.Store) bool {
	versioned, ok := s.(interface{ LastStoreSyncResourceVersion() string })
	if !ok {
		return true
	}
	behind, err := resourceversion.CompareResourceVersion(string(v), versioned.LastStoreSyncResourceVersion())
	return err != nil || behind <= 0
}
