package croncmd_test

import (
	"cmp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/croncmd"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sweep"
)

func rulesDocument(rules string) string {
	return "---\n{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: [" + rules + "]}\n"
}

// twice returns the CronJob poll and a copy of it. If their Jobs take four minutes and must take turns, a slot is forbidden.
func twice(poll string) string { return poll + "---\n" + strings.ReplaceAll(poll, "poll", "other") }

func TestListedNodesAreTheSameWithBothEngines(t *testing.T) {
	const (
		waits  = "Forbidden"
		limits = "---\n{apiVersion: v1, kind: LimitRange, metadata: {name: l}, spec: {limits: [{type: Container, defaultRequest: {cpu: 2}}]}}\n"
		holder = "---\n{apiVersion: v1, kind: Pod, metadata: {name: holder}, spec: {containers: [{name: main, image: x}]}}\n"
		apart  = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {}}]}}"
	)
	poll, minutely := clitest.PollCronJob, cronJobDocument("a", "* * * * *", "")
	limited := func(resource string) string {
		return twice(pollWithContainer("resources: {limits: {" + resource + "}}"))
	}
	for name, c := range map[string]struct {
		input, nodes string // by default, one node has room for everything
		cluster      string // further fields of the Cluster document
		rules        string // by default, each container takes four minutes
		want         string
	}{
		"room for all": {input: limited("cpu: 1"), nodes: "{name: a, cpu: 8}", want: "Run, Complete"},

		"too little CPU":         {input: limited("cpu: 2"), nodes: "{name: a, cpu: 3}", want: waits},
		"too few pods":           {input: twice(poll), nodes: "{name: a, pods: 1}", want: waits},
		"one GPU":                {input: limited("nvidia.com/gpu: 1"), nodes: "{name: a}, {name: b, resources: {nvidia.com/gpu: 1}}", want: waits},
		"one byte too few":       {input: limited("memory: 1.1Gi"), nodes: "{name: a, memory: 2.2Gi}", want: waits},
		"a LimitRange's request": {input: twice(poll) + limits, nodes: "{name: a, cpu: 3}", want: waits},
		"an init container's request": {
			input: twice(clitest.PollWithPod("initContainers: [{name: init, image: x, resources: {requests: {cpu: 2}}}]")),
			nodes: "{name: a, cpu: 3}", rules: "{container: init, run: succeed after 2m}, {run: succeed after 2m}", want: waits,
		},
		"a small node beside a large one": {
			input: twice(clitest.PollWithPod("nodeSelector: {kubernetes.io/hostname: b}")),
			nodes: "{name: a, pods: 110}, {name: b, pods: 1}, {name: c, pods: 110}", want: waits,
		},
		"a taint":    {input: poll, nodes: "{name: a, taints: ['team:NoSchedule']}", want: "untolerated taint"},
		"a selector": {input: clitest.PollWithPod("nodeSelector: {kubernetes.io/hostname: b}"), want: "didn't match"},
		"an eviction after tolerationSeconds": {
			input: clitest.PollWithPod("tolerations: [{key: team, operator: Exists, effect: NoExecute, tolerationSeconds: 60}]"),
			nodes: "{name: a, taints: ['team:NoExecute']}", want: waits,
		},
		"an anti-affinity": {input: twice(clitest.PollWithPod(apart)), want: waits},
		"a step":           {input: poll, cluster: "steps: [{at: 1m, cordonNode: a}]", want: waits},
		"a full quota":     {input: twice(poll) + clitest.QuotaDocument("default", "pods: 1"), want: waits},
		"a plain Pod":      {input: poll + holder, nodes: "{name: a, pods: 1}", rules: "{pod: holder, run: hang}, {run: succeed}", want: waits},

		"a rule for some Jobs": {input: minutely, rules: "{job: '*0', run: succeed}", want: "no rule matches"},
		"no rule for a plain Job's retry": {
			input: clitest.PayJob("") + minutely,
			rules: "{job: pay, run: {attempts: [{attempts: 1, run: fail}]}}, {job: 'a-*', run: succeed}", want: "no rule matches",
		},
		"a failure on the second node": {
			input: twice(poll), nodes: "{name: a, pods: 110}, {name: b, pods: 110}",
			rules: `{job: 'other-*', run: 'podRejected Broken "no disk"'}, {run: succeed after 4m}`, want: "node b",
		},
	} {
		t.Run(name, func(t *testing.T) {
			input := c.input + rulesDocument(cmp.Or(c.rules, "{run: succeed after 4m}")) +
				clitest.ClusterDocument("nodes: ["+cmp.Or(c.nodes, "{name: a}")+"], "+c.cluster)
			flags := []string{"--fail-on-warning", "--for=2h", "-o=wide"}
			status, stdout, stderr := cron(t, input, flags...)
			fullStatus, fullStdout, fullStderr := cron(t, input, append(flags, "--engine=full")...)
			assert.Contains(t, strings.Join(strings.Fields(fullStdout+fullStderr), " "), c.want)
			assert.Equal(t, fullStatus, status)
			assert.Equal(t, fullStdout+fullStderr, stdout+stderr)
		})
	}
}

func TestPileUpOnListedNodesEndsTheReport(t *testing.T) {
	_, _, stderr := cron(t, cronJobDocument("a", "1 * * * *", "")+clitest.ClusterDocument("nodes: [{name: a}]"), "--do=hang", "--for=400h")
	assert.Contains(t, stderr, "pile up")
}

func TestListedNodesDoNotChangeTheReportOfInvalidJobs(t *testing.T) {
	input := cronJobDocument("a.b", "* * * * *", "completionMode: Indexed, completions: 2,") + rulesDocument("{run: succeed}")
	_, want, _ := cron(t, input, "--for=2h")
	_, got, _ := cron(t, input+clitest.ClusterDocument("nodes: [{name: a}]"), "--for=2h")
	assert.Contains(t, want, "runs at 0 of 119 scheduled times")
	assert.Equal(t, want, got)
}

func TestOnlyARuleForSomeJobsNeedsTheFullSimulator(t *testing.T) {
	db := cronjob.New("db2", "@hourly", job.New("db2", "x"))
	for pattern, want := range map[string]bool{"": false, "db2*": false, "db2-*": false, "migrate-2": false, "*0": true, "db2-*[02468]": true} {
		assert.Equal(t, want, croncmd.SelectsByTime(pattern, db), pattern)
	}
	_, _, stderr := cron(t, cronJobDocument("a", "* * * * *", "")+rulesDocument("{job: '*0', run: succeed}"), "--for=2h")
	assert.Contains(t, stderr, "no rule matches")
}

func TestReplayKeepsTheOtherObjectsOnListedNodes(t *testing.T) {
	c, err := sim.New(sim.Config{})
	require.NoError(t, err)
	poll := cronjob.New("poll", "@hourly", job.New("poll", "x"))
	poll.Namespace = sim.DefaultNamespace
	s := sweep.Scenario{Objects: []jobsim.Object{poll, cronjob.New("other", "@hourly", job.New("other", "x"))}}
	assert.Len(t, croncmd.ToReplay(s, c, poll).Objects, 1)
	s.Config.Nodes = []sim.Node{{Name: "a"}, {Name: "b"}}
	assert.Len(t, croncmd.ToReplay(s, c, poll).Objects, 2)
}
