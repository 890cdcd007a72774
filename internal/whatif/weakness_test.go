package whatif

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/workload"
)

// weaknessesOf returns each weakness as its kind followed by its failures.
func weaknessesOf(r *Report) string {
	var list []string
	for _, w := range r.Weaknesses {
		list = append(list, strings.Join(append([]string{string(w.Kind)}, w.Failures...), " "))
	}
	return strings.Join(list, "; ")
}

// casesOfEach returns one case with that harm for each of the failures.
func casesOfEach(harm explore.Consequence, failures ...string) []*Case {
	var cases []*Case
	for _, name := range failures {
		cases = append(cases, caseOf(name+"@1s", harm))
	}
	return cases
}

func TestWhichCasesShowAWeakness(t *testing.T) {
	const outOfRetries = job.ReasonBackoffLimitExceeded
	plain := undescribed(pay)
	known := taking(pay, time.Minute)
	allow := undescribed(hourly(pay))
	forbid := undescribed(hourly(pay).WithConcurrencyPolicy(cronjob.ForbidConcurrent))
	onFailure := undescribed(pay.WithRestartPolicy(pod.RestartOnFailure))
	startingWithin := func(seconds int64) Input { return undescribed(hourly(pay).WithStartingDeadlineSeconds(seconds)) }
	logsLost := func() []*Case { return casesOfEach(explore.LogsLost, "fail-always", "oom") }
	skipped := func() []*Case { return casesOfEach(explore.RunsSkipped, "cron-down", "pull") }
	repeated := func() []*Case { return casesOfEach(explore.WorkRepeated, "drain", "delete", "lose-node") }
	for _, c := range []struct {
		name  string
		in    Input
		cases []*Case
		want  string
	}{
		{"no harm", allow, []*Case{caseOf("oom@1s"), caseOf("drain@1s"), caseOf("no-exit@0s")}, ""},
		{"the undisturbed run fails", plain, []*Case{failing("none", outOfRetries)}, "neverCompletes"},
		{"unfinished work", plain, casesOfEach(explore.WorkUnfinished, "drain"), "falseSuccess drain"},
		{"a stuck Job", plain, []*Case{caseOf("hang@0s", explore.NeverEnds), caseOf("fail-always@0s", explore.Unknown)}, "noDeadline hang fail-always"},
		{"a lost node", plain, casesOfEach(explore.NeverEnds, "node-gone"), ""},
		{"a stuck Job under Forbid", forbid, []*Case{caseOf("oom@1s"), caseOf("hang@0s", explore.NeverEnds)}, "blocksLaterRuns hang"},
		{"a stuck Job under Allow", allow, casesOfEach(explore.NeverEnds, "hang"), "noDeadline hang"},
		{"stuck Jobs pile up", allow, []*Case{caseOf("hang@0s", explore.NeverEnds), caseOf("hang-all@0s", explore.NeverEnds, explore.JobsPileUp)}, "pilesUp hang-all"},
		{
			"each limit on retries", plain,
			[]*Case{
				failing("oom@1s", outOfRetries), failing("oom@2s", outOfRetries), failing("fail@1s", job.ReasonFailedIndexes),
				failing("evict@1s", job.ReasonMaxFailedIndexesExceeded), failing("dependency@0s", outOfRetries),
			},
			"fewRetries oom fail evict; lateDependency dependency",
		},
		{"a dependency that comes back in time", plain, []*Case{caseOf("dependency@0s")}, ""},
		{"a lasting failure may fail the Job", plain, []*Case{failing("fail-always@0s", outOfRetries), failing("hang@0s", job.ReasonDeadlineExceeded)}, ""},
		{"a Job that is stuck while it fails", plain, []*Case{{Case: "oom@1s", Failures: []string{"oom"}, Reason: outOfRetries, Consequences: harms{explore.NeverEnds}}}, "noDeadline oom"},
		{"other reasons", plain, []*Case{failing("pull@0s", job.ReasonDeadlineExceeded), failing("fail@1s", job.ReasonPodFailurePolicy)}, "failurePolicy fail; tightDeadline pull"},
		{"a replaced Job", allow, casesOfEach(explore.Deleted, "pull", "hang"), "replaced pull"},
		{"a helper with an unknown run time", plain, []*Case{asExtra(failing("no-exit@0s", "X"))}, "helperContainer no-exit"},
		{"a helper with a known run time", known, []*Case{asExtra(failing("no-exit@0s", "X"))}, ""},
		{"a helper that was asked for", known, []*Case{failing("no-exit@0s", "X")}, "helperContainer no-exit"},
		{"a blocked drain", plain, casesOfEach(explore.DrainBlocked, "drain"), "blocksDrain drain"},
		{"overlap under Allow", allow, casesOfEach(explore.PodsOverlap, "fail", "oom", "pull", "no-room", "dependency", "drain"), "runsOverlap fail oom pull no-room dependency"},
		{"overlap under Forbid", forbid, casesOfEach(explore.PodsOverlap, "oom"), ""},
		{"overlap in a Job", plain, casesOfEach(explore.PodsOverlap, "oom"), ""},
		{"a short starting deadline", startingWithin(899), skipped(), "skipsRuns cron-down"},
		{"a short starting deadline that is met", startingWithin(899), []*Case{caseOf("cron-down@0s")}, ""},
		{"a long starting deadline", startingWithin(900), skipped(), ""},
		{"a Job has no starting deadline", plain, skipped(), ""},
		{"no starting deadline", allow, skipped(), ""},
		{"OnFailure loses logs", onFailure, logsLost(), "losesLogs fail-always"},
		{"OnFailure keeps logs", onFailure, []*Case{failing("fail-always@0s", outOfRetries)}, ""},
		{"a TTL of 2s", undescribed(pay.WithTTLSecondsAfterFinished(2)), logsLost(), "losesLogs fail-always"},
		{"a TTL of 3s", undescribed(pay.WithTTLSecondsAfterFinished(3)), logsLost(), ""},
		{"no failed Job is kept", undescribed(hourly(pay).WithFailedJobsHistoryLimit(0)), logsLost(), "losesLogs fail-always"},
		{"one failed Job is kept", undescribed(hourly(pay).WithFailedJobsHistoryLimit(1)), logsLost(), ""},
		{"the default history", allow, logsLost(), ""},
		{"an early replacement", plain, repeated(), "earlyReplacement drain delete"},
		{"a replacement that waits", undescribed(pay.WithPodReplacementPolicy(job.ReplaceFailed)), repeated(), ""},
		{"a pod failure policy makes it wait", undescribed(pay.WithPodFailurePolicy(failOnExitCode1)), repeated(), ""},
		{"work is repeated anyway", plain, append([]*Case{caseOf("none", explore.WorkRepeated)}, repeated()...), ""},
		{"two failures", plain, []*Case{caseOf("oom@1s"), failing("oom@1s+drain@2s", outOfRetries)}, "severalFailures oom drain"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := reportOf(c.in, c.cases...)
			r.findWeaknesses()
			assert.Equal(t, c.want, weaknessesOf(r))
		})
	}
}

func TestTheCaseThatShowsAWeakness(t *testing.T) {
	tooLate := func(name string) *Case { return failing(name, job.ReasonDeadlineExceeded) }
	stuck := func(name string) *Case { return caseOf(name, explore.NeverEnds) }
	for _, c := range []struct {
		name     string
		cases    []*Case
		isSample bool
		want     string
	}{
		{name: "the worst case of a failure", cases: []*Case{tooLate("oom@1s"), tooLate("pull@0s")}, want: "oom"},
		{name: "the worst case of the second failure", cases: []*Case{tooLate("oom@1s"), stuck("oom@2s"), tooLate("pull@0s")}, want: "pull"},
		{name: "no worst case", cases: []*Case{tooLate("oom@1s"), tooLate("oom@2s"), stuck("oom@3s")}, want: "oom@1s"},
		{name: "a sample", cases: []*Case{tooLate("oom@1s"), tooLate("pull@0s")}, isSample: true, want: "oom@1s"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := reportWith(c.cases...)
			r.Exhaustive = !c.isSample
			r.findWeaknesses()
			require.Equal(t, TightDeadline, r.Weaknesses[0].Kind)
			assert.Equal(t, c.want, r.Weaknesses[0].Case)
		})
	}
}

func TestWeaknessesOfShortRunsOnly(t *testing.T) {
	r := reportWith(caseOf("hang@0s", explore.NeverEnds), caseOf("drain@1s", explore.WorkRepeated))
	r.withLongRunTime = reportWith(caseOf("hang@0s", explore.NeverEnds), caseOf("drain@1s"))
	r.findWeaknesses()
	require.Equal(t, "noDeadline hang; earlyReplacement drain", weaknessesOf(r))
	assert.False(t, r.Weaknesses[0].ShortRunsOnly)
	assert.True(t, r.Weaknesses[1].ShortRunsOnly)
}

func TestAssessTriesALongRun(t *testing.T) {
	// The step fails the Job if it is still running after ten minutes.
	deadlineLater := func(in *Input) {
		in.Config.Steps = stepAt(10*time.Minute, func(j *job.Job) { j.Spec.ActiveDeadlineSeconds = new(int64(1)) })
	}
	for _, c := range []struct {
		name        string
		in          Input
		longSeconds float64
		weaknesses  string
	}{
		{"an unknown run time", undescribed(pay), 3600, "noDeadline hang"},
		{"a known run time", taking(pay, time.Minute), 0, "noDeadline hang"},
		{"a long run does not complete", with(undescribed(pay), deadlineLater), 0, ""},
		{"no run completes", doing(pay.WithBackoffLimit(0), workload.Outcome{ExitCode: 1, Assumed: true}), 0, "neverCompletes"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := assessed(t, c.in, "hang")
			assert.Equal(t, c.longSeconds, r.RunTime.LongSeconds)
			assert.Equal(t, c.weaknesses, weaknessesOf(r))
			if c.longSeconds == 0 {
				assert.Nil(t, r.withLongRunTime)
			} else {
				assert.Equal(t, "completes after 1h0m1s", r.withLongRunTime.Cases[0].Summary)
			}
		})
	}
}

func TestEveryKindHasItsOwnTitle(t *testing.T) {
	seen := map[string]bool{}
	for _, kind := range Kinds {
		assert.Regexp(t, `^[A-Z].*\.$`, kind.Title())
		seen[kind.Title()] = true
	}
	assert.Len(t, seen, len(titles))
}

func TestOrderAndTitlesOfWeaknesses(t *testing.T) {
	var got []string
	for _, kind := range Kinds {
		got = append(got, string(kind)+": "+kind.Title())
	}
	assert.Equal(t, []string{
		"neverCompletes: The Job does not complete even if nothing goes wrong.",
		"falseSuccess: The Job can complete with its work unfinished.",
		"blocksLaterRuns: One stuck run blocks all later runs.",
		"pilesUp: Stuck runs pile up.",
		"fewRetries: One interruption fails the run.",
		"failurePolicy: The pod failure policy fails the run without a retry.",
		"tightDeadline: One delay can make the run miss its deadline.",
		"replaced: A delayed run is deleted before it finishes.",
		"noDeadline: A stuck run never ends.",
		"helperContainer: A helper container would keep the run from completing.",
		"lateDependency: A short outage of a dependency fails the run.",
		"blocksDrain: A running Job blocks the drain of its node.",
		"runsOverlap: A delayed run overlaps the next run.",
		"skipsRuns: A run that cannot start on time is skipped.",
		"losesLogs: A failed run leaves no logs.",
		"earlyReplacement: A pod that is slow to stop runs beside its replacement.",
		"severalFailures: Several failures together do more harm than each alone.",
	}, got)
}

func TestASummaryTriesALongRunOnlyForASeriousWeakness(t *testing.T) {
	triesLongRun := func(j *job.Job, isSummarized bool) bool {
		in := undescribed(j)
		in.IsSummarized = isSummarized
		return assessed(t, in, "oom").RunTime.LongSeconds > 0
	}
	fragile := edited(pay, func(j *job.Job) { j.Spec.BackoffLimit = new(int32(0)) })
	assert.True(t, triesLongRun(pay, false))
	assert.False(t, triesLongRun(pay, true))
	assert.True(t, triesLongRun(fragile, true))
	assert.False(t, triesLongRun(withAnnotation(fragile, "jobsim.dev/accept", "fewRetries"), true))
}
