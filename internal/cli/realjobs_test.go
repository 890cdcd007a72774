package cli

import (
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/sim/sweep"
)

// sweepPoints runs a sweep and returns its points.
func sweepPoints(t *testing.T, manifest string, args ...string) []sweep.Point {
	t.Helper()
	status, out, stderr := onFile(t, manifest, append([]string{"sweep", "-o", "json"}, args...)...)
	require.Equal(t, 0, status, stderr)
	r, err := sweep.ReadResult("output", []byte(out))
	require.NoError(t, err)
	return r.Points
}

func TestSweepComparesCheckpoints(t *testing.T) {
	train := jobWith("podFailurePolicy: {rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}]},", "", "")
	points := sweepPoints(t, train, "--do", "succeed after 72h checkpoint 2h", "--preempt-every", "12h", "--runs", "200", "--vary", "checkpoint=1h,4h")
	// Each interval c takes 12h × (e^(c/12h) − 1) on average.
	assert.InDelta(t, 75.1, *points[0].ContainerHours, 0.4)
	assert.InDelta(t, 85.5, *points[1].ContainerHours, 1.6)
	assert.InDelta(t, 3, time.Duration(points[0].Wasted.Quantile(1, 2)).Hours(), 0.5)

	status, _, stderr := onFile(t, train, "sweep", "--do", "succeed after 72h", "--vary", "checkpoint=1h,4h")
	assert.Equal(t, 2, status)
	assert.Contains(t, stderr, "the workload has no checkpoint to change")
}

func TestChooseOutlastsAnOutage(t *testing.T) {
	status, out, _ := onFile(t, oddsJob, "choose", "--want", "0.99", "--runs", "10", "--do", "fail after 5s until 3m, succeed after 40s")
	assert.Equal(t, 0, status)
	assert.Contains(t, out, "\n  backoffLimit: 5\n")
}

func TestContainerHours(t *testing.T) {
	etl := jobWith("completionMode: Indexed, completions: 1000, parallelism: 100, backoffLimitPerIndex: 2,", "", "")
	points := sweepPoints(t, etl, "--do", "2% fail after 1m..5m else succeed after 4m..12m", "--runs", "100")
	assert.InDelta(t, 134.4, *points[0].ContainerHours, 0.4)

	two := jobWith("parallelism: 2,", "", "")
	_, out, _ := onFile(t, two, "sweep", "--do", "succeed after 90m", "--runs", "2", "-o", "csv")
	assert.Regexp(t, `,container_hours\n.*,3\n$`, out)
	_, out, _ = onFile(t, two, "sweep", "--do", "succeed after 90m", "--runs", "2", "-o", "wide")
	assert.Regexp(t, ` CONTAINER-HOURS\n.* 3\n`, out)
}

func TestContainerHoursOfUnfinishedRuns(t *testing.T) {
	for _, engine := range []string{"auto", "full"} {
		for line, want := range map[string]float64{"hang": 8, "succeed after 9h": 8, "imageCannotBePulled": 0} {
			p := sweepPoints(t, jobWith("parallelism: 2,", "", ""), "--do", line, "--runs", "2", "--until", "4h", "--engine", engine)[0]
			assert.Equal(t, want, *p.ContainerHours, line)
			assert.Equal(t, 4*time.Hour, p.Worst[0].Took, line)
		}
		p := sweepPoints(t, jobWith("parallelism: 600,", "", ""), "--do", "hang", "--runs", "1", "--engine", engine)[0]
		assert.Nil(t, p.ContainerHours, "600 years do not fit a Duration")
	}

	// After the first few restarts, the container runs for five minutes in ten.
	crashes := jobWith("", "", "restartPolicy: Always,")
	assert.InDelta(t, 50, *sweepPoints(t, crashes, "--do", "fail after 5m", "--runs", "1", "--until", "100h")[0].ContainerHours, 0.5)
	assert.Nil(t, sweepPoints(t, crashes, "--do", "fail after 5m", "--runs", "1")[0].ContainerHours)
}

func TestMergeOmitsContainerHoursThatAShardLacks(t *testing.T) {
	var shards []string
	for _, shard := range []string{"0/2", "1/2"} {
		_, out, _ := onFile(t, oddsJob, "sweep", "--do", "succeed after 1h", "--runs", "4", "--shard", shard, "-o", "json")
		shards = append(shards, out)
	}
	old := regexp.MustCompile(`"(runMillis|containerHours)": \d+,`).ReplaceAllString(shards[0], "")
	for name, text := range map[string]string{"0": shards[0], "1": shards[1], "old": old} {
		require.NoError(t, os.WriteFile(name, []byte(text), 0o600))
	}
	for files, has := range map[string]bool{"0 1": true, "old 1": false, "1 old": false} {
		status, out, stderr := invoke(strings.Fields("merge -o json " + files)...)
		require.Equal(t, 0, status, stderr)
		assert.Equal(t, has, strings.Contains(out, `"containerHours": 1,`), files)
		assert.Equal(t, has, strings.Contains(out, "runMillis"), files)
	}
}

func TestPercentilesCountUnfinishedRuns(t *testing.T) {
	_, out, _ := onFile(t, oddsJob, "sweep", "--do", "succeed after 1h..11h", "--until", "4h", "--runs", "300")
	assert.Regexp(t, `DURATION P50.*\n.* >4h +>4h +>4h`, out)
	assert.Contains(t, out, "Unfinished after 4h0m0s:")

	p := sweepPoints(t, oddsJob, "--do", "succeed after 1h..11h", "--until", "8h", "--runs", "1000")[0]
	median, known := p.Percentile(50)
	assert.True(t, known)
	assert.InDelta(t, 6, median.Hours(), 0.4)
	assert.InDelta(t, 4.5, time.Duration(p.Duration.Quantile(1, 2)).Hours(), 0.4, "JSON covers only the runs that ended")
}

func TestChosenFieldsReachTheTarget(t *testing.T) {
	slow.Test(t)
	const line = "10% fail after 5s else succeed after exponential 40s"
	_, out, _ := onFile(t, oddsJob, "choose", "--want", "0.99999", "--do", line, "-o", "json")
	var c sweep.Choice
	require.NoError(t, json.Unmarshal([]byte(out), &c))
	require.True(t, c.DeadlineReaches)
	assert.Zero(t, c.Cost.High)
	assert.Greater(t, c.Deadline, int64(45*40), "the longest run that the workload can give")
}

func TestChooseOmitsADeadlineThatMayMissTheTarget(t *testing.T) {
	manifest := jobWith("podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: In, values: [42]}}]},", "", "")
	status, out, _ := onFile(t, manifest, "choose", "--want", "0.99", "--runs", "100", "--do", "succeed after 6h", "--preempt-every", "12h")
	assert.Equal(t, 0, status)
	assert.Contains(t, out, "\n  backoffLimit: 4\n")
	assert.Contains(t, out, "No deadline is known to reach 99%")
	assert.NotContains(t, out, "activeDeadlineSeconds")
}
