package learn_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/learn"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestPoolsJobsByName(t *testing.T) {
	for names, want := range map[string][]string{
		"migrate-gx87d migrate-bbb22 migrate-24567": {"migrate-* 3"},
		"migrate-gx87d":                            {"migrate-* 1"},
		"migrategx87d migratest2q8":                {"migrate* 2"},
		"s3-sync-9 s3-sync-10 s3-sync-2026-01-31":  {"s3-sync-* 3"},
		"db-2-gx87d db-2-24567 db-2-st2q8":         {"db-2-* 3"},
		"shard-1 lengths migrate-users":            {"migrate-users 1", "lengths 1", "shard-1 1"},
		"a-1 a-2 a-b-1 a-b-2 a-c":                  {"a-c 1", "a-b-* 2", "a-* 2"},
		"stage-2" + strings.Repeat(" stage-1", 30): {"stage-1 30", "stage-* 31"},
	} {
		var pods []*pod.Pod
		for i, name := range strings.Fields(names) {
			p := &pod.Pod{ObjectMeta: jobsim.ObjectMeta{Name: fmt.Sprint(i), Labels: map[string]string{job.NameLabel: name}}}
			p.Spec.Containers = []pod.Container{{Name: "main"}}
			p.Status.ContainerStatuses = []pod.ContainerStatus{{Name: "main", State: pod.ContainerState{Terminated: &pod.ContainerStateTerminated{}}}}
			pods = append(pods, p)
		}
		var got []string
		for _, r := range learn.From(pods).Rules {
			got = append(got, fmt.Sprint(r.Job, " ", r.Runs))
		}
		assert.Equal(t, want, got, names)
	}
}

func TestNamesACronJob(t *testing.T) {
	for names, want := range map[string][]string{
		"backup-29453760 backup-29453700":  {"backup"},
		"build-31415926 report-01012026":   {"report-*", "build-*"},
		"backup-29453760 backup-by-hand":   {"backup-by-hand", "backup"},
		"seed-29453760 seed-29453700 seed": {"seed-" + strings.Repeat("[0-9]", 8), "seed"},
	} {
		var pods []*pod.Pod
		for name := range strings.FieldsSeq(names) {
			p := &pod.Pod{Name: name, CreationTimestamp: sim.DefaultStart, Labels: map[string]string{job.NameLabel: name}}
			p.Spec.Containers = []pod.Container{{Name: "main"}}
			pods = append(pods, p)
		}
		var got []string
		for _, r := range learn.From(pods).Rules {
			got = append(got, r.Job)
		}
		assert.Equal(t, want, got, names)
	}
}

func TestTheRuleMatchesTheNextGeneratedName(t *testing.T) {
	generated := func(j *job.Job) { j.Name, j.GenerateName = "", "migrate-" }
	script, err := learn.From(podsOf(t, workload.MustParseRun("succeed after 10m"), 1, 40, generated)).Script()
	require.NoError(t, err)
	require.Len(t, script.Rules, 1)
	again := learn.From(podsOf(t, script, 2, 1, generated))
	assert.Equal(t, []time.Duration{10 * time.Minute}, again.Rules[0].Stretches[0].Ends[0].Times)
}

func TestLeavesOutReboots(t *testing.T) {
	for _, edit := range []func(*job.Job){never, onFailure} {
		c, err := sim.New(sim.Config{Workload: workload.MustParseRun("succeed after 10m")})
		require.NoError(t, err)
		j := job.New("pi", "perl:5.34")
		edit(j)
		require.NoError(t, c.Create(j))
		require.NoError(t, c.RunFor(time.Minute))
		require.NoError(t, c.RebootNode(sim.DefaultNode))
		require.NoError(t, c.Run())
		r := learn.From(all(c)).Rules[0]
		assert.Equal(t, [2]int{1, 0}, [2]int{r.Runs, r.Failures})
		assert.Equal(t, []learn.Count{{Why: "node reboot", Seen: 1}}, r.LeftOut)
	}
	assert.Equal(t, 1, learn.From(podsOf(t, workload.Sequence(workload.Exit(255), workload.Succeed()), 1, 1, never)).Rules[0].Failures)
}

func TestWarnsOfHistoryLimits(t *testing.T) {
	for _, tc := range []struct {
		schedule, run       string
		successes, failures int32
		warns               bool
	}{
		{"0 2 * * *", "5% fail", 3, 1, true},
		{"0 2 * * *", "5% fail", 30, 30, true},
		{"0 2 * * *", "90% fail", 3, 1, true},
		{"0 2 * * *", "succeed", 3, 1, false},
		{"0 2 * * *", "5% fail", 200, 200, false},
		{"0 2 * * 1-5", "5% fail", 200, 200, false},
	} {
		c, err := sim.New(sim.Config{Workload: workload.MustParseRun(tc.run), Seed: 1})
		require.NoError(t, err)
		cj := cronjob.New("nightly", tc.schedule, job.New("main", "perl:5.34"))
		cj.Spec.SuccessfulJobsHistoryLimit, cj.Spec.FailedJobsHistoryLimit = &tc.successes, &tc.failures
		cj.Spec.JobTemplate.Spec.BackoffLimit = new(int32(0))
		require.NoError(t, c.Create(cj))
		require.NoError(t, c.RunFor(150*24*time.Hour))
		m := learn.From(all(c))
		assert.Equal(t, tc.warns, len(m.Warnings()) == 1, "%+v", tc)
		assert.Equal(t, tc.warns, strings.Contains(written(t, m), "history limits"), "%+v", tc)
	}
}

func TestQuantileIntervalsCover(t *testing.T) {
	r := workload.NewRand(1)
	for _, n := range []int{1, 5, 10, 35, 36, 200} {
		for _, percent := range []int{10, 50, 90} {
			covered := 0
			for range 1000 {
				var e learn.End
				for range n {
					e.Times = append(e.Times, r.Duration(0, 100*time.Hour))
				}
				slices.Sort(e.Times)
				q := e.Quantile(percent)
				covered += within(q.Low.Hours(), float64(percent), q.High.Hours())
				if percent == 90 {
					require.Equal(t, n < 36, q.High == math.MaxInt64, n)
				}
			}
			assert.GreaterOrEqual(t, covered, 940, "percentile %d of %d runs", percent, n)
			if n == 200 {
				assert.Less(t, covered, 985, "the interval of percentile %d is too wide", percent)
			}
		}
	}
	assert.Contains(t, written(t, learn.From(podsOf(t, workload.MustParseRun("succeed after 5s"), 1, 10, never))), "90% within 5s (5s or more)")
}
