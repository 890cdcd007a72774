package sim

import (
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
)

func (cc *cronJobController) event(r *cronJobRow, e jobsim.EventNote) {
	cc.cluster.record(r, ComponentCronJobController, e)
}

// crashed reports whether the controller has crashed and its successor has not started yet.
func (cc *cronJobController) crashed() bool {
	return slices.Contains(cc.cluster.crashed, ComponentCronJobController)
}

// recordUntilCrash records the events that precede the call at which the controller crashed.
//
// Kubernetes records each event as the sync reaches it (upstream: deleteJob, syncCronJob), but
// Settle returns all events after the last call. The events are in order, so the first event that
// reports the crash as a failed call is the first that the process did not live to record.
func (cc *cronJobController) recordUntilCrash(r *cronJobRow, events []jobsim.EventNote) {
	// The API server ignores a crashed controller, but these requests date from before the crash.
	c := cc.cluster
	c.crashed = slices.DeleteFunc(c.crashed, func(who Component) bool { return who == ComponentCronJobController })
	for _, e := range events {
		if strings.Contains(e.Message, errCrashed.Message) {
			break
		}
		cc.event(r, e)
	}
	c.crashed = append(c.crashed, ComponentCronJobController)
}
