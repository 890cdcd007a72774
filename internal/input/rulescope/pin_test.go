package rulescope

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestAPinnedRuleTellsAJobFromACronJobOfItsName(t *testing.T) {
	j := job.New("seed", "app")
	ofJob, ofCronJob := targetOf(j), targetOf(cronjob.New("seed", "@daily", j))
	rule := workload.ScriptRule{Job: "seed"}
	assert.True(t, ofJob.mayMatch(ofJob.pin(rule)))
	assert.False(t, ofCronJob.mayMatch(ofJob.pin(rule)))
	assert.True(t, ofCronJob.mayMatch(ofCronJob.pin(rule)))
	assert.False(t, ofJob.mayMatch(ofCronJob.pin(rule)))
}
