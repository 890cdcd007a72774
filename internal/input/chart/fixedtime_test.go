package chart_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/input/chart"
)

// A copy of the chart could not fetch a dependency by its relative path.
func TestTimeIsNotFixedIfADependencyIsMissing(t *testing.T) {
	for subchart, want := range map[string]bool{
		"name: db":    true,
		"name: other": false,
		"name: db\ndependencies: [{name: common}]": false,
	} {
		folder := t.TempDir()
		require.NoError(t, os.CopyFS(folder, files{
			"Chart.yaml":           "name: app\ndependencies: [{name: db, repository: 'file://../db'}]",
			"charts/db/Chart.yaml": subchart,
			"templates/job.yaml":   "kind: Job\nmetadata:\n  name: migrate-{{ now | unixEpoch }}",
		}.fs()))
		assert.Equal(t, want, chart.Open(folder).NeedsFixedTime(), subchart)
	}
}
