package load_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/workloads/firstrun"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/workload"
)

func rankedJob(meta, spec, pod string) string {
	return fmt.Sprintf("apiVersion: batch/v1\nkind: Job\nmetadata: {%s}\nspec: {%s template: {spec: {%s restartPolicy: Never, "+
		"containers: [{name: main, image: app}]}}}\n", meta, spec, pod)
}

func rankedRules(list string) string {
	return "apiVersion: jobsim.dev/v1alpha1\nkind: Workload\nrules: [" + list + "]\n"
}

// loadBesideA reads a manifest and its rules together with the Job a, whose file is read first and has rules for all Jobs.
func loadBesideA(t *testing.T, manifest, rules string) *load.Input {
	t.Helper()
	files := map[string]string{
		"a.yaml":          rankedJob("name: a", "", "initContainers: [{name: fetch, image: app}],"),
		"a.workload.yaml": rankedRules("{run: succeed after 10m}, {container: fetch, run: succeed after 1m}"),
		"b.yaml":          manifest,
	}
	if rules != "" {
		files["b.workload.yaml"] = rankedRules(rules)
	}
	dir := t.TempDir()
	for name, text := range files {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	in, err := load.Files(dir)
	require.NoError(t, err)
	return in
}

func TestAJobsOwnSourcesComeFirst(t *testing.T) {
	const (
		own     = "{run: succeed after 30m}"
		fetches = "initContainers: [{name: fetch, image: app}],"
		indexed = "completionMode: Indexed, completions: 2, parallelism: 2,"
	)
	plain := rankedJob("name: b", "", "")
	for name, c := range map[string]struct {
		manifest, rules string
		minutes         int
	}{
		"its rule":                   {plain, own, 30},
		"nothing of its own":         {plain, "", 10},
		"its annotation":             {rankedJob("name: b, annotations: {jobsim.dev/run-time: 50m}", "", ""), "", 50},
		"a generated name":           {rankedJob("generateName: b-", "", ""), own, 30},
		"the same name elsewhere":    {rankedJob("name: a, namespace: prod", "", ""), own, 30},
		"a borrowed init rule":       {rankedJob("name: b", "", fetches), own, 31},
		"only an init rule":          {rankedJob("name: b", "", fetches), "{container: fetch, run: succeed after 7m}", 17},
		"a rule for one of its pods": {rankedJob("name: b", indexed, ""), "{pod: b-1-*, run: succeed after 40m}", 40},
	} {
		t.Run(name, func(t *testing.T) {
			in := loadBesideA(t, c.manifest, c.rules)
			cluster, err := in.Cluster(sim.Config{})
			require.NoError(t, err)
			require.NoError(t, cluster.Run())
			var minutes []int
			for _, j := range cluster.Jobs("") {
				minutes = append(minutes, int(j.Status.CompletionTime.Sub(j.CreationTimestamp)/time.Minute))
			}
			assert.ElementsMatch(t, []int{11, c.minutes}, minutes)
			assert.Empty(t, cluster.Unused())
		})
	}
}

func TestTheExtentHasAnOwnRuleForSomePods(t *testing.T) {
	in := loadBesideA(t, rankedJob("name: b", "completionMode: Indexed, completions: 2,", ""), "{pod: b-1-*, run: succeed after 40m}")
	_, attempts := firstrun.Attempts(in.Objects[1])
	run, err := in.Prepare(load.Options{})
	require.NoError(t, err)
	extent, err := workload.ExtentOf(run.Config.Workload, attempts[0])
	require.NoError(t, err)
	assert.Equal(t, []time.Duration{10 * time.Minute, 40 * time.Minute}, []time.Duration{extent.Shortest, extent.Longest})
}

func TestALaterJobTakesTheFirstRule(t *testing.T) {
	in := loadBesideA(t, rankedJob("name: b", "", ""), "{run: succeed after 30m}")
	later := *in.Objects[1].(*job.Job)
	later.Name = "later"
	result, err := sim.RunJob(&later, in.Workload)
	require.NoError(t, err)
	assert.Equal(t, 10*time.Minute, result.Duration.Truncate(time.Minute))
}

func TestACronJobsJobKeepsItsRuleWhenItRunsAlone(t *testing.T) {
	const manifest = "apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: b}\nspec: {schedule: '@daily', jobTemplate: " +
		"{spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}}}\n"
	for _, rule := range []string{"{run: succeed after 30m}", "{job: b, run: succeed after 30m}"} {
		in := loadBesideA(t, manifest, rule)
		result, err := sim.RunJob(in.Objects[1].(*cronjob.CronJob).NewJob(sim.DefaultStart, time.UTC), in.Workload)
		require.NoError(t, err, rule)
		assert.Equal(t, 30*time.Minute, result.Duration.Truncate(time.Minute), rule)
	}
}

// A Job from NewJob lacks the annotations of its CronJob. Another Job's time would be silently wrong.
func TestAJobOfAnAnnotatedCronJobBorrowsNoTime(t *testing.T) {
	const manifest = "apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: b, annotations: {jobsim.dev/run-time: 25m}}\n" +
		"spec: {schedule: '@daily', jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}}}\n"
	in := loadBesideA(t, manifest, "")
	_, err := sim.RunJob(in.Objects[1].(*cronjob.CronJob).NewJob(sim.DefaultStart, time.UTC), in.Config(sim.Config{}).Workload)
	assert.ErrorContains(t, err, "no rule matches")
}

func TestALoadedWorkloadCanBeEdited(t *testing.T) {
	type rules = []workload.ScriptRule
	other := workload.MustParseRun("succeed after 2m")
	for name, test := range map[string]struct {
		edit    func(rules) rules // the rules are two of a, and then one of b
		minutes time.Duration
	}{
		"a new first rule":      {func(r rules) rules { return append(rules{{Run: other}}, r...) }, 2},
		"a new last rule":       {func(r rules) rules { return append(r, workload.ScriptRule{Run: other}) }, 30},
		"another run":           {func(r rules) rules { r[2].Run = other; return r }, 2},
		"another run for a":     {func(r rules) rules { r[0].Run = other; return r }, 30},
		"without a rule of a":   {func(r rules) rules { return r[1:] }, 30},
		"without the rule of b": {func(r rules) rules { return r[:2] }, 10},
		"a copy":                {func(r rules) rules { return append(r, r[0]) }, 30},
	} {
		in := loadBesideA(t, rankedJob("name: b", "", ""), "{run: succeed after 30m}")
		in.Workload.Rules = test.edit(in.Workload.Rules)
		result, err := sim.RunJob(in.Objects[1].(*job.Job), in.Workload)
		require.NoError(t, err, name)
		assert.Equal(t, test.minutes, result.Duration/time.Minute, name)
	}
}
