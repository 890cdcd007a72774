package cmdinput_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli"
	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

const needsSecret = `apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: perl, envFrom: [{secretRef: {name: db}}]}]
`

func TestClusterFlags(t *testing.T) {
	t.Chdir(t.TempDir())
	const document = "apiVersion: jobsim.dev/v1alpha1\nkind: Cluster\n"
	for name, text := range map[string]string{
		"job.yaml":   needsSecret,
		"later.yaml": document + "steps: [{at: 5m, create: secret/db}]\n",
		"cron.yaml": "apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: tick}\nspec: {schedule: '@hourly', jobTemplate: {spec: {template: {spec: " +
			"{restartPolicy: Never, containers: [{name: main, image: app}]}}}}}\n",
		"often.yaml": "apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: tick}\nspec: {schedule: '* 0-3 * * *', jobTemplate: {spec: {template: {spec: " +
			"{restartPolicy: Never, containers: [{name: main, image: app}]}}}}}\n",
		"quota.yaml": "apiVersion: v1\nkind: ResourceQuota\nmetadata: {name: q}\nspec: {hard: {count/jobs.batch: '2'}}\n",
		"apart.yaml": strings.Replace(needsSecret, "backoffLimit: 0", "parallelism: 2", 1) +
			"      affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone, labelSelector: {}}]}}\n",
		"nodes.yaml": document + "nodes: [{name: a}, {name: b}]\n",
		"none.yaml":  "{apiVersion: v1, kind: ResourceQuota, metadata: {name: none}, spec: {hard: {pods: 0}}}",
		"own.yaml":   document + "faults: [{verb: create, kind: Job, failure: forbidden}]\n",
		"patch.yaml": document + "faults: [{verb: patch, failure: forbidden}]\n",
		"typo.yaml":  document + "missing:\n- cm/db\n",
	} {
		require.NoError(t, os.WriteFile(name, []byte(text), 0o600))
	}
	for _, test := range []struct {
		args   string
		status int
		want   string
	}{
		{"run job.yaml --missing secret/db", cmdutil.ExitBound, `CreateContainerConfigError: secret "db" not found`},
		{"run job.yaml --missing sa/default", cmdutil.ExitBound, `serviceaccount "default" not found`},
		{"run job.yaml later.yaml --missing secret/db", cmdutil.ExitComplete, "waited 5m"},
		{"run job.yaml typo.yaml --missing secret/db", cmdutil.ExitBound, "typo.yaml:4: configmap/db is declared missing, but no pod refers to it"},
		{"run job.yaml later.yaml", cmdutil.ExitComplete, "later.yaml:3: create: secret/db is assumed to exist already"},
		{"run job.yaml --missing secret/prod/db", cmdutil.ExitComplete, "secret/prod/db is declared missing, but no pod refers to it"},
		{"run job.yaml --missing deployment/db", cmdutil.ExitUsage, "the type must be serviceaccount"},
		{"run job.yaml --preempt-every 1s", cmdutil.ExitFailed, "the pod was preempted"},
		{"run job.yaml --preempt-every -4h", cmdutil.ExitUsage, "must be greater than 0"},
		{"sweep job.yaml --runs 2 --preempt-every 1s", cmdutil.ExitComplete, "--preempt-every 1s"},
		{"run cron.yaml quota.yaml", cmdutil.ExitBound, "CronJob tick cannot create Jobs"},
		{"run often.yaml --missing sa/default", cmdutil.ExitBound, "the Jobs of CronJob tick pile up"},
		{"run often.yaml --missing sa/default --until 3h", cmdutil.ExitBound, "3h0m0s later"},
		{"run often.yaml", cmdutil.ExitComplete, "24h0m0s later"},
		{"run apart.yaml", cmdutil.ExitComplete, "the cluster is assumed to have enough nodes"},
		{"run apart.yaml nodes.yaml", cmdutil.ExitComplete, "uses the topologyKey zone, but no node has labels"},
		{"run job.yaml own.yaml", cmdutil.ExitComplete, "faults[0] does not refuse the Jobs in the input"},
		{"run job.yaml patch.yaml", cmdutil.ExitBound, "faults[0] of the Cluster document never ends"},
		{"lint job.yaml none.yaml --fail-on note", cmdutil.ExitFailed, "exceeded quota: none"},
		{"lint cron.yaml none.yaml --fail-on note", cmdutil.ExitFailed, "pods-refused"},
		{"lint job.yaml quota.yaml --fail-on note --fail-on-warning", cmdutil.ExitComplete, ""},
		{"describe -f job.yaml -f none.yaml quota", cmdutil.ExitBound, "Resource    Used  Hard\n--------    ----  ----\npods        0     0\n"},
		{"lint job.yaml --missing secret/db", cmdutil.ExitUsage, "unknown flag"},
	} {
		status, stdout, stderr := clitest.Invoke(append(strings.Fields(test.args), "--do", "succeed after 1h")...)
		assert.Equal(t, test.status, status, test.args)
		assert.Contains(t, stdout+stderr, test.want, test.args)
	}

	var out, errOut strings.Builder
	args := strings.Fields("shell later.yaml --missing secret/db,cm/typo --preempt-every 1000h")
	require.NoError(t, os.WriteFile("later.yaml", []byte(needsSecret+"---\n"+clitest.ReadText(t, "later.yaml")), 0o600))
	status := cli.Run(t.Context(), args, strings.NewReader("run\nresult\nsave s.story\n"), &out, &errOut)
	assert.Zero(t, status, errOut.String())
	assert.Contains(t, out.String(), "waited 5m")
	assert.Equal(t, 1, strings.Count(out.String(), "is declared missing"), out.String())
	status, _, stderr := clitest.Invoke("play", "s.story")
	assert.Zero(t, status, stderr)
}

func TestCommandsReadTheClustersBackOff(t *testing.T) {
	const short, long = "jobController: {podFailureBackOff: {initial: 1s, max: 4s}}", "jobController: {podFailureBackOff: {initial: 1h, max: 1h}}"
	limited := clitest.JobWith("backoffLimit: 4, activeDeadlineSeconds: 100,", "", "")
	restarting := strings.Replace(strings.Replace(limited, "Never", "OnFailure", 1), "100", "40", 1)
	for _, in := range []string{limited + clitest.ClusterDocument(short), restarting + clitest.ClusterDocument("kubelet: {crashLoop: {initial: 1s, max: 4s}}")} {
		status, out, stderr := clitest.OnFile(t, in, "lint", "--do", "fail after 1s")
		assert.Equal(t, 0, status, out)
		assert.Equal(t, "1 Job checked, 0 files skipped.\n", stderr)
	}
	_, out, _ := clitest.OnFile(t, limited+clitest.ClusterDocument(long), "lint")
	assert.Contains(t, out, "= 4h0m0s, and the deadline is 1m40s")

	_, out, stderr := clitest.OnFile(t, clitest.OddsJob+clitest.ClusterDocument(long), "bounds", "--do", "fail after 5s")
	assert.Contains(t, out, "Latest end: 3h0m21s (exact)")
	assert.Empty(t, stderr)

	_, out, _ = clitest.OnFile(t, clitest.OddsJob+clitest.ClusterDocument(long), "choose", "--want", "0.5", "--do", "fail after 5s, succeed after 5s", "--runs", "10", "-o", "json")
	assert.Contains(t, out, `"limitDeadline": 3611`)
}
