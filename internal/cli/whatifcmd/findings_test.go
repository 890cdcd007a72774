package whatifcmd_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdfindings"
	"github.com/jobsim/jobsim/internal/cli/whatifcmd"
)

func TestWhatifFingerprintsSurviveEdits(t *testing.T) {
	resultOf := func(manifest string) cmdfindings.SARIFResult {
		clitest.InDirectory(t, manifest)
		status, stdout, stderr := clitest.Invoke("whatif", "in.yaml", "--only", "oom,hang", "-o", "sarif")
		require.Zero(t, status, stderr)
		var log cmdfindings.SARIFLog
		require.NoError(t, json.Unmarshal([]byte(stdout), &log))
		require.Len(t, log.Runs[0].Results, 1)
		assert.Contains(t, log.Runs[0].Tool.Driver.Rules, whatifcmd.SarifRuleOfKind("fewRetries"))
		return log.Runs[0].Results[0]
	}
	before, after := resultOf(onceJob), resultOf("# moved\n"+strings.Replace(onceJob, "image: x", "image: other", 1))
	assert.EqualValues(t, "fewRetries", before.RuleID)
	assert.Equal(t, 5, before.Locations[0].PhysicalLocation.Region.StartLine)
	assert.Equal(t, 6, after.Locations[0].PhysicalLocation.Region.StartLine)
	assert.Equal(t, before.PartialFingerprints, after.PartialFingerprints)
}
