package whatifcmd_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestADoubtHidesOnlyWhatDependsOnIt(t *testing.T) {
	const (
		forbid, blocks, never = "concurrencyPolicy: Forbid, ", "blocksLaterRuns", "neverCompletes"
		short, ample          = "activeDeadlineSeconds: 60, ", "activeDeadlineSeconds: 2400, "
		secret                = "---\n{apiVersion: v1, kind: Secret, metadata: {name: app}, stringData: {user: app}}\n"
		tainted               = "---\n{apiVersion: jobsim.dev/v1alpha1, kind: Cluster, nodes: [{name: a, taints: ['spot:NoSchedule']}]}\n"
	)
	taking := func(runTime, manifest string) string {
		return withAnnotations(manifest, "jobsim.dev/run-time: "+runTime+", jobsim.dev/accept: notChecked")
	}
	waiting := func(fields, manifest string) string {
		return podWith(taking("5m", manifest), strings.TrimSuffix(fields, ", "))
	}
	lackingKey := func(manifest string) string {
		return strings.Replace(manifest, "image: x", "image: x, env: [{name: A, valueFrom: {secretKeyRef: {name: app, key: token}}}]", 1) + secret
	}
	accepting := func(manifest string) string { return withAnnotations(manifest, "jobsim.dev/accept: notChecked") }
	hourly := func(cron, job string) string { return scheduledAt("@hourly", cron, job) }
	sometime := func(cron, job string) string { return scheduledAt("${SCHEDULE}", cron, job) }
	for _, c := range []struct{ name, manifest, want string }{
		{"pod affinity", waiting(besideDB, hourly(forbid, "")), blocks},
		{"a scheduling gate", waiting(gated, hourly(forbid, "")), blocks},
		{"both", waiting(gated+besideDB, hourly(forbid, "")), blocks},
		{"pod affinity and a deadline", waiting(besideDB, hourly(forbid, ample)), ""},
		{"a gate and a deadline", waiting(gated, hourly(forbid, ample)), ""},
		{"a gate and a short deadline", waiting(gated, clitest.PayJob(short)), never},
		{"a gate and a missing key", lackingKey(waiting(gated, clitest.PayJob(""))), never},
		{"a gate's owner may add a toleration", waiting(gated, clitest.PayJob("")) + tainted, ""},
		{"no schedule helps a short deadline", taking("5m", sometime("", short)), never},
		{"no policy helps a short deadline", taking("5m", hourly("concurrencyPolicy: $P, ", short)), never},
		{"no parallelism helps a short deadline", taking("5m", clitest.PayJob("parallelism: $N, "+short)), never},
		{"parallelism may help", taking("40s", clitest.PayJob("completions: 2, parallelism: $N, "+short)), ""},
		{"no schedule helps pods that take turns", taking("40s", sometime("", "completions: 2, "+short)), never},
		{"no schedule helps a failing command", withCommand(accepting(sometime("", "")), "[sh, -c, exit 1]"), never},
		{"no deadline helps an endless command", withCommand(accepting(clitest.PayJob("activeDeadlineSeconds: $D, ")), "[sleep, infinity]"), never},
		{"the policy decides", taking("5m", hourly("concurrencyPolicy: $P, ", "")), ""},
		{"the schedule decides", taking("30h", sometime("concurrencyPolicy: Replace, ", "")), ""},
		{"ignored lint rules", lackingKey(withAnnotations(hourly(forbid, ""), "jobsim.dev/lint-ignore: 'missing-key, forbid-no-deadline'")), blocks},
	} {
		t.Run(c.name, func(t *testing.T) {
			clitest.InRepository(t, map[string]string{"pay.yaml": c.manifest})
			assertGate(t, c.want, "")
		})
	}
}

func TestAnAssumedStartMeetsNoRequirement(t *testing.T) {
	clitest.InDirectory(t, sketch{pod: gated}.String())
	status, stdout, _ := clitest.Invoke("whatif", "in.yaml", "--require", "completes", "--only", "oom")
	assert.Equal(t, 1, status)
	assert.Contains(t, stdout, "--case none+as-written")
	_, stdout, _ = clitest.Invoke("whatif", "in.yaml", "--case", "none+as-written")
	assert.Contains(t, stdout, "case none+as-written: never ends")
}

func TestAStuckJobMustBeDeleted(t *testing.T) {
	for _, runTime := range []string{"5m", ""} {
		clitest.InDirectory(t, sketch{schedule: "@hourly", runTime: runTime, cron: "concurrencyPolicy: Forbid, "}.String())
		for _, output := range []string{"text", "diff", "github"} {
			_, stdout, stderr := clitest.Invoke("whatif", "in.yaml", "--fail-on", "critical", "--only", "hang", "-o", output)
			assert.Contains(t, unwrapped(stdout+stderr), "already stuck, so that Job must be deleted.", output)
		}
	}
}

func TestARunTimeKeepsTheAdviceAboutAHelper(t *testing.T) {
	plain := sketch{runTime: "5m"}.String()
	withSecond := func(manifest, fields string) string {
		return strings.Replace(manifest, "containers: [", "containers: [{name: proxy, image: proxy, "+fields+"}, ", 1)
	}
	for manifest, hasAdvice := range map[string]bool{
		withSecond(plain, "args: [db]"): true,
		sketch{runTime: "5m", pod: "initContainers: [{name: proxy, image: proxy, restartPolicy: Always}], "}.String(): false,
		withSecond(sketch{runTime: "5m", script: "sleep 9"}.String(), "command: [date]"):                              false,
	} {
		clitest.InDirectory(t, manifest)
		_, stdout, _ := clitest.Invoke("whatif", "in.yaml", "--skip", "drain,evict,preempt,delete,lose-node,node-gone,suspend")
		assert.Equal(t, hasAdvice, strings.Contains(stdout, "helperContainer"), stdout)
		status, _, stderr := quickGate("in.yaml -o github")
		assert.Zero(t, status, stderr)
	}
}
