package forecast_test

import (
	"cmp"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/forecast"
	"github.com/jobsim/jobsim/sim/workload"
)

// These exports were recorded on real nodes, and are cut down.
func TestForecastClaimsOnlyWhatIsKnown(t *testing.T) {
	const (
		anEnd   = "(completes|fails) at"
		exited  = "state: {terminated: {exitCode: 1, finishedAt: '2026-12-28T18:34:01Z', reason: Error, startedAt: '2026-12-28T18:33:58Z'}}"
		running = "state: {running: {startedAt: '2026-12-28T18:34:18Z'}}"
	)
	for name, test := range map[string]struct {
		file, now string // file defaults to the name of the test
		edit      []string
		dependsOn string
		want, not string // regular expressions
	}{
		"sidecar-no-last-state": {now: "18:34:19", want: "fails at 18:36:57.*DeadlineExceeded"},
		"sidecar-no-deadline":   {now: "18:38:30", want: "keeps exiting.*\n.*never ends"},
		"sidecar-last-state":    {now: "18:34:05", want: "fails at 18:36:57"},
		"sidecar-harmless":      {now: "18:34:19", want: "completes at 18:36:21"},
		"sidecar-recovered":     {now: "18:34:59", want: "completes at"},
		"sidecar-stopped":       {now: "18:36:24", want: "completes at"},
		"sidecar runs again": {file: "sidecar-no-last-state", now: "18:34:19", edit: []string{exited, running, "Unhealthy", "Other", "Startup probe", "Other"},
			dependsOn: "StartupProbe", want: "outcome is unknown, because sidecar proxy has exited before"},
		"sidecar exited once": {file: "sidecar-no-last-state", now: "18:34:19", edit: []string{"restartCount: 3", "restartCount: 0"}, want: "completes at"},

		"flaky-before":         {now: "18:33:45", dependsOn: "Chance", want: "failed in 1 of the 3 runs", not: anEnd},
		"flaky-after":          {now: "18:33:48", dependsOn: "Chance", want: "failed in 2 of the 4 runs", not: anEnd},
		"flaky-last-chance":    {now: "18:36:02", dependsOn: "Chance", want: "failed in 6 of the 13 runs", not: anEnd},
		"flaky-never-succeeds": {now: "18:34:10", want: "fails at 18:34:34"},
		"flaky-broken":         {now: "18:35:09", want: "fails at 18:36:30"},
		"flaky-recovered":      {now: "18:34:45", want: "completes at 18:34:53"},

		"default-init":     {now: "18:33:39", dependsOn: "RunTime", want: "end is unknown", not: anEnd},
		"default-starting": {now: "18:33:16", dependsOn: "RunTime", want: "end is unknown", not: anEnd + "|is due"},
		"default-known":    {now: "18:33:39", want: "completes at 18:34:54"},
	} {
		t.Run(name, func(t *testing.T) {
			f := readExport(t, forecast.Options{}, "nodes/"+cmp.Or(test.file, name), "2026-12-28T"+test.now+"Z", test.edit...)
			assert.Equal(t, test.dependsOn, f.Jobs[0].DependsOn)
			assert.Regexp(t, test.want, f.String())
			if test.not != "" {
				assert.NotRegexp(t, test.not, f.String())
			}
		})
	}
}

func TestAdviceForAFlakyJobGivesOdds(t *testing.T) {
	const file, now = "nodes/flaky-last-chance", "2026-12-28T18:36:02Z"
	do := regexp.MustCompile("--do '(.*)'").FindStringSubmatch(readExport(t, forecast.Options{}, file, now).String())[1]
	odds := readExport(t, scenario{do: do}.options(t), file, now).Jobs[0].Odds
	require.NotNil(t, odds)
	assert.InDelta(t, 7.0/13, odds.P, 0.05)
}

func TestWhichResultsAreFlaky(t *testing.T) {
	// A run is F or S, followed by its index if the Job is Indexed.
	for runs, isFlaky := range map[string]bool{
		"F F": false, "S S": false, "S F F": true, "S F F F": false, "F S S": true, "F S S S": false, "S F S S S": true,
		"S0 F1 S1 S2": true, "F0 S0 F1": true, "F0 F1 S0 S1 S2": false, "S0 F1 F1 S2 F1": false, "F0 S0 S1 F2 F2": true,
		"S0 F1 F1": true, "F0 F0 S1 S2 S3": true,
	} {
		j := testJob{spec: "completions: 9, backoffLimit: 9"}
		for i, run := range strings.Fields(runs) {
			p := succeededPod(30*i, 30*i+20)
			if run[0] == 'F' {
				p = failedPod(30*i, 30*i+20, 1)
			}
			if len(run) > 1 {
				p = p.withIndex(int(run[1] - '0'))
				j.spec = "completions: 9, backoffLimit: 9, completionMode: Indexed, parallelism: 3"
			}
			j.pods = append(j.pods, p)
		}
		f := read(t, forecast.Options{}, j.yaml())
		assert.Equal(t, isFlaky, f.Jobs[0].DependsOn == "Chance", "%s: %s", runs, f)
	}
}

// TestForecastOfFlakyJobs exports Jobs whose runs fail at random, once they have had a success and a failure.
func TestForecastOfFlakyJobs(t *testing.T) {
	cases := int(slow.Sample(40, 1000))
	w := workload.After(10*time.Second, workload.Chance(0.6, workload.Succeed(), workload.Fail()))
	right, wrong, open := 0, 0, 0
	for seed := uint64(0); right+wrong+open < cases; seed++ {
		r := rand.New(rand.NewPCG(seed, 4))
		j := job.New("j", "app:1").WithCompletions(6 + r.Int32N(6)).WithParallelism(1 + r.Int32N(3))
		if seed%2 == 0 {
			j = j.WithCompletionMode(job.Indexed)
		}
		c, err := sim.New(sim.Config{Seed: seed, Workload: w})
		require.NoError(t, err)
		require.NoError(t, c.Create(j))
		require.NoError(t, c.RunFor(time.Duration(r.IntN(180))*time.Second))
		if status := c.Job("", "j").Status; status.Finished() || status.Failed == 0 || status.Succeeded == 0 {
			continue
		}
		got := forecastOfCluster(t, c).Jobs[0]
		require.NoError(t, c.Run())
		switch {
		case got.DependsOn != "":
			open++
		case got.Status == c.Result("", "j").Status:
			right++
		default:
			wrong++
		}
	}
	t.Logf("Of %d forecasts, %d are right, %d are unknown and %d are wrong.", cases, right, open, wrong)
	assert.Less(t, wrong, cases/20)
}
