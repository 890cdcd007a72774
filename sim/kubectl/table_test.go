package kubectl

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
)

// Labels are sorted as whole key=value strings, so "a-b=1" comes before "a=2".
func TestFormatLabels(t *testing.T) {
	assert.Equal(t, "a-b=1,a=2,b=0", formatLabels(map[string]string{"a": "2", "a-b": "1", "b": "0"}))
	assert.Equal(t, "<none>", formatLabels(nil))
}

func TestAgeOfAnUnknownTime(t *testing.T) {
	assert.Equal(t, "<unknown>", since(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), time.Time{}))
}

// A finished Job that is being deleted still shows Complete or Failed, not Terminating (upstream: printJob).
func TestJobStatusWhileItIsDeleted(t *testing.T) {
	for condition, want := range map[job.ConditionType]string{
		job.Complete: "Complete", job.Failed: "Failed", job.FailureTarget: "Terminating", job.Suspended: "Terminating",
	} {
		j := &job.Job{ObjectMeta: jobsim.ObjectMeta{DeletionTimestamp: new(time.Unix(0, 0))}}
		j.Status.Failed = 1
		j.Status.Conditions = []job.Condition{{Type: condition, Status: jobsim.ConditionTrue}}
		assert.Equal(t, want, JobStatus(j))
	}
}
