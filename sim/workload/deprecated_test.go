package workload_test

//lint:file-ignore SA1019 This file tests the deprecated names.

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/workload"
)

func TestDeprecatedOutcomeWithLog(t *testing.T) {
	got := workload.Outcome{ExitCode: 3}.WithLog("in {pod}").Run(workload.Attempt{Pod: "pi-1"})
	assert.Equal(t, workload.Outcome{ExitCode: 3, Log: []string{"in pi-1"}}, got)
}

func TestDeprecatedProbabilityPrintsAsANumber(t *testing.T) {
	p := workload.Probability(0.4)
	assert.Equal(t, "0.4 0.4 0.40 1e-05", fmt.Sprintf("%s %v %.2f %v", p.String(), p, p, workload.Probability(1e-5)))
}
