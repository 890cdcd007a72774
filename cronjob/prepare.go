package cronjob

import (
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/util/clone"
)

// Prepare does to a new CronJob what the API server does when it creates one
// at the time now. It sets the namespace, the UID, the creation time and the
// defaults, clears the status, and validates the result. Call it once before
// you pass the CronJob to a [Controller] in your own scheduler. Do not call it
// again after an outage, because the CronJob would forget its missed slots and
// its active Jobs.
//
// If the CronJob has no UID, Prepare derives one from the namespace, the name
// and the creation time, which is in whole seconds. A later CronJob with the
// same name therefore does not treat this CronJob's Jobs as its own.
//
// If the CronJob is invalid, Prepare returns a *[jobsim.InvalidError] and
// leaves the CronJob unchanged. Prepare does not generate a name, so a CronJob
// with only a GenerateName is invalid too.
func (c *CronJob) Prepare(now time.Time) error {
	p := clone.Of(c)
	p.TypeMeta = jobsim.TypeMeta{APIVersion: APIVersion, Kind: Kind}
	p.CreationTimestamp = apitime.Whole(now)
	if err := field.Identify(&p.ObjectMeta, Kind, p.CreationTimestamp.Format(time.RFC3339)); err != nil {
		return err
	}
	p.SetDefaults()
	p.PrepareForCreate()
	if errs := Validate(p); len(errs) > 0 {
		return &jobsim.InvalidError{Kind: Kind, Name: p.Name, Errs: errs}
	}
	*c = *p
	return nil
}
