package cli

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const poll = `
apiVersion: batch/v1
kind: CronJob
metadata: {name: poll}
spec:
  schedule: "*/5 * * * *"
  concurrencyPolicy: Forbid
  successfulJobsHistoryLimit: 100
  failedJobsHistoryLimit: 100
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "app:1"}]
`

func clusterDocument(fields string) string {
	return "---\n{apiVersion: jobsim.dev/v1alpha1, kind: Cluster, " + fields + "}\n"
}

func quotaDocument(namespace, hard string) string {
	return "---\n{apiVersion: v1, kind: ResourceQuota, metadata: {name: q, namespace: " + namespace + "}, spec: {hard: {" + hard + "}}}\n"
}

func pollWithPod(field string) string {
	return strings.Replace(poll, "restartPolicy: Never", "restartPolicy: Never\n          "+field, 1)
}

func pollWithContainer(field string) string {
	return strings.Replace(poll, "name: main,", "name: main, "+field+",", 1)
}

const classDocument = "---\n{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 9}\n"

// unrelated holds documents that cannot affect the Jobs of poll.
var unrelated = map[string]string{
	"budget":             "---\n{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, spec: {maxUnavailable: 1, selector: {matchLabels: {app: web}}}}\n",
	"quota elsewhere":    quotaDocument("other", "pods: 0"),
	"quota of services":  quotaDocument("default", "services: 0"),
	"limits elsewhere":   "---\n{apiVersion: v1, kind: LimitRange, metadata: {name: l, namespace: other}, spec: {limits: [{type: Pod, max: {cpu: 1}}]}}\n",
	"unused class":       classDocument,
	"harmless Cluster":   clusterDocument("names: numbered, quotas: [{namespace: other, name: q, pods: 0}]"),
	"Cluster with class": clusterDocument("priorityClasses: [{name: high, value: 9}]"),
}

func cronReportOf(t *testing.T, input string, flags ...string) (r cronReport) {
	t.Helper()
	status, out, stderr := cron(t, input, append(flags, "-o", "json")...)
	require.Zero(t, status, stderr)
	var reports []cronReport
	require.NoError(t, json.Unmarshal([]byte(out), &reports))
	return reports[0]
}

func TestCronFollowsSteps(t *testing.T) {
	outage := clusterDocument("steps: [{at: 19h, stopController: cronjob-controller}, {at: 31h2m, startController: cronjob-controller}]")
	_, out, _ := cron(t, strings.Replace(poll, "Forbid", "Allow", 1)+outage, "--for", "36h")
	assert.Contains(t, out, "runs at 287 of 431 scheduled times")
}

func TestCronAndRunCreateTheSameJobs(t *testing.T) {
	for name, input := range map[string]string{
		"step":            poll + clusterDocument("steps: [{at: 7m, stopController: cronjob-controller}]"),
		"small node":      pollWithContainer("resources: {requests: {cpu: 4}}") + clusterDocument("nodes: [{name: a, cpu: 1}]"),
		"latency":         poll + clusterDocument("latency: {pull: 7m}"),
		"fault":           poll + clusterDocument("faults: [{verb: create, kind: Pod}]"),
		"quota":           poll + quotaDocument("default", "count/jobs.batch: 2"),
		"unknown class":   pollWithPod("priorityClassName: typo") + classDocument,
		"hangs":           pollWithContainer("command: [sleep, infinity]"),
		"fails":           pollWithContainer(`command: ["false"]`),
		"gate":            pollWithPod("schedulingGates: [{name: a.b/c}]"),
		"unknown node":    pollWithPod("nodeName: gone"),
		"slow in total":   strings.Replace(pollWithContainer(`command: [sleep, "50"]`), "      template:", "      completions: 9\n      template:", 1),
		"suspended Job":   strings.Replace(poll, "      template:", "      suspend: true\n      template:", 1),
		"name is taken":   poll + "---\n{apiVersion: batch/v1, kind: Job, metadata: {name: poll-29453775}, spec: {template: {spec: {restartPolicy: Never, containers: [{name: m, image: m}]}}}}\n",
		"shorter periods": strings.Replace(pollWithContainer(`command: [sleep, "59"]`), "*/5", "*", 1),
	} {
		t.Run(name, func(t *testing.T) {
			r := cronReportOf(t, input, "--for", "32m30s")
			assert.True(t, r.Simulated)
			_, out, stderr := invoke("run", "in.yaml", "--until", "32m30s", "--", "get", "jobs", "-o", `jsonpath={.items[*].metadata.ownerReferences[*].kind}`)
			require.Contains(t, out, "CronJob", stderr)
			assert.Equal(t, strings.Count(out[strings.LastIndex(strings.TrimSpace(out), "\n")+1:], "CronJob"), r.Outcomes["Run"], out)
		})
	}
}

func TestUnrelatedObjectsDoNotCount(t *testing.T) {
	for name, document := range unrelated {
		t.Run(name, func(t *testing.T) {
			assert.False(t, cronReportOf(t, poll+document, "--for", "1h").Simulated)
			for _, command := range []string{"bounds", "lint"} {
				_, _, stderr := invoke(command, "in.yaml", "--do", "succeed")
				assert.NotContains(t, stderr, "jobsim "+command)
			}
		})
	}
	_, out, _ := cron(t, poll+"---"+good, "--for", "1h")
	assert.Contains(t, out, "from the schedule alone")
	assert.Contains(t, out, "This assumes that each Job ends before the next slot.")
}

func TestShortcutsNameWhatTheyIgnore(t *testing.T) {
	const apart = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: a, labelSelector: {}}]}}"
	for want, input := range map[string]string{
		"the Cluster document's latency, jobController;": poll + clusterDocument("latency: {pull: 1m}, jobController: {maxUncountedPods: 5}"),
		"ResourceQuota q;":                      poll + quotaDocument("default", "pods: 1"),
		"PriorityClass high;":                   pollWithPod("priorityClassName: typo") + classDocument,
		"not account for required pod affinity": pollWithPod(apart),
		"they cannot: nodeName is gone":         pollWithPod("nodeName: gone"),
		"they cannot: Unschedulable: 0/1 no":    pollWithPod("nodeSelector: {kubernetes.io/hostname: gone}"),
	} {
		t.Chdir(t.TempDir())
		require.NoError(t, os.WriteFile("in.yaml", []byte(input), 0o600))
		for _, command := range []string{"bounds", "lint"} {
			_, _, stderr := invoke(command, "in.yaml", "--do", "succeed")
			assert.Contains(t, stderr, want, command)
		}
	}
}

func TestLastSlotIsStillWaiting(t *testing.T) {
	const slow = "--do=succeed after 7m"
	for _, engine := range []string{"auto", "full"} {
		for _, output := range []string{"text", "wide"} {
			_, out, _ := cron(t, poll, "--for=31m", slow, "-o", output, "--engine", engine)
			assert.Contains(t, out, "The last slot was still waiting at the end")
			assert.Regexp(t, `00:30:00 UTC +Forbidden +the previous Job was unfinished; still waiting at the end\n`, out)
		}
	}
	r := cronReportOf(t, poll, "--for=31m", slow)
	assert.Equal(t, "2026-01-01 00:30:00 +0000 UTC", r.Waiting.String())
	assert.EqualValues(t, "Forbidden", r.Next[len(r.Next)-1].Outcome)

	outage := clusterDocument("steps: [{at: 7m, stopController: cronjob-controller}]")
	assert.NotNil(t, cronReportOf(t, poll+outage, "--for=31m").Waiting)
	expired := strings.Replace(poll, "  jobTemplate:", "  startingDeadlineSeconds: 30\n  jobTemplate:", 1)
	assert.Nil(t, cronReportOf(t, expired, "--for=11m", slow).Waiting)
	assert.Nil(t, cronReportOf(t, poll, "--for=15m", "--do=hang").Waiting, "the next slot supersedes it")
}
