package jobcontroller

import (
	"errors"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// ownWrite is the controller's latest write for a Job. A sync waits until the cache shows that
// write (upstream: ConsistencyStore, with the gate StaleControllerConsistencyJob). Writes are keyed
// by name, so a Job also waits for writes to the pods of an earlier Job with the same name.
type ownWrite struct {
	job      jobsim.UID
	revision int64
}

var errStaleCache = errors.New("the cache is older than the latest write")

// wrote records a write to a Job's status or to one of its pods.
func (c *Controller) wrote(key store.Key, w ownWrite) {
	lag := c.opts.View.Lag()
	if lag == 0 || c.opts.SkipConsistencyCheck {
		return
	}
	if before := c.written[key]; before.job == w.job {
		w.revision = max(w.revision, before.revision)
	}
	field.Put(&c.written, key, w)
	if c.opts.View.Jobs.Find(key.Namespace, key.Name) == nil { // there may be no sync to delete the entry
		c.opts.Loop.AfterFunc(lag, func() { _ = c.ensureReady(key) })
	}
}

// ensureReady returns errStaleCache if the cache does not yet show the controller's latest write
// for the Job. Otherwise it stops tracking that write.
func (c *Controller) ensureReady(key store.Key) error {
	if !c.opts.View.HasSeen(c.written[key].revision) {
		return errStaleCache
	}
	delete(c.written, key)
	return nil
}
