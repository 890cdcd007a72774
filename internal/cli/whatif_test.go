package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	"sigs.k8s.io/yaml"

	"github.com/jobsim/jobsim/internal/dev/cputime"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/internal/whatif"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
)

const payPod = "template: {spec: {restartPolicy: Never, containers: [{name: main, image: x}]}}"

func payJob(fields string) string {
	return "apiVersion: batch/v1\nkind: Job\nmetadata: {name: pay}\nspec: {" + fields + payPod + "}\n"
}

func payCronJob(cron, fields string) string {
	return "apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: pay}\nspec: {schedule: '*/5 * * * *', " + cron + "jobTemplate: {spec: {" + fields + payPod + "}}}\n"
}

func twoNodes(steps string) string {
	return "---\n{apiVersion: jobsim.dev/v1alpha1, kind: Cluster, nodes: [{name: a}, {name: b}], steps: [" + steps + "]}\n"
}

const besideWiki = "affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
	"[{topologyKey: zone, labelSelector: {matchLabels: {app: wiki}}}]}}"

func podWith(manifest, field string) string {
	return strings.Replace(manifest, "restartPolicy:", field+", restartPolicy:", 1)
}

func onFailure(manifest string) string { return strings.Replace(manifest, "Never", "OnFailure", 1) }

func whatifReports(t *testing.T, manifest string, flags ...string) []*whatif.Report {
	t.Helper()
	inDirectory(t, manifest)
	status, stdout, stderr := invoke(append([]string{"whatif", "in.yaml", "-o", "json"}, flags...)...)
	require.Zero(t, status, stderr)
	var out struct{ Jobs []*whatif.Report }
	require.NoError(t, json.Unmarshal([]byte(stdout), &out))
	return out.Jobs
}

func TestWhatifFinds(t *testing.T) {
	forbid := payCronJob("concurrencyPolicy: Forbid, ", "activeDeadlineSeconds: 240, ")
	for _, c := range []struct{ manifest, flags, want string }{
		{payJob("backoffLimit: 0, "), "--only drain", "a node is drained            fails: BackoffLimitExceeded; logs lost\n"},
		{payJob("backoffLimit: 0, "), "--only drain", "DisruptionTarget}]}]}\n   Cost: "},
		{payJob("backoffLimit: 1, "), "--only fail --depth 2", "several      fail, then fail              fails: BackoffLimitExceeded\n"},
		{onFailure(payJob("")), "--only fail-always", "fails: BackoffLimitExceeded; logs lost\n"},
		{onFailure(payJob("")), "--only fail-always", "restartPolicy: Never\n   Cost: "},
		{payJob("ttlSecondsAfterFinished: 0, "), "--only fail-always", "ttlSecondsAfterFinished: 3600\n   Cost: "},
		{payJob(""), "--only lose-node", "keep the work idempotent"},
		{payJob(""), "--only hang", "Set spec.activeDeadlineSeconds well above"},
		{payJob("") + twoNodes("{at: 1m, loseNode: a}, {at: 10m, recoverNode: a}"), "--only restart", "Undisturbed: completes after 10m1s; does its work twice."},
		{payJob("suspend: true, activeDeadlineSeconds: 60, "), "--only restart", "succeeds after 15s"},
		{payJob("podFailurePolicy: {rules: [{action: Ignore, onExitCodes: {operator: In, values: [1]}}]}, "), "--only fail-always", "always fails     never ends\n"},
		{payJob("completions: 3, parallelism: 3, completionMode: Indexed, "), "--only oom", "OOM-killed    completes 2m1s later\n"},
		{payJob("parallelism: 2, "), "--only lose-node", "lost for 10m       completes "},
		{payJob(""), "--do fail", "No failure was tried"},
		{payJob(""), "--do succeed --only oom", "not tried: there is no moment for it"},
		{strings.Replace(podWith(payJob(""), "shareProcessNamespace: true"), "image: x", "image: x, command: [sleep, '1']", 1), "--only evict --set backoffLimit=0", "fails: BackoffLimitExceeded"},
		{strings.Replace(payJob(""), "image: x", "image: x, command: [date]", 1), "--only oom", "container main succeeds after 2s"},
		{forbid, "--only node-gone", "never ends; blocks all later runs\n"},
		{forbid + twoNodes("{at: 5m30s, loseNode: a}"), "", "Undisturbed: never ends; blocks all later runs."},
		{payCronJob("", ""), "--only bad-image,restart", "controller restarts  completes on time\nbad-image    an image can't be pulled     never ends\n"},
		{payCronJob("", ""), "--only hang", "never ends; pods overlap\n"},
		{payCronJob("", ""), "--only cron-down", "down 5m   1 run skipped\n"},
		{payCronJob("concurrencyPolicy: Replace, ", ""), "--only hang", "is deleted unfinished; pods overlap\n"},
		{podWith(payJob("activeDeadlineSeconds: 60, "), "tolerations: [{operator: Exists}]"), "--only no-room", "room for 5m      fails: DeadlineExceeded"},
		{podWith(payJob(""), "tolerations: [{operator: Exists}]"), "--only no-room", "room for 5m      completes 5m later"},
		{podWith(payJob("backoffLimit: 1, "), "nodeName: a") + twoNodes("{at: 1h, loseNode: b}"), "--only no-room", "room for 5m      fails: BackoffLimitExceeded"},
		{podWith(payJob(""), besideWiki), "", "Nothing in the input satisfies its required pod affinity."},
		{podWith(payCronJob("", "activeDeadlineSeconds: 60, "), besideWiki), "", "Nothing in the input satisfies"},
		{payJob("activeDeadlineSeconds: 120, "), "--only no-room,suspend", "Raise spec.activeDeadlineSeconds"},
		{payJob(""), "--only drain,lose-node", "overlap *\nlose-node    a node is lost for 10m       does its work twice\n* Only if a container ignores SIGTERM.\n"},
		{payJob(""), "--only cron-down", "not tried: it needs a CronJob\n"},
		{payCronJob("", ""), "--only no-room", "completes 5m later; pods overlap\n"},
		{podWith(payJob(""), "nodeName: a"), "--only oom", "It completes despite an OOM kill."},
		{podWith(payJob("activeDeadlineSeconds: 30, "), "initContainers: [{name: proxy, image: x, restartPolicy: Always}]"), "--only slow-sidecar", "fails: DeadlineExceeded"},
		{onFailure(strings.Replace(payJob(""), "image: x}", "image: x}, {name: other, image: x}", 1)), "--only dependency", "spec.backoffLimit: 16"},
		{payJob(""), "--case drain@30s", "At 30s, a node is drained (pod pay-"},
		{payJob(""), "--only lose-node --case lose-node", "█✓ a run that exits with 0"},
	} {
		inDirectory(t, c.manifest)
		status, stdout, stderr := invoke(append([]string{"whatif", "in.yaml", "--all"}, strings.Fields(c.flags)...)...)
		assert.Zero(t, status, stderr)
		assert.Contains(t, stdout, c.want, c.flags)
	}
}

func TestWhatifRequire(t *testing.T) {
	resilient := readText(t, "../../examples/manifests/resilient.yaml")
	for _, c := range []struct {
		manifest, flags string
		status          int
		want            string
	}{
		{resilient, "--require ends,completes", 0, "These cases meet the requirements: completes, ends."},
		{resilient, "--require ends --only node-gone", 1, "Requirement \"ends\" is not met. To see why:\n  jobsim whatif in.yaml --case node-gone@1s"},
		{payJob("backoffLimit: 0, "), "--require completes --only hang,drain", 1, "--case drain@1s"},
		{payJob(""), "--require ends --require completes --only hang", 1, `"completes" was not tested`},
		{payJob(""), "--require once --only lose-node", 1, `"once" is not met`},
		{payJob(""), "--require once --only oom", 0, "meet"},
		{payJob(""), "--require completes --do fail", 1, "--case none"},
		{payJob(""), "--require ends --budget 10", 2, "--budget must be at least 17"},
		{payJob(""), "--require ends --budget 17", 1, "--case hang@0s"},
		{payJob(""), "--require ends --budget 4 --only drain,delete,hang", 1, "--case hang@0s"},
		{payJob(""), "--require completes --only cron-down", 2, "no case tests completes"},
		{payJob("backoffLimit: 0, "), "--require completes --only hang", 2, `"completes" was not tested`},
		{payJob("parallelism: 2, "), "--require once --only lose-node", 2, `"once" was not tested, because it does not apply to a work queue`},
		{payJob("parallelism: 2, "), "--require once --only oom", 2, "--require: once does not apply to a work queue"},
		{payJob("parallelism: 2, ") + "---\n" + payCronJob("", ""), "--require once --only oom", 0, "for these, because it does not apply"},
		{payJob(""), "--require ends,completes --only fail-always", 0, "break it.\nThese cases meet the requirements: ends. That holds"},
		{payJob("") + "---\n" + payCronJob("", ""), "--require completes --only cron-down", 0, `"completes" was not tested`},
		{whatifInputs[2], "--require ends --only hang", 1, "--job 'pay-*' --case hang@0s"},
		{payJob(""), "--require completes --only oom,no-exit", 0, "No case tried no-exit"},
		{payJob("backoffLimit: 3, "), "--require completes --budget 17", 0, "meet"},
		{payJob("backoffLimit: 3, "), "--require completes --only dependency", 1, "--case dependency@0s"},
		{payJob(""), "-o diff", 2, "needs --require"},
		{payJob(""), "--only drian", 2, `Unsupported value: "drian"`},
		{payJob(""), "--only hang --skip hang", 2, "leave no failure"},
		{payJob(""), "--case drain@1h", 2, "cannot happen"},
		{payJob(""), "--only oom --case drian", 2, `no case of "drian"`},
		{payJob(""), "--job other", 2, "there is no Job other"},
	} {
		inDirectory(t, c.manifest)
		status, stdout, stderr := invoke(append([]string{"whatif", "in.yaml"}, strings.Fields(c.flags)...)...)
		assert.Equal(t, c.status, status, c.flags)
		assert.Contains(t, stdout+stderr, c.want, c.flags)
	}
}

var whatifInputs = []string{
	payJob("backoffLimit: 0, activeDeadlineSeconds: 300, "),
	onFailure(payCronJob("concurrencyPolicy: Forbid, startingDeadlineSeconds: 10, successfulJobsHistoryLimit: 99, ", "backoffLimit: 1, ")),
	strings.Replace(payJob("suspend: true, completions: 2, completionMode: Indexed, backoffLimitPerIndex: 0, "), "name: pay", "generateName: pay-", 1) +
		"---\n" + payJob(""),
}

func TestWhatifCasesReplay(t *testing.T) {
	slow.Test(t)
	for _, manifest := range whatifInputs {
		for _, c := range whatifReports(t, manifest, "--budget", "30")[0].Cases {
			_, stdout, stderr := invoke(append(strings.Fields(strings.ReplaceAll(c.Replay, "'", ""))[1:], "-o", "json")...)
			var out struct {
				Results []struct {
					Status, Reason string
					Explanation    []string
				}
			}
			require.NoError(t, json.Unmarshal([]byte(stdout), &out), stderr)
			r := out.Results[0]
			assert.Contains(t, strings.Join(strings.Fields(stderr), " "), c.Description)
			assert.Equal(t, c.Has(explore.Fails), r.Status == string(job.Failed), c.Replay)
			if assert.Equal(t, c.Has(explore.NeverEnds), r.Status == string(sim.JobRunning), c.Replay); !c.Has(explore.NeverEnds) {
				assert.Equal(t, c.Explanation, r.Explanation, c.Replay)
			}
		}
	}
}

func TestWhatifProposalsKeepTheirPromises(t *testing.T) {
	slow.Test(t)
	for _, manifest := range whatifInputs[:2] {
		flags := []string{"--only", "fail,drain,lose-node,cron-down,fail-always,hang", "--budget", "20", "--do", "succeed after 75s"}
		proposals := whatifReports(t, manifest, flags...)[0].Proposals
		assert.Greater(t, len(proposals), 1)
		for _, p := range proposals {
			text, err := yaml.YAMLToJSON([]byte(manifest))
			require.NoError(t, err)
			text, err = jsonpatch.MergePatch(text, p.Patch)
			require.NoError(t, err)
			after := whatifReports(t, string(text), flags...)[0]
			set := whatifReports(t, manifest, append(slices.Clip(flags), "--set", strings.Replace(p.Change, ": ", "=", 1))...)[0]
			assert.Equal(t, after.Failures, set.Failures, p.Change)
			for i, e := range slices.Concat(p.Fixes, p.Worsens) {
				for _, name := range e.Failures {
					if e.Consequence != whatif.Later && e.Consequence != whatif.LessWork {
						assert.Equal(t, i >= len(p.Fixes), slices.Contains(after.Failure(name).Consequences, e.Consequence), "%s: %v", p.Change, e)
					}
				}
			}
		}
	}
}

func TestSetTakesThePathsOfACronJob(t *testing.T) {
	inDirectory(t, payCronJob("", ""))
	for flags, want := range map[string]string{
		"--set spec.jobTemplate.spec.activeDeadlineSeconds=20": "DeadlineExceeded",
		"--set spec.activeDeadlineSeconds=20":                  "DeadlineExceeded",
		"--set spec.concurrencyPolicy=Forbid":                  "concurrencyPolicy: Forbid",
		"--set spec.suspend=true":                              "Suspended",
		"--set podFailurePolicy={rulez:[]}":                    "Invalid value",
	} {
		_, stdout, stderr := invoke(append([]string{"run", "in.yaml", "--do", "hang", "--until", "12m"}, strings.Fields(flags)...)...)
		assert.Contains(t, stdout+stderr, want, flags)
	}
}

func TestAPodThatNeverStartedOverlapsNothing(t *testing.T) {
	inDirectory(t, podWith(payJob(""), "tolerations: [{effect: NoSchedule, operator: Exists}]"))
	_, stdout, _ := invoke("whatif", "in.yaml", "--case", "preempt@2m", "--do", "succeed after 2m")
	assert.Contains(t, stdout, "was lost (unreachable)")
	assert.NotContains(t, stdout, "both ran")
}

func TestWhatifLogsLittleProgress(t *testing.T) {
	defer func(was time.Duration) { progressEvery = was }(progressEvery)
	progressEvery = time.Microsecond
	inDirectory(t, payJob(""))
	_, _, stderr := invoke("whatif", "in.yaml", "--only", "drain,oom")
	assert.Contains(t, stderr, "so far")
	assert.Less(t, strings.Count(stderr, "so far"), 10)
}

func TestWhatifFitsTheWidthOfAScreen(t *testing.T) {
	slow.Test(t)
	for _, manifest := range whatifInputs[:2] {
		inDirectory(t, manifest)
		_, stdout, _ := invoke("whatif", "in.yaml", "--require", "ends,completes,once")
		assert.NotRegexp(t, `(?m)^.{81}`, stdout)
	}
}

func TestWhatifShowsProgressAndKeepsItsBudget(t *testing.T) {
	defer func(was time.Duration) { progressEvery = was }(progressEvery)
	progressEvery = -1
	inDirectory(t, payJob("completions: 50, parallelism: 50, "))
	_, stdout, stderr := invoke("whatif", "in.yaml", "--only", "oom", "--budget", "4")
	assert.Contains(t, stdout, "Ran a sample of 4 cases.")
	assert.Contains(t, stderr, "Job 1 of 1: 4 cases so far")
}

// BenchmarkWhatif reports the processor time of whatif for a one-pod Job, as a multiple of run's.
func BenchmarkWhatif(b *testing.B) {
	b.Chdir(b.TempDir())
	require.NoError(b, os.WriteFile("in.yaml", []byte(payJob("")), 0o600))
	used := map[string]time.Duration{}
	for b.Loop() {
		for command, times := range map[string]int{"run": 50, "whatif": 1} {
			before := cputime.Used()
			for range times {
				if status, _, stderr := invoke(command, "in.yaml"); status != 0 {
					b.Fatal(fmt.Sprint(status, stderr))
				}
			}
			used[command] += (cputime.Used() - before) / time.Duration(times)
		}
	}
	b.ReportMetric(float64(used["whatif"])/float64(used["run"]), "runs/whatif")
}
