package cli_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// whatifSays runs whatif on in.yaml, and returns its exit status and its output on one line.
func whatifSays(do, flags string) (int, string) {
	args := strings.Fields("whatif in.yaml " + flags)
	if do != "" {
		args = append(args, "--do", do)
	}
	status, stdout, stderr := clitest.Invoke(args...)
	return status, strings.Join(strings.Fields(stdout+stderr), " ")
}

func TestLongerDeadlineIsAdvisedOnlyIfItHelps(t *testing.T) {
	const (
		deadline = "activeDeadlineSeconds: 120,"
		endless  = "{name: helper, image: app, command: [sleep, infinity]}"
	)
	withAgent := sample{spec: deadline, podMetadata: "annotations: {vault.hashicorp.com/agent-inject: 'true'},"}
	for name, c := range map[string]struct {
		sample
		do    string
		helps bool
	}{
		"a quota that refuses the pods": {sample: sample{spec: deadline, others: clitest.QuotaDocument("default", "requests.cpu: 4")}},
		"an endless helper":             {sample: sample{spec: deadline, helpers: endless}},
		"an endless init container":     {sample: sample{spec: deadline, pod: "initContainers: [" + endless + "],"}},
		"no parallelism":                {sample: sample{spec: deadline + "parallelism: 0,"}},
		"an injected agent":             {sample: withAgent},
		"that agent and a workload":     {sample: withAgent, do: "fail, succeed"},
		"a long sleep":                  {sample: sample{spec: deadline, container: "command: [sh, -c, 'sleep 300; ./work'],"}, helps: true},
		"many completions":              {sample: sample{spec: deadline + "completions: 200,"}, helps: true},
		"a slow pull":                   {sample: sample{spec: deadline, others: clitest.ClusterDocument("latency: {pull: 5m}")}, helps: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			c.write(t)
			for _, flags := range []string{"--fail-on critical", "--fail-on critical -o diff"} {
				status, output := whatifSays(c.do, flags)
				assert.Equal(t, 1, status, output)
				assert.Equal(t, c.helps, strings.Contains(output, "Raise spec.activeDeadlineSeconds"), output)
			}
		})
	}
}

func TestDeadlineIsProposedOnlyForAKnownRunTime(t *testing.T) {
	const (
		dump  = "command: [pg_dump, shop],"
		flaky = "10% fail"
	)
	rules := func(list string) string {
		return "---\n{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: [" + list + "]}\n"
	}
	for name, c := range map[string]struct {
		sample
		do      string
		isKnown bool
	}{
		"a rule for retries":        {sample: sample{container: dump, others: rules("{job: pi-*, run: 'fail, succeed'}")}},
		"a success":                 {sample: sample{container: dump}, do: "succeed"},
		"a rate of failures":        {sample: sample{container: dump}, do: flaky},
		"a sleep before the work":   {sample: sample{container: "command: [sh, -c, 'sleep 30; pg_dump shop'],"}, do: flaky},
		"a command that never ends": {sample: sample{container: "command: [sleep, infinity],"}, do: flaky},

		"a stated time":      {sample: sample{container: dump}, do: "10% fail else succeed after 5m", isKnown: true},
		"an annotated time":  {sample: sample{container: dump, metadata: "annotations: {jobsim.dev/run-time: 5m},"}, do: flaky, isKnown: true},
		"a known sleep":      {sample: sample{container: "command: [sleep, '300'],"}, do: flaky, isKnown: true},
		"an instant command": {sample: sample{container: "command: [echo, hi],"}, do: flaky, isKnown: true},
		"a work queue":       {sample: sample{others: rules("{run: {workQueue: {items: 10, item: succeed after 30s}}}")}, isKnown: true},
		"a helper without a time": {
			sample:  sample{helpers: "{name: helper, image: app}", others: rules("{container: main, run: succeed after 5m}, {run: succeed}")},
			isKnown: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			c.cron = "concurrencyPolicy: Forbid,"
			c.write(t, "backoffLimit: 1", "backoffLimit: 4")
			const gate = "--fail-on critical --only hang"
			status, report := whatifSays(c.do, gate)
			assert.Equal(t, 1, status, "the weakness stays critical: %s", report)
			assert.Equal(t, c.isKnown, strings.Contains(report, "use -o diff"), report)
			_, diff := whatifSays(c.do, gate+" -o diff")
			assert.Equal(t, c.isKnown, strings.Contains(diff, "+++ b/in.yaml"), diff)
			if !c.isKnown {
				_, json := whatifSays(c.do, gate+" -o json")
				assert.Contains(t, json, `"source": "workload"`)
			}
			if strings.HasPrefix(c.do, flaky) {
				_, stdout, stderr := clitest.Invoke("choose", "in.yaml", "--want", "0.9", "--runs", "200", "--do", c.do)
				assert.Equal(t, !c.isKnown, strings.Contains(stdout+stderr, "Give the real run time"), stdout+stderr)
			}
		})
	}
}
