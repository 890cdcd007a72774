package whatif

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/job"
)

func TestFailuresThatPileUpJobsUntilALongDeadline(t *testing.T) {
	r := reportOf(undescribed(hourly(pay)))
	for failure, want := range map[string]bool{"hang-all": true, "bad-image-all": true, "no-room-ever": true, "hang": false} {
		c := failing(failure+"@0s", job.ReasonDeadlineExceeded)
		c.took = 25 * time.Hour
		assert.False(t, r.pilesUpUntilDeadline(c), failure)
		c.took += time.Second
		assert.Equal(t, want, r.pilesUpUntilDeadline(c), failure)
	}
}
