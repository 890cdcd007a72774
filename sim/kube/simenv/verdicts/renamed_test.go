package verdicts

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	batchv1 "k8s.io/api/batch/v1"

	"github.com/jobsim/jobsim/sim/kube/simenv"
)

// addsStampedJob creates a Job with the time in its name.
func addsStampedJob(r *round) bool {
	try(r.Client.Create(r.ctx, r.newJob(fmt.Sprint("a-", time.Now().Unix()))))
	return true
}

func (r *round) jobs() []batchv1.Job {
	var list batchv1.JobList
	try(r.Client.List(r.ctx, &list))
	return list.Items
}

// refills calls addsStampedJob whenever it finds no Job. keepsRefilling does so after the result.
func refills(r *round) string {
	if jobs := r.jobs(); len(jobs) > 0 {
		return phaseOf(&jobs[0])
	}
	addsStampedJob(r)
	return running
}

func keepsRefilling(r *round) { refills(r) }

// stamping is like expiring, but each Job gets a new name.
func stamping(d time.Duration, after func(*round)) operator {
	return operator{only: "ttl", step: refills, after: after, job: ttl(d)}
}

func TestRenamedRepeats(t *testing.T) {
	const repeats = `Even undisturbed, Job a-\d+ is created again as a-\d+ once its own TTL`
	assertReplays(t, search(t, "warns/hourly", repeats, stamping(time.Hour, keepsRefilling)), repeats)
	search(t, "warns/daily", repeats, stamping(day, keepsRefilling))
	search(t, "warns/skips-crash", repeats, stamping(time.Hour, keepsRefilling).and(skipCrash))
	search(t, "warns/long-test", repeats, stamping(2*day, keepsRefilling).and(func(s *simenv.Scenario) { s.For = 49 * time.Hour }))
	search(t, "warns/late-ttl", repeats, operator{only: "ttl", step: refills, after: func(r *round) {
		refills(r)
		if j := r.jobs()[0]; phaseOf(&j) == done && j.Spec.TTLSecondsAfterFinished == nil {
			ttl(time.Hour)(&j)
			try(r.Client.Update(r.ctx, &j))
		}
	}})

	losesTimer := func(r *round) {
		if r.Data["repeated"] == "" && r.isOlder(time.Hour, strict) && addsStampedJob(r) {
			r.Data["repeated"] = "yes"
		}
	}
	followsUp := func(r *round) { // its second Job comes before any expiry
		if r.Data["repeated"] == "" && addsStampedJob(r) {
			r.Data["repeated"] = "yes"
		}
	}
	cleansUp := func(r *round) {
		r.job = func(j *batchv1.Job) { j.Spec.Template.Spec.Containers[0].Image = "cleanup:1" }
		refills(r)
	}
	for name, o := range map[string]operator{
		"fixed/once":                stamping(time.Hour, nil),
		"fixed/short-interval":      stamping(2*time.Hour, every(time.Hour, addsStampedJob)),
		"fixed/interval-is-ttl":     stamping(time.Hour, every(time.Hour, addsStampedJob)),
		"fixed/long-interval":       stamping(time.Hour, every(80*time.Minute, addsStampedJob)),
		"fixed/loses-its-timer":     stamping(2*time.Hour, losesTimer),
		"fixed/second-job":          stamping(time.Hour, followsUp),
		"fixed/other-work":          stamping(time.Hour, cleansUp),
		"unchecked/ttl-of-two-days": stamping(2*day, keepsRefilling),
	} {
		assert.NotContains(t, search(t, name, "is created only in this case", o), "Even undisturbed", name)
	}
}
