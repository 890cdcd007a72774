package oddscmd_test

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// outputOfSuccess runs a command that must succeed.
func outputOfSuccess(t *testing.T, args ...string) string {
	t.Helper()
	status, stdout, stderr := clitest.Invoke(args...)
	require.Zero(t, status, stderr)
	return stdout
}

// cellsOfOnlyRow returns the cells of a sweep's CSV by their columns.
func cellsOfOnlyRow(t *testing.T, text string) map[string]string {
	t.Helper()
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	require.NoError(t, err)
	require.Len(t, rows, 2)
	cells := map[string]string{}
	for i, column := range rows[0] {
		cells[column] = rows[1][i]
	}
	return cells
}

func TestSavedPercentilesCountUnfinishedRuns(t *testing.T) {
	clitest.InDirectory(t, clitest.JobWith("", "", ""))
	for line, known := range map[string]int{ // how many of the percentiles are known
		"succeed after 5m":               4,
		"4% hang else succeed after 5m":  2,
		"20% hang else succeed after 5m": 1,
		"80% hang else succeed after 5m": 0,
	} {
		sweep := []string{"sweep", "in.yaml", "--runs", "200", "--do", line, "-o"}
		cells := cellsOfOnlyRow(t, outputOfSuccess(t, append(sweep, "csv")...))
		var result struct {
			Points []struct{ Duration map[string]any }
		}
		require.NoError(t, json.Unmarshal([]byte(outputOfSuccess(t, append(sweep, "json")...)), &result))

		for i, name := range []string{"p50", "p90", "p99", "max"} {
			wantCell, wantValue := "", any(nil)
			if i < known {
				wantCell, wantValue = "301.000", 301e9
			}
			assert.Equal(t, wantCell, cells["duration_"+name], "%s: %s", line, name)
			assert.Equal(t, wantValue, result.Points[0].Duration[name], "%s: %s", line, name)
			assert.Equal(t, "301.000", cells["complete_duration_"+name], "%s: %s", line, name)
		}
	}
}

func TestShardsWithUnfinishedRunsMergeExactly(t *testing.T) {
	clitest.InDirectory(t, clitest.JobWith("", "", ""))
	sweep := []string{"sweep", "in.yaml", "--runs", "40", "--do", "20% hang else succeed after 5m..6m", "-o", "json"}
	for i := range 2 {
		outputOfSuccess(t, append(sweep, "--shard", fmt.Sprint(i, "/2"), "--to", fmt.Sprint(i, ".json"))...)
	}
	assert.Equal(t, outputOfSuccess(t, sweep...), outputOfSuccess(t, "merge", "-o", "json", "0.json", "1.json"))
}

// In these shards, the percentiles leave out the unfinished runs.
func TestReleasedShardsGetPercentilesOfAllRuns(t *testing.T) {
	t.Chdir("../testdata/released/c71c1a98")
	cells := cellsOfOnlyRow(t, outputOfSuccess(t, "merge", "-o", "csv", "hang-shard0.json", "hang-shard1.json"))
	assert.Equal(t, "328.296", cells["duration_p50"])
	assert.Equal(t, "358.457", cells["complete_duration_max"])
	for _, column := range []string{"duration_p90", "duration_p99", "duration_max"} {
		assert.Empty(t, cells[column], column)
	}
}
