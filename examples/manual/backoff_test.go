package demo

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

// retry is the loop in the comment of package backoff.
func retry(work func() error, backoffLimit int32) error {
	var record backoff.Record
	err := work()
	for err != nil && record.Failures < backoffLimit {
		record = record.Observe(nil, []time.Time{time.Now()})
		time.Sleep(backoff.PodFailure().Remaining(record, time.Now()))
		err = work()
	}
	return err
}

func TestRetryLoopMatchesTheSimulator(t *testing.T) {
	for run, failures := range map[string]int{"fail after 1s": 100, "fail x2 after 1s, succeed after 1s": 2} {
		for _, limit := range []int32{0, 1, 3, 9} {
			r := simtest.RunJob(t, job.New("pi", "perl:5.34").WithBackoffLimit(limit), workload.MustParseRun(run))
			synctest.Test(t, func(t *testing.T) {
				var attempts int
				var waits []time.Duration
				var lastEnd time.Time
				err := retry(func() error {
					if attempts++; attempts > 1 {
						waits = append(waits, time.Since(lastEnd))
					}
					time.Sleep(time.Second)
					lastEnd = time.Now()
					if attempts <= failures {
						return errors.New("the work failed")
					}
					return nil
				}, limit)
				assert.Equal(t, r.Status == job.Complete, err == nil, "%s, limit %d", run, limit)
				assert.Equal(t, r.Pods, attempts, "%s, limit %d", run, limit)
				assert.Equal(t, r.Waits(), waits, "%s, limit %d", run, limit)
			})
		}
	}
}
