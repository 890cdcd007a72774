package oddscmd_test

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/bounds"
	"github.com/jobsim/jobsim/sim/simtest"
)

// replacing is a CronJob whose Jobs have five minutes.
var replacing = cronJob("*/5 * * * *", "Replace")

// firstReplay returns the line of a sweep's worst run: how it ended, and the arguments of its command.
func firstReplay(t *testing.T, report string) (end string, args []string) {
	t.Helper()
	_, line, found := strings.Cut(report, "The worst runs:\n")
	require.True(t, found, report)
	line, _, _ = strings.Cut(line, "\n")
	end, command, _ := strings.Cut(line, ": jobsim ")
	return end, strings.Fields(command)
}

func TestSweepUnderReplace(t *testing.T) {
	for _, c := range []struct{ runTime, flags string }{{"8m", ""}, {"4m59s", ""}, {"8m", "--until 1h"}} {
		status, out, stderr := clitest.OnFile(t, replacing+doing("succeed after "+c.runTime), strings.Fields("sweep "+c.flags)...)
		require.Zero(t, status, stderr)
		assert.Equal(t, "Warning: cronjob pay: simulating one Job from its spec.jobTemplate; "+
			"concurrencyPolicy: Replace ends it after 5m\n", stderr)
		assert.Contains(t, out, "Runs that did not complete: 1000 Replaced.")
		end, args := firstReplay(t, out)
		assert.Equal(t, "Replaced after 5m0s", end)
		_, out, _ = clitest.Invoke(args...)
		assert.Contains(t, out, "has not finished after 5m.", c)
	}
	_, _, stderr := clitest.OnFile(t, replacing+doing("imageCannotBePulled"), "sweep", "--runs=2")
	assert.Contains(t, stderr, "Note: an unfinished run is stuck: ImagePullBackOff")
}

func TestUnevenGapsUnderReplace(t *testing.T) {
	berlin := strings.Replace(cronJob("30 2 * * *", "Replace"), "concurrencyPolicy:", "timeZone: Europe/Berlin, concurrencyPolicy:", 1)
	for name, test := range map[string]struct{ input, odds, warning string }{
		"a clock change repeats the time": {berlin + doing("succeed after 90m"), "100%", "ends it after 24h"},
		"only a skipped night helps":      {berlin + doing("succeed after 26h"), "0.27%", "ends it after 24h to 47h"},
		"the hour ends early": {
			input:   cronJob("*/7 * * * *", "Replace") + doing("succeed after 5m"),
			odds:    "88.88%",
			warning: "after 4m to 7m, as the gaps of the schedule differ",
		},
	} {
		_, out, stderr := clitest.OnFile(t, test.input, "sweep", "--runs=10")
		assert.Regexp(t, `EXACT.*\n\S+ +\S+ +`+test.odds, out, name)
		assert.Contains(t, stderr, test.warning, name)
	}
}

func TestChooseUnderReplace(t *testing.T) {
	for name, input := range map[string]string{
		"no time to retry": cronJob(hourly, "Replace") + doing("20% fail after 35m else succeed after 40m"),
		"once a day":       cronJob("0 3,4 * * *", "Replace") + doing("95% succeed after 2h else fail after 1m"),
		"no exact odds":    cronJob(hourly, "Replace") + doing("5% fail after 1m else succeed after 50m..70m"),
	} {
		status, out, stderr := clitest.OnFile(t, input, "choose", "--want=0.99", "--runs=100")
		assert.Equal(t, cmdutil.ExitFailed, status, stderr)
		assert.Regexp(t, `(?s)^No backoffLimit up to 100 reaches 99%.*Replace ended the Job in \d+ of 100 runs.*further apart`, out, name)
	}
}

func TestChooseNamesFieldsIfFewRunsAreReplaced(t *testing.T) {
	inZone := func(schedule, zone string) string {
		return strings.Replace(cronJob(schedule, "Replace"), "concurrencyPolicy:", "timeZone: "+zone+", concurrencyPolicy:", 1)
	}
	for name, c := range map[string]struct {
		input string
		want  float64
	}{
		"one short night":  {inZone("0 */12 * * *", "America/New_York") + doing("5% fail after 1m else succeed after 11h20m"), 0.99},
		"a repeated time":  {inZone("30 2 * * *", "Europe/Berlin") + doing("5% fail after 1m else succeed after 90m"), 0.99},
		"one gap of three": {cronJob("0 9,12,17 * * *", "Replace") + doing("20% fail after 1m else succeed after 4h"), 0.6},
		"office hours":     {cronJob("*/10 8-17 * * *", "Replace") + doing("30% fail after 3m else succeed after 3m"), 0.95},
	} {
		_, out, stderr := clitest.OnFile(t, c.input, "choose", fmt.Sprint("--want=", c.want))
		fields := regexp.MustCompile(`Set these fields.*\s+backoffLimit: (\d+)\s+activeDeadlineSeconds: (\d+)`).FindStringSubmatch(out)
		require.NotNil(t, fields, "%s\n%s%s", name, out, stderr)
		p := sweepPoints(t, c.input, "--runs=10", "--set=backoffLimit="+fields[1], "--set=deadline="+fields[2])[0]
		require.NotNil(t, p.Exact, name)
		assert.GreaterOrEqual(t, *p.Exact, c.want, name)
	}
}

func TestBoundsUnderReplace(t *testing.T) {
	for _, c := range []struct{ input, flags, want string }{
		{cronJob("*/10 8-17 * * *", "Replace"), "--run 5m --ends fail", "The Job may be replaced after 10m0s, takes at most 45m31s, and creates at most 7 pods."},
		{cronJob("* * * * 1-5", "Replace"), "--run 1s --ends hang", "Latest end: 48h1m0s (exact)"},
		{replacing, "--run 8m --ends succeed", "The Job is replaced after 5m0s, before it can finish, and creates at most 1 pod."},
		{replacing, "--run 1m..3m --ends succeed,fail", "The Job takes at least 1m1s, may be replaced after 5m0s, and creates at most 4 pods."},
		{replacing, "--run 1m --ends succeed,hang", "  0s: pod 1 begins and is stopped with the Job\n  5m0s: Replaced\n"},
		{replacing, "--run 4m58s --ends succeed", "The Job takes 4m59s and"},
		{replacing, "--run 8m --ends succeed --set deadline=60", "The Job takes 1m1s and"},
		{replacing, "--run 8m --ends succeed --set concurrencyPolicy=Forbid", "The Job takes 8m1s and"},
	} {
		status, out, stderr := clitest.OnFile(t, c.input, strings.Fields("bounds "+c.flags)...)
		require.Zero(t, status, stderr)
		assert.Contains(t, out, c.want, c.flags)
	}
}

// randomReplacing returns a CronJob under Replace whose Jobs need about as long as its gap, and that gap.
func randomReplacing(r *rand.Rand) (input string, gap time.Duration) {
	minutes := pick(r, 2, 5, 10, 30)
	gap = time.Duration(minutes) * time.Minute
	spec := pick(r, "", "completions: 2,", "completions: 3, parallelism: 2,", "completionMode: Indexed, completions: 2, parallelism: 2,") +
		fmt.Sprintf("backoffLimit: %d,", r.IntN(5)) + pick(r, "", "", fmt.Sprintf("activeDeadlineSeconds: %d,", minutes*pick(r, 45, 90)))
	input = strings.Replace(clitest.PayCronJob("concurrencyPolicy: Replace,", spec), "*/5", fmt.Sprint("*/", minutes), 1)
	input = strings.Replace(input, "Never", pick(r, "Never", "OnFailure"), 1)
	isFixed := r.IntN(2) == 0
	length := func() string {
		// The fraction keeps a Job from ending at the very instant of the next scheduled time.
		least := time.Duration(10+r.IntN(minutes*40))*time.Second + 370*time.Millisecond
		if isFixed {
			return least.String()
		}
		return fmt.Sprintf("%s..%s", least, least+gap/2)
	}
	other := pick(r, "fail after "+length(), "fail after "+length(), "hang")
	return input + doing(fmt.Sprintf("%d%% %s else succeed after %s", 10+r.IntN(50), other, length())), gap
}

// The oracle is jobsim cron, in which a CronJob controller does the replacing.
func TestOddsUnderReplaceAgreeWithCron(t *testing.T) {
	const runs = 500
	var withReplaced, withExact int
	for seed := range slow.Sample(12, 100) {
		input, gap := randomReplacing(rand.New(rand.NewPCG(seed, 0)))
		status, out, stderr := clitest.OnFile(t, input, "cron", "-o=json", fmt.Sprint("--for=", (runs+1)*gap))
		require.Zero(t, status, stderr)
		var reports []struct{ Results map[sim.SlotResult]float64 }
		require.NoError(t, json.Unmarshal([]byte(out), &reports))
		completed, replaced := reports[0].Results[sim.SlotCompleted]/runs, reports[0].Results[sim.SlotReplaced]/runs

		tolerance := func(p float64) float64 { return 4*math.Sqrt(2*p*(1-p)/runs) + 0.01 } // for the difference of two samples
		p := sweepPoints(t, input, fmt.Sprint("--runs=", runs))[0]
		assert.InDelta(t, completed, p.Odds.P, tolerance(completed), input)
		assert.InDelta(t, replaced, float64(p.Failed["Replaced"])/runs, tolerance(replaced), input)
		if p.Exact != nil {
			withExact++
			assert.InDelta(t, completed, *p.Exact, tolerance(*p.Exact), input)
		}
		if replaced > 0.1 {
			withReplaced++
		}

		_, out, stderr = clitest.Invoke("bounds", "-o=json", "in.yaml")
		var b bounds.Bounds
		require.NoError(t, json.Unmarshal([]byte(out), &b), stderr)
		assert.LessOrEqual(t, int64(b.Earliest.At), p.Duration.Min(), input)
		assert.GreaterOrEqual(t, int64(b.Latest.At), p.Duration.Max(), input)
		assert.LessOrEqual(t, b.Latest.At, gap, input)
		assert.GreaterOrEqual(t, b.Pods.Most, p.Pods.Max(), input)
	}
	assert.Greater(t, withReplaced, 3)
	assert.Greater(t, withExact, 3)
}

// The oracle is a year in a cluster, whose CronJob controller does the replacing.
func TestUnevenSchedulesAgreeWithAYearOfRuns(t *testing.T) {
	var withSomeReplaced int
	for seed := range slow.Sample(4, 12) {
		r := rand.New(rand.NewPCG(seed, 1))
		schedule := fmt.Sprintf("%s %s * * %s", pick(r, "0", "10", "0,45"), pick(r, "9-11", "8,12,17", "*/12", "9,10"), pick(r, "*", "1-5", "2,6"))
		zone := pick(r, "UTC", "America/New_York", "Australia/Sydney")
		length := func() time.Duration { return time.Duration(20+r.IntN(300))*time.Minute + 370*time.Millisecond }
		run := fmt.Sprintf("%d%% %s else succeed after %s", 10+r.IntN(40), pick(r, "hang", fmt.Sprint("fail after ", length())), length())
		input := strings.Replace(cronJob(schedule, "Replace"), "concurrencyPolicy:", "timeZone: "+zone+", concurrencyPolicy:", 1) + doing(run)

		p := sweepPoints(t, input, "--runs=2000")[0]
		_, out, stderr := clitest.Invoke("bounds", "-o=json", "in.yaml")
		var b bounds.Bounds
		require.NoError(t, json.Unmarshal([]byte(out), &b), stderr)

		c := simtest.LoadInto(t, sim.Config{Seed: seed}, "in.yaml")
		var runs, completed float64
		created := map[string]time.Duration{}
		c.Watch(func(e sim.WatchEvent) {
			j, isJob := e.Object.(*job.Job)
			if !isJob {
				return
			}
			if e.Type == sim.Added {
				created[j.Name] = e.At
			}
			start, isRunning := created[j.Name]
			if !isRunning || e.Type != sim.Deleted && !j.Status.Finished() {
				return
			}
			delete(created, j.Name)
			runs++
			if j.Status.CompletionTime != nil {
				completed++
			}
			// A Job is created 100ms after its scheduled time, and so is the Job that replaces it.
			assert.LessOrEqual(t, e.At-start, b.Latest.At, input)
			assert.GreaterOrEqual(t, e.At-start, b.Earliest.At, input)
			assert.LessOrEqual(t, int64(j.Status.Failed+j.Status.Succeeded+j.Status.Active), b.Pods.Most, input)
		})
		require.NoError(t, c.RunFor(364*24*time.Hour))

		share := completed / runs
		tolerance := 4*math.Sqrt(share*(1-share)/runs) + 0.01
		require.NotNil(t, p.Exact, input)
		assert.InDelta(t, share, *p.Exact, tolerance, input)
		assert.InDelta(t, *p.Exact, p.Odds.P, 0.04, input)
		if p.Failed["Replaced"] > 0 && p.Complete > 0 {
			withSomeReplaced++
		}
	}
	assert.Greater(t, withSomeReplaced, 2)
}
