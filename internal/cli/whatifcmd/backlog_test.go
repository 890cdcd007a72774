package whatifcmd_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/slow"
)

const (
	gated    = "schedulingGates: [{name: example.com/budget}], "
	besideDB = "affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone, labelSelector: {matchLabels: {app: db}}}]}}, "
	apart    = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {}}]}}, "
)

func roomFor(pods int) string { return fmt.Sprintf("nodes: [{name: a, pods: %d}]", pods) }

// completedRuns returns how many Jobs of the first CronJob in in.yaml complete in that time.
func completedRuns(t *testing.T, period string) int {
	t.Helper()
	_, stdout, stderr := clitest.Invoke("cron", "in.yaml", "--for", period, "-o", "json")
	var reports []struct{ Results map[string]int }
	require.NoError(t, json.Unmarshal([]byte(stdout), &reports), stderr)
	return reports[0].Results["Complete"]
}

// diffForHangs returns the diff for the critical gate. It tries only hangs, which is much quicker on listed nodes.
func diffForHangs(flags ...string) (status int, diff, stderr string) {
	return clitest.Invoke(append([]string{"whatif", "in.yaml", "--fail-on", "critical", "-o", "diff", "--only", "hang,hang-all"}, flags...)...)
}

func TestADiffLosesNoRuns(t *testing.T) {
	const (
		hourly, forbid = "0 * * * *", "concurrencyPolicy: Forbid, "
		tooTight       = "The schedule is too tight for the nodes."
		rival          = "---\n{apiVersion: batch/v1, kind: CronJob, metadata: {name: x, " +
			"annotations: {jobsim.dev/run-time: 90m}}, spec: {schedule: '30 * * * *', " +
			"jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: x, image: x}]}}}}}}\n"
	)
	deadline := func(seconds int) string { return fmt.Sprintf("activeDeadlineSeconds: %d, ", seconds) }
	overrun := func(cron, job string, room int) sketch {
		return sketch{schedule: "* * * * *", runTime: "24m", cron: cron, job: job, cluster: roomFor(room)}
	}
	apartInOneJob := strings.Replace(apart, "{}", "{}, matchLabelKeys: [job-name]", 1)
	slowRows := []string{"Forbid", "apart only in one Job", "a burst under a quota"}
	for _, c := range []struct {
		name   string
		input  sketch
		others string
		status int
		change string // is empty if there is no diff
		text   string
	}{
		{"too little room", overrun("", "", 8), "", 1, "",
			tooTight + " A run takes 24m1s, so the schedule needs 24 pods at once, but the nodes have room for only 8."},
		{"a deadline hides the queue", overrun("", deadline(6600), 8), "", 1, "", tooTight},
		{"one pod too few", sketch{schedule: hourly, runTime: "150m", cluster: roomFor(2)}, "", 1, "", tooTight},
		{"just enough room", sketch{schedule: hourly, runTime: "150m", cluster: roomFor(3)}, "", 0, deadline(37200), ""},
		{"Forbid", overrun(forbid, "", 8), "", 0, deadline(6600), ""},
		{"too few nodes", sketch{schedule: hourly, runTime: "90m", pod: apart, cluster: "nodes: [{name: a}]"}, "", 1, "", tooTight},
		{"an assumed node", sketch{schedule: hourly, runTime: "90m", pod: apart}, "", 0, deadline(22800), ""},
		{"apart only in one Job", sketch{schedule: hourly, runTime: "90m", pod: apartInOneJob, cluster: "nodes: [{name: a}]"}, "", 0, deadline(22800), ""},
		{"a step adds room", sketch{schedule: hourly, runTime: "90m", cluster: roomFor(1) + ", steps: [{at: 1m, addNode: b}]"}, "", 0, deadline(22800), ""},
		{"a burst", sketch{schedule: "0-29 9 * * *", runTime: "10m", cluster: roomFor(2)}, "", 0, deadline(30000), ""},
		{"a burst under a quota", sketch{schedule: "0-23 9 * * 1", runTime: "10m", quota: "pods: 4"}, "", 0, "activeDeadlineSeconds", ""},
		{"another CronJob takes the room", sketch{schedule: hourly, runTime: "50m", cluster: roomFor(2)}, rival, 1, "", "The runs wait ever longer for room"},
		{"a short deadline under Forbid", sketch{schedule: "*/30 * * * *", runTime: "150m", cron: forbid, job: deadline(1800)},
			"", 1, "", "The schedule is too tight"},
		{"a short deadline hides the queue", sketch{schedule: hourly, runTime: "150m", job: deadline(1800), cluster: roomFor(2)}, "", 1, "", "room for only 2"},
		{"an unknown wait", sketch{schedule: hourly, runTime: "5m", cron: forbid, pod: gated}, "", 1, "", "plus the longest wait for its scheduling gates"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if slices.Contains(slowRows, c.name) {
				slow.Test(t)
			}
			clitest.InDirectory(t, c.input.String()+c.others)
			status, diff, stderr := diffForHangs("--job", "w")
			assert.Equal(t, c.status, status, stderr)
			assert.Contains(t, unwrapped(stderr), c.text)
			if c.change == "" {
				assert.Empty(t, diff)
				return
			}
			assert.Contains(t, diff, strings.TrimSuffix(c.change, ", "))
			if c.input.pod == apart { // jobsim cron has only one node too
				return
			}
			t.Run("applied", func(t *testing.T) {
				slow.Test(t)
				before := completedRuns(t, "48h")
				applyDiff(t, diff)
				assert.Equal(t, before, completedRuns(t, "48h"))
			})
		})
	}
}

var backlogSample = flag.Uint64("crowded-jobs", slow.Sample(2, 12), "the number of random CronJobs that TestPropertiesOfCrowdedCronJobs checks")

// randomCrowdedSketch returns a CronJob whose runs may compete for nodes or for a quota.
func randomCrowdedSketch(r *rand.Rand) sketch {
	s := sketch{
		schedule: pick(r, "0 * * * *", "*/30 * * * *", "0 */6 * * *", "0-29 9 * * *", "*/20 8-17 * * 1-5"),
		runTime:  pick(r, "5m", "25m", "55m", "80m", "150m"),
		cron:     "concurrencyPolicy: " + pick(r, "Allow", "Allow", "Forbid", "Forbid", "Replace") + ", " + pick(r, "", "", "startingDeadlineSeconds: 200, "),
		job: pick(r, "", "", "", "activeDeadlineSeconds: 1800, ", "activeDeadlineSeconds: 600000, ") +
			pick(r, "", "", "", "completions: 2, parallelism: 2, "),
		restarts: r.IntN(3) == 0,
		accept:   "notChecked",
	}
	if room := pick(r, 1, 2, 4); r.IntN(3) == 0 {
		s.quota = fmt.Sprint("pods: ", room)
	} else {
		s.cluster = roomFor(room)
	}
	return s
}

func TestPropertiesOfCrowdedCronJobs(t *testing.T) {
	anyIsBlocked := false
	for seed := range *backlogSample {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 2))
			input := randomCrowdedSketch(r)
			t.Log(input)
			blocks := func(podFields string) bool {
				input.pod = podFields
				clitest.InDirectory(t, input.String())
				status, stdout, stderr := clitest.Invoke("whatif", "in.yaml", "--fail-on", "critical", "-o", "json", "--only", "hang")
				require.Less(t, status, 2, stderr)
				isBlocked := strings.Contains(stdout, `"kind": "blocksLaterRuns"`)
				anyIsBlocked = anyIsBlocked || isBlocked
				return isBlocked
			}
			wait := pick(r, gated, besideDB, gated+besideDB)
			blocksDespiteWait := blocks(wait)
			assert.Equal(t, blocks(""), blocksDespiteWait, "with %s", wait)

			if _, diff, _ := diffForHangs(); diff != "" {
				before := completedRuns(t, "96h")
				applyDiff(t, diff)
				assert.GreaterOrEqual(t, completedRuns(t, "96h"), before, diff)
			}
			t.Run("in a repository", func(t *testing.T) { assertDiffKeepsDeployedRuns(t, r) })
		})
	}
	assert.True(t, anyIsBlocked, "no report had the weakness that this test compares")
}

// randomRepository returns a CronJob that may share a quota with a second one. Two of three repositories also have the
// overlay prod, which may change the CronJobs, and may add the quota.
func randomRepository(r *rand.Rand) files {
	first := randomCrowdedSketch(r)
	first.cluster = ""
	first.quota = ""
	first.job = strings.Replace(first.job, "activeDeadlineSeconds: 600000, ", "", 1) // a week of Jobs that a quota refuses is slow to simulate
	manifests := first.String()
	var quota string
	if r.IntN(2) == 0 {
		second := sketch{schedule: pick(r, "0 * * * *", "50 */4 * * *", "0 8 * * *"), runTime: pick(r, "10m", "100m", "5h"),
			cron: "concurrencyPolicy: " + pick(r, "Allow", "Forbid") + ", "}
		manifests += "---\n" + strings.Replace(second.String(), "name: w", "name: x", 1)
		quota = fmt.Sprintf("---\n{apiVersion: v1, kind: ResourceQuota, metadata: {name: q}, spec: {hard: {pods: %d}}}\n", pick(r, 1, 2, 4, 12))
	}
	if r.IntN(3) == 0 {
		return files{"in.yaml": manifests + quota}
	}
	change := pick(r, "", "commonAnnotations: {jobsim.dev/run-time: 7h}\n", patchWith(runLonger), patchWith(addDeadline),
		patchWith("{op: add, path: /spec/jobTemplate/spec/completions, value: 9}"),
		patchWith("{op: add, path: /spec/schedule, value: '30 * * * *'}"),
		patchWith("{op: add, path: /spec/concurrencyPolicy, value: "+pick(r, "Allow", "Forbid")+"}"))
	more := files{}
	if r.IntN(3) == 0 {
		more["test/kustomization.yaml"] = test
	}
	if quota != "" && r.IntN(2) == 0 {
		more["prod/quota.yaml"] = quota
		return overlayOn(manifests, "namespace: prod\nresources: [../base, quota.yaml]\n"+change, more)
	}
	return overlayOn(manifests+quota, prod+change, more)
}

// assertDiffKeepsDeployedRuns checks that the diff for a random repository takes no run from any CronJob.
func assertDiffKeepsDeployedRuns(t *testing.T, r *rand.Rand) {
	input := randomRepository(r)
	args := strings.Fields("whatif -R . --fail-on critical -o diff --only hang,hang-all")
	if r.IntN(2) == 0 {
		clitest.NeedProgram(t, "kustomize")
		args = append(args, "--kustomize")
	}
	clitest.InRepository(t, input)
	status, diff, stderr := clitest.Invoke(args...)
	t.Logf("%s\n%s\n%s", args, input, diff)
	require.Less(t, status, 2, stderr)
	if diff == "" {
		return
	}
	before := deployedRuns(t, "96h")
	applyDiff(t, diff)
	for name, runs := range deployedRuns(t, "96h") {
		assert.GreaterOrEqual(t, runs, before[name], name)
	}
}
