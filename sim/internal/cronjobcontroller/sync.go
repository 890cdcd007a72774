package cronjobcontroller

import (
	"errors"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/store"
)

var errSyncFailed = errors.New("an API request failed during the sync")

// sync syncs the named CronJob, in the order that cronjob.Plan and cronjob.Outcome specify. If it
// returns an error, the queue retries the key.
func (c *Controller) sync(key store.Key) error {
	r := c.opts.View.CronJobs.Find(key.Namespace, key.Name)
	if r == nil {
		return nil
	}
	revision := r.Revision()
	alive := !c.opts.Client.Crashed()
	o := c.observation(r)
	plan := c.opts.Rules.Plan(o)
	results := c.execute(r, o, plan)
	out := c.opts.Rules.Settle(o, plan, results)
	c.state.Of(r.Origin()).why.Add(c.opts.Loop.Elapsed(), out.Why, out.Failed)
	standing := standingOutcome(out)
	c.state.Of(r).standing = standing
	for _, observer := range c.observers {
		observer.synced(r, out.SlotDecision, standing)
	}
	if alive && c.opts.Client.Crashed() {
		c.recordUntilCrash(r, out.Events, results.Delete)
	} else {
		c.record(r, out.Events)
	}
	if out.Status != nil {
		if err := c.opts.Client.UpdateCronJobStatus(r, revision, out.Status); err != nil {
			return err
		}
	}
	if out.Failed {
		return errSyncFailed
	}
	if out.RequeueAfter > 0 {
		c.queue.AddInBackground(key, out.RequeueAfter)
	}
	return nil
}

// standingOutcome returns the outcome that a sync implies for all later scheduled times. It returns
// "" if the sync failed or requeued the CronJob, because a later sync then decides.
func standingOutcome(out cronjob.Outcome) cronjob.SlotOutcome {
	if out.Failed || out.RequeueAfter > 0 {
		return ""
	}
	return out.SlotDecision.Outcome
}

// observation collects the input of a CronJob's sync: the time, the CronJob and its Jobs.
func (c *Controller) observation(r *store.CronJob) cronjob.Observation {
	o := cronjob.Observation{Now: c.opts.Loop.Now(), CronJob: r.Get(), Schedule: c.state.Of(r).schedule}
	c.observed = c.observed[:0]
	for _, j := range c.byController[r.UID()] {
		c.observed = append(c.observed, j.Get())
	}
	if len(c.observed) > 0 {
		o.Jobs = c.observed
	}
	c.readLive(r, &o)
	return o
}

func (c *Controller) record(r *store.CronJob, notes []jobsim.EventNote) {
	for _, note := range notes {
		c.opts.Events.Record(r, note)
	}
}

// recordUntilCrash records the events of a sync during which the controller crashed. Kubernetes
// records each event as the sync reaches it (upstream: deleteJob, syncCronJob), but here all events
// arrive together at the end. So recordUntilCrash drops the first event that reports the crash as a
// failed call, and all later events. Only a deletion for the history limits can fail before the
// crash, because any other failure ends the sync.
func (c *Controller) recordUntilCrash(r *store.CronJob, notes []jobsim.EventNote, deletions []error) {
	failedBeforeCrash := 0
	for _, err := range deletions {
		if err != nil && err != apiserver.ErrCrashed {
			failedBeforeCrash++
		}
	}
	for i, note := range notes {
		if note.Reason == "FailedDelete" && failedBeforeCrash > 0 {
			failedBeforeCrash--
			continue
		}
		reportsFailedCall := note.Reason == "FailedDelete" || note.Reason == "FailedGet" || note.Reason == "FailedCreate"
		if reportsFailedCall {
			notes = notes[:i]
			break
		}
	}
	c.opts.Client.BeforeCrash(func() { c.record(r, notes) })
}
