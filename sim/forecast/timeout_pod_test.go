package forecast_test

import "testing"

func TestTimeoutInTheCreationOfAPodIsNoRefusal(t *testing.T) {
	const deadline = "activeDeadlineSeconds: 600"
	pastDeadline := condition("Failed", "DeadlineExceeded", 600)
	for name, test := range map[string]struct {
		job   string
		until int // the time of the last error
	}{
		"a waiting Job":   {testJob{}.yaml(), 690},
		"a failed Job":    {testJob{spec: deadline, status: pastDeadline}.yaml(), 590},
		"a late pod":      {testJob{spec: deadline, status: pastDeadline, pods: pods(failedPod(500, 600, 143))}.yaml(), 490},
		"a suspended Job": {withTimeoutOfKueue(testJob{}), 70},
	} {
		t.Run(name, func(t *testing.T) {
			checkCreationErrors(t, func(message string) string {
				return test.job + repeatedEvent("Job/j", "FailedCreate", "Error creating: "+message, 0, test.until, 12)
			})
		})
	}
}
