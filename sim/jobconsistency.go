package sim

import (
	"errors"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/few"
)

// A sync waits for a cache that is older than what the controller has written itself (upstream:
// ConsistencyStore, with the gate StaleControllerConsistencyJob). Writes are kept by the name of the Job: so
// a Job waits also for what was written to the pods of an earlier one of its name.

// ownWrite is the latest write for a Job that the cache may not show yet.
type ownWrite struct {
	job      jobsim.UID
	revision int64
}

var errStaleCache = errors.New("the cache is older than the latest write")

// wrote notes a write to the status of a Job, or to one of its pods.
func (jc *jobController) wrote(key jobKey, w ownWrite) {
	if jc.view.watch == nil || jc.cluster.cfg.inconsistent {
		return
	}
	if before := jc.written[key]; before.job == w.job {
		w.revision = max(w.revision, before.revision)
	}
	few.Put(&jc.written, key, w)
	if jc.view.jobs.find(key.namespace, key.name) == nil { // no sync may come that forgets it
		jc.cluster.after(jc.view.watch.lag, taskFunc(func(*Cluster) { _ = jc.ensureReady(key) }), 0)
	}
}

// ensureReady returns errStaleCache as long as a sync has to wait.
func (jc *jobController) ensureReady(key jobKey) error {
	if !jc.view.isAt(jc.written[key].revision) {
		return errStaleCache
	}
	delete(jc.written, key)
	return nil
}

// forgetWrites forgets those for a Job that is gone.
func (jc *jobController) forgetWrites(r *jobRow) {
	if key := keyOfJob(r); jc.written[key].job == r.get().UID {
		delete(jc.written, key)
	}
}
