package forecast_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/forecast"
)

func TestSavedErrorOfTheAPIServerIsQuoted(t *testing.T) {
	const asJSON = `{"kind": "Status", "apiVersion": "v1", "metadata": {}, "status": "Failure", "reason": "Forbidden", "code": 403,
		"message": "jobs.batch is forbidden: User \"ci\" cannot list resource \"jobs\"\u001b[2J"}`
	const asYAML = "kind: Status\napiVersion: v1\nmetadata: {}\nstatus: Failure\nreason: Forbidden\ncode: 403\n" +
		`message: "jobs.batch is forbidden: User \"ci\" cannot list resource \"jobs\"\e[2J"`
	const want = `error from the API server (403 Forbidden: jobs.batch is forbidden: User "ci" cannot list resource "jobs"\x1b[2J)`
	itsPods := testJob{pods: pods(runningPod(0))}.podsYAML()

	for _, input := range []string{asJSON, asYAML, itsPods + "---\n" + asYAML} {
		_, err := forecast.Read(forecast.Options{}, strings.NewReader(input))
		assert.ErrorContains(t, err, want)
	}
}

func TestOtherStatusIsIgnored(t *testing.T) {
	for _, status := range []string{
		`{"kind": "Status", "apiVersion": "v1", "status": "Success"}`,
		`{"kind": "Status", "apiVersion": "example.com/v1", "status": {"phase": "Failure"}}`,
		`{"type": "ERROR", "object": {"kind": "Status", "status": "Failure", "reason": "Expired", "code": 410}}`, // the end of a watch
	} {
		f, err := forecast.Read(forecast.Options{}, strings.NewReader(testJob{}.yaml()), strings.NewReader(status))
		if assert.NoError(t, err, status) {
			assert.Len(t, f.Jobs, 1)
		}
	}
}
