package oddscmd_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/sim/sweep"
)

var trainingJob = clitest.JobWith("podFailurePolicy: {rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}]},", "", "")

func TestWastedTimeDoesNotOverflow(t *testing.T) {
	many := clitest.JobWith("completions: 400, parallelism: 400, backoffLimit: 0,", "", "")
	for _, engine := range []string{"auto", "full"} {
		_, out, _ := clitest.OnFile(t, many, "sweep", "--do", "fail after 7200h", "--runs", "1", "-o", "wide", "--engine", engine)
		assert.Regexp(t, ` unknown +unknown `, out, engine)
	}

	for _, shard := range []string{"0", "1"} {
		status, _, stderr := clitest.Invoke("sweep", "in.yaml", "--do", "fail after 7200h", "--runs", "2", "--shard", shard+"/2", "-o", "json", "--to", shard+".json")
		require.Equal(t, 0, status, stderr)
	}
	status, _, stderr := clitest.Invoke("merge", "0.json", "1.json")
	assert.Equal(t, 0, status, stderr)
	data, err := os.ReadFile("1.json")
	require.NoError(t, err)
	require.NoError(t, os.WriteFile("old.json", []byte(strings.Replace(string(data), `"capsWasted": true,`, "", 1)), 0o600))
	status, _, stderr = clitest.Invoke("merge", "0.json", "old.json")
	assert.Equal(t, 2, status)
	assert.Contains(t, stderr, "old.json: shard 1/2 is from an earlier release")
}

func TestFiguresOfCutRunsAreLowerBounds(t *testing.T) {
	_, out, _ := clitest.OnFile(t, trainingJob, "sweep", "--do", "succeed after 72h checkpoint 1h", "--preempt-every", "4h",
		"--vary", "checkpoint=0,1h", "--until", "200h", "--runs", "3", "-o", "wide")
	assert.Regexp(t, `(?m)^0 .*>200h( +>=\S+){7} +3$`, out)
	assert.Regexp(t, `(?m)^1h [^>\n]*$`, out)
}

func TestSavingMakesShortIntervalsCostly(t *testing.T) {
	points := sweepPoints(t, trainingJob, "--do", "succeed after 72h checkpoint 1h saving 5m", "--preempt-every", "4h",
		"--runs", "100", "--vary", "checkpoint=10m,1h")
	// Daly's formula: each interval c takes 4h × (e^((c+5m)/4h) − 1) on average.
	assert.InDelta(t, 111.4, *points[0].ContainerHours, 0.6)
	assert.InDelta(t, 89.6, *points[1].ContainerHours, 1.2)
}

// sweepPoints runs a sweep and returns its points.
func sweepPoints(t *testing.T, manifest string, args ...string) []sweep.Point {
	t.Helper()
	status, out, stderr := clitest.OnFile(t, manifest, append([]string{"sweep", "-o", "json"}, args...)...)
	require.Equal(t, 0, status, stderr)
	r, err := sweep.ReadResult("output", []byte(out))
	require.NoError(t, err)
	return r.Points
}

func TestContainerHours(t *testing.T) {
	etl := clitest.JobWith("completionMode: Indexed, completions: 1000, parallelism: 100, backoffLimitPerIndex: 2,", "", "")
	points := sweepPoints(t, etl, "--do", "2% fail after 1m..5m else succeed after 4m..12m", "--runs", "100")
	assert.InDelta(t, 134.4, *points[0].ContainerHours, 0.4)

	two := clitest.JobWith("parallelism: 2,", "", "")
	_, out, _ := clitest.OnFile(t, two, "sweep", "--do", "succeed after 90m", "--runs", "2", "-o", "csv")
	assert.Regexp(t, `,container_hours\n.*,3\n$`, out)
	_, out, _ = clitest.OnFile(t, two, "sweep", "--do", "succeed after 90m", "--runs", "2", "-o", "wide")
	assert.Regexp(t, ` CONTAINER-HOURS\n.* 3\n`, out)
}

func TestContainerHoursOfUnfinishedRuns(t *testing.T) {
	for _, engine := range []string{"auto", "full"} {
		for line, want := range map[string]float64{"hang": 8, "succeed after 9h": 8, "imageCannotBePulled": 0} {
			p := sweepPoints(t, clitest.JobWith("parallelism: 2,", "", ""), "--do", line, "--runs", "2", "--until", "4h", "--engine", engine)[0]
			assert.Equal(t, want, *p.ContainerHours, line)
			assert.Equal(t, 4*time.Hour, p.Worst[0].Took, line)
		}
		p := sweepPoints(t, clitest.JobWith("parallelism: 600,", "", ""), "--do", "hang", "--runs", "1", "--engine", engine)[0]
		assert.Nil(t, p.ContainerHours, "600 years do not fit a Duration")
	}

	// Each series of back-offs has six runs of 300s, and waits of 10s to 300s that total 610s.
	crashes := clitest.JobWith("", "", "restartPolicy: Always,")
	assert.InDelta(t, 100*1800.0/(1800+610), *sweepPoints(t, crashes, "--do", "fail after 5m", "--runs", "1", "--until", "100h")[0].ContainerHours, 0.5)
	assert.Nil(t, sweepPoints(t, crashes, "--do", "fail after 5m", "--runs", "1")[0].ContainerHours)
}

func TestPercentilesCountUnfinishedRuns(t *testing.T) {
	_, out, _ := clitest.OnFile(t, clitest.OddsJob, "sweep", "--do", "succeed after 1h..11h", "--until", "4h", "--runs", "300")
	assert.Regexp(t, `DURATION P50.*\n.* >4h +>4h +>4h`, out)
	assert.Contains(t, out, "Unfinished after 4h0m0s:")

	p := sweepPoints(t, clitest.OddsJob, "--do", "succeed after 1h..11h", "--until", "8h", "--runs", "1000")[0]
	median, known := p.Percentile(50)
	assert.True(t, known)
	assert.InDelta(t, 6, median.Hours(), 0.4)
	assert.InDelta(t, 4.5, time.Duration(p.Duration.Quantile(1, 2)).Hours(), 0.4, "JSON covers only the runs that ended")
}
