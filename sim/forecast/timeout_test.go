package forecast_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/forecast"
)

// checkCreationErrors checks that the report on an input calls only a refusal a refusal. input returns an
// export in which a creation has failed with the given error.
func checkCreationErrors(t *testing.T, input func(message string) string) {
	for message, isRefusal := range map[string]bool{
		"the server was unable to return a response in the time allotted, but may still be processing the request": false,
		"Timeout: request did not complete within requested timeout - context deadline exceeded":                   false,
		"etcdserver: request timed out":                                                            false,
		`Post "https://10.0.0.1/api": read tcp: connection reset by peer`:                          false,
		`"x" is forbidden: exceeded quota: q, requested: pods=1, used: pods=3, limited: pods=3`:    true,
		`admission webhook "scan.example.com" denied the request: the scan of the image timed out`: true,
	} {
		report := read(t, forecast.Options{Now: at(700)}, input(message)).String()
		if isRefusal {
			assert.Regexp(t, "the API server (has )?refused", report)
		} else {
			assert.Regexp(t, "the requests? to create .* failed", report)
			assert.NotContains(t, report, "refuse")
		}
	}
}

func TestTimeoutInTheCreationOfAJobIsNoRefusal(t *testing.T) {
	checkCreationErrors(t, func(message string) string {
		failure := event("CronJob/c", "FailedCreate", "Error creating job: "+message, 0)
		return testCronJob{status: lastRun(600)}.yaml() + failure + completeRun(600)
	})
}
