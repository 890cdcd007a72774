package cli

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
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
		{"run job.yaml --missing secret/db", exitBound, `CreateContainerConfigError: secret "db" not found`},
		{"run job.yaml --missing sa/default", exitBound, `serviceaccount "default" not found`},
		{"run job.yaml later.yaml --missing secret/db", exitComplete, "waited 5m"},
		{"run job.yaml typo.yaml --missing secret/db", exitBound, "typo.yaml:4: configmap/db is declared missing, but no pod refers to it"},
		{"run job.yaml later.yaml", exitComplete, "later.yaml:3: create: secret/db is assumed to exist already"},
		{"run job.yaml --missing secret/prod/db", exitComplete, "secret/prod/db is declared missing, but no pod refers to it"},
		{"run job.yaml --missing deployment/db", exitUsage, "the type must be serviceaccount"},
		{"run job.yaml --preempt-every 1s", exitFailed, "the pod was preempted"},
		{"run job.yaml --preempt-every -4h", exitUsage, "must be greater than 0"},
		{"sweep job.yaml --runs 2 --preempt-every 1s", exitComplete, "--preempt-every 1s"},
		{"run cron.yaml quota.yaml", exitBound, "CronJob tick cannot create Jobs"},
		{"run often.yaml --missing sa/default", exitBound, "the Jobs of CronJob tick pile up"},
		{"run often.yaml --missing sa/default --until 3h", exitBound, "3h0m0s later"},
		{"run often.yaml", exitComplete, "24h0m0s later"},
		{"run apart.yaml", exitComplete, "pods that avoid each other run one at a time"},
		{"run apart.yaml nodes.yaml", exitComplete, "uses the topologyKey zone, but no node has labels"},
		{"run job.yaml own.yaml", exitComplete, "faults[0] does not refuse the Jobs in the input"},
		{"run job.yaml patch.yaml", exitBound, "faults[0] of the Cluster document never ends"},
		{"lint job.yaml none.yaml --fail-on note", exitFailed, "exceeded quota: none"},
		{"lint cron.yaml none.yaml --fail-on note", exitFailed, "pods-refused"},
		{"lint job.yaml quota.yaml --fail-on note --fail-on-warning", exitComplete, ""},
		{"describe -f job.yaml -f none.yaml quota", exitBound, "Resource    Used  Hard\n--------    ----  ----\npods        0     0\n"},
		{"lint job.yaml --missing secret/db", exitUsage, "unknown flag"},
	} {
		status, stdout, stderr := invoke(append(strings.Fields(test.args), "--do", "succeed after 1h")...)
		assert.Equal(t, test.status, status, test.args)
		assert.Contains(t, stdout+stderr, test.want, test.args)
	}

	var out, errOut strings.Builder
	args := strings.Fields("shell later.yaml --missing secret/db,cm/typo --preempt-every 1000h")
	require.NoError(t, os.WriteFile("later.yaml", []byte(needsSecret+"---\n"+readText(t, "later.yaml")), 0o600))
	status := Run(t.Context(), args, strings.NewReader("run\nresult\nsave s.story\n"), &out, &errOut)
	assert.Zero(t, status, errOut.String())
	assert.Contains(t, out.String(), "waited 5m")
	assert.Equal(t, 1, strings.Count(out.String(), "is declared missing"), out.String())
	status, _, stderr := invoke("play", "s.story")
	assert.Zero(t, status, stderr)
}
