package cmdinput_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestNoteNamesAnAssumedNode(t *testing.T) {
	clitest.InDirectory(t, clitest.PollWithPod("nodeSelector: {kubernetes.io/hostname: big}"))
	for _, command := range []string{"run --until 1h", "sweep --runs 1", "bounds", "cron --for 1h"} {
		_, _, stderr := clitest.Invoke(append(strings.Fields(command), "in.yaml")...)
		assert.Equal(t, 1, strings.Count(stderr, "Note: assuming a node named big"), "%s: %s", command, stderr)
	}
}

func TestNoteIfNothingSatisfiesAPodAffinity(t *testing.T) {
	const containers = "restartPolicy: Never, containers: [{name: main, image: x}]"
	backup := func(selector, labels, podSpec string) string {
		return "{apiVersion: batch/v1, kind: CronJob, metadata: {name: backup}, spec: {schedule: '0 2 * * *', jobTemplate: {spec: {template: {" +
			"metadata: {labels: {" + labels + "}}, spec: {" + podSpec + containers + ", affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [" +
			"{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {" + selector + "}}}]}}}}}}}}\n"
	}
	application := func(apiVersion, kind, app string) string {
		return "---\n{apiVersion: " + apiVersion + ", kind: " + kind + ", metadata: {name: wiki}, " +
			"spec: {template: {metadata: {labels: {app: " + app + "}}, spec: {" + containers + "}}}}\n"
	}
	alone := backup("app: wiki", "", "")
	const note = "Note: no simulated pod satisfies the required pod affinity of cronjob backup; also pass the Deployment, StatefulSet, " +
		"DaemonSet or Pod that it must run beside, and check that the affinity selects the labels and the namespace of its pods"
	for name, c := range map[string]struct {
		input    string
		wantNote bool
	}{
		"another application": {alone + application("apps/v1", "Deployment", "shop"), true},
		"another namespace":   {alone + strings.Replace(application("apps/v1", "Deployment", "wiki"), "name: wiki", "name: wiki, namespace: docs", 1), true},
		"listed nodes":        {alone + clitest.ClusterDocument("nodes: [{name: a}]"), true},

		"no application":    {alone, false},
		"a ReplicaSet":      {alone + application("apps/v1", "ReplicaSet", "wiki"), false},
		"a Deployment":      {alone + application("apps/v1", "Deployment", "wiki"), false},
		"a StatefulSet":     {alone + application("apps/v1", "StatefulSet", "wiki"), false},
		"a DaemonSet":       {alone + application("apps/v1", "DaemonSet", "wiki"), false},
		"a Job":             {alone + application("batch/v1", "Job", "wiki"), false},
		"a Pod":             {alone + "---\n{apiVersion: v1, kind: Pod, metadata: {name: wiki, labels: {app: wiki}}, spec: {" + containers + "}}\n", false},
		"its own pods":      {backup("app: wiki", "app: wiki", ""), false},
		"mutual affinity":   {backup("app: wiki", "app: backup", "") + "---\n" + strings.Replace(backup("app: backup", "app: wiki", ""), "name: backup", "name: wiki", 1), false},
		"a nodeName":        {backup("app: wiki", "", "nodeName: node-1, "), false},
		"a generated label": {backup("job-name: wiki", "", ""), false},
		"a step":            {alone + clitest.ClusterDocument("steps: [{at: 1s, cordonNode: node-1}]"), false},
	} {
		t.Run(name, func(t *testing.T) {
			_, _, stderr := clitest.OnFile(t, c.input, "cron", "--for", "24h", "--do", "succeed")
			assert.NotContains(t, stderr, "error")
			assert.Equal(t, c.wantNote, strings.Contains(stderr, note), stderr)
		})
	}
	for _, command := range []string{"run --until 3h", "sweep --runs 1", "choose --want 0.5 --runs 10"} {
		_, _, stderr := clitest.OnFile(t, alone+application("apps/v1", "Deployment", "shop"), append(strings.Fields(command), "--do", "succeed")...)
		assert.Contains(t, stderr, note, command)
	}
}
