package runcmd_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// Each line of server-said.txt is the answer of a real API server to one file.
func TestInvalidPodSpecs(t *testing.T) {
	const dir = "testdata/podspec/invalid"
	answers, err := os.ReadFile(filepath.Join(dir, "server-said.txt"))
	require.NoError(t, err)
	for line := range strings.Lines(string(answers)) {
		file, _, _ := strings.Cut(line, ":")
		_, causes, found := strings.Cut(strings.TrimSpace(line), " is invalid: ")
		require.True(t, found, line)
		status, _, stderr := clitest.Invoke("run", filepath.Join(dir, file))
		assert.Equal(t, 2, status, file)
		for cause := range strings.SplitSeq(strings.Trim(causes, "[]"), ", spec.") {
			assert.Contains(t, stderr, cause, file)
		}
	}
}

const jobWithVolumes = `apiVersion: batch/v1
kind: Job
metadata: {name: mig}
spec:
  template:
    spec:
      restartPolicy: Never
      serviceAccountName: runner
      volumes: [{name: c, configMap: {name: cfg-aaa}}]
      containers:
      - name: m
        image: app:1
        ports: [{containerPort: 53}, {containerPort: 80}, {containerPort: 53, protocol: UDP}]
        env: [{name: A, valueFrom: {secretKeyRef: {name: s, key: k}}}]
        envFrom: [{configMapRef: {name: cfg-aaa}}]
        volumeMounts: [{name: c, mountPath: /c}]
`

// shellAfter applies a manifest in a new shell, then runs commands. The manifests are also in the
// files old.yaml and new.yaml.
func shellAfter(t *testing.T, manifest, changed string, commands ...string) string {
	t.Helper()
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("old.yaml", []byte(manifest), 0o600))
	require.NoError(t, os.WriteFile("new.yaml", []byte(changed), 0o600))
	_, stdout, stderr := clitest.ShellWith("do succeed after 10m\napply -f old.yaml\nrun 10s\n" + strings.Join(commands, "\n") + "\n")
	return stdout + stderr
}

func TestWholeTemplateIsImmutable(t *testing.T) {
	changed := strings.ReplaceAll(jobWithVolumes, "cfg-aaa", "cfg-bbb")
	for _, command := range []string{
		"apply -f new.yaml",
		`patch job mig -p '{"spec":{"template":{"spec":{"securityContext":{"runAsUser":5}}}}}'`,
		`patch job mig -p '{"spec":{"template":{"spec":{"dnsPolicy":"Default"}}}}'`,
		`patch job mig -p '{"spec":{"template":{"spec":{"os":{"name":"linux"}}}}}'`,
	} {
		assert.Regexp(t, `spec\.template: Invalid value: .*: field is immutable`, shellAfter(t, jobWithVolumes, changed, command), command)
	}
	assert.Contains(t, shellAfter(t, jobWithVolumes, "", "apply -f old.yaml"), "job.batch/mig unchanged")
	assert.Contains(t, shellAfter(t, jobWithVolumes, "",
		`patch job mig -p '{"spec":{"template":{"spec":{"dnsPolicy":"ClusterFirst","securityContext":{},"volumes":[{"name":"c","configMap":{"defaultMode":420}}]}}}}'`),
		"job.batch/mig patched (no change)", "a default is the same as no value")
}

func TestPatchFieldNames(t *testing.T) {
	for patch, want := range map[string]string{
		`{"spec":{"suspnd":true}}`:                                                `Warning: unknown field "spec.suspnd"`,
		`{"spec":{"activedeadlineseconds":5}}`:                                    `Warning: unknown field "spec.activedeadlineseconds"`,
		`{"spec":{"template":{"spec":{"containers":[{"name":"m","TTY":true}]}}}}`: `Warning: unknown field "spec.template.spec.containers[0].TTY"`,
		`{"status":{"failed":3}}`:                                                 "",
	} {
		out := shellAfter(t, jobWithVolumes, "", "patch job mig -p '"+patch+"'", "run", "get jobs")
		assert.Contains(t, out, want)
		assert.Equal(t, want != "", strings.Contains(out, "Warning: "), out)
		assert.Contains(t, out, "job.batch/mig patched (no change)", patch)
		assert.Contains(t, out, "Complete", patch)
	}
	assert.Contains(t, shellAfter(t, jobWithVolumes, "", `patch job mig -p '{"spec":{"template":{"spec":{"containers":[{"name":"m","args":[5]}]}}}}'`),
		"cannot unmarshal number into Go struct field Container.spec.template.spec.containers.args of type string")
	assert.Contains(t, shellAfter(t, jobWithVolumes, strings.Replace(jobWithVolumes, "volumeMounts", "volumemounts", 1), "apply -f new.yaml"),
		`unknown field "spec.template.spec.containers[0].volumemounts"`)
}

func TestPodsHaveTheWholeSpec(t *testing.T) {
	out := shellAfter(t, jobWithVolumes, "", "get pods -o yaml", "describe pods")
	for _, want := range []string{"serviceAccountName: runner", "defaultMode: 420", "mountPath: /c", "protocol: UDP", "secretKeyRef:",
		"53/TCP, 80/TCP, 53/UDP", "/c from c (rw)", "<set to the key 'k' in secret 's'>", "ConfigMap (a volume populated by a ConfigMap)"} {
		assert.Contains(t, out, want)
	}
}

func TestVolumesOfACronJobCanChange(t *testing.T) {
	const cron = `apiVersion: batch/v1
kind: CronJob
metadata: {name: c}
spec:
  schedule: "* * * * *"
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: m, image: app}], volumes: [{name: a}]}}}}
`
	out := shellAfter(t, cron, strings.Replace(cron, "{name: a}", "{name: a, hostPath: {path: /a}}", 1),
		`patch cronjob c -p '{"spec":{"jobTemplate":{"spec":{"template":{"spec":{"volumes":[{"name":"b"}]}}}}}}'`,
		"apply -f new.yaml", "run 1m", "get pods -o jsonpath={.items[0].spec.volumes}")
	assert.Contains(t, out, `[{"emptyDir":{},"name":"b"},{"hostPath":{"path":"/a","type":""},"name":"a"}]`)
}

func TestResourcesIndentedAsAFieldOfThePod(t *testing.T) {
	const gpu = "resources: {limits: {nvidia.com/gpu: 1}},"
	for _, command := range []string{"run", "lint", "whatif --fail-on critical,not-checked"} {
		status, stdout, stderr := clitest.OnFile(t, clitest.JobWith("", gpu, ""), strings.Fields(command)...)
		assert.Equal(t, 2, status, "%s: %s", command, stderr)
		assert.Contains(t, stdout+stderr, `Unsupported value: "nvidia.com/gpu"`, command)

		status, stdout, stderr = clitest.OnFile(t, clitest.JobWith("", "", gpu), strings.Fields(command)...)
		assert.Zero(t, status, "%s: %s", command, stderr)
		assert.NotContains(t, stdout+stderr, "Unsupported", command)
	}
}

func TestPodLevelResourcesMustCoverTheDefaultsOfALimitRange(t *testing.T) {
	const limits = "\n---\napiVersion: v1\nkind: LimitRange\nmetadata: {name: l}\nspec: {limits: [{type: Container, defaultRequest: {cpu: 2}}]}\n"
	for cpu, want := range map[string]int{"1": 3, "2": 0} {
		status, stdout, stderr := clitest.OnFile(t, clitest.JobWith("", "resources: {requests: {cpu: "+cpu+"}},", "")+limits, "run")
		assert.Equal(t, want, status, stderr)
		assert.Equal(t, want != 0, strings.Contains(stdout, "aggregate container requests of 2"), stdout)
	}
}

func TestDiagnoseReadsInvalidPodLevelResources(t *testing.T) {
	const spec = "{restartPolicy: Never, resources: {limits: {nvidia.com/gpu: 1}}, containers: [{name: main, image: app, command: [sleep, '600']}]}"
	const created = "creationTimestamp: '2026-03-02T10:00:00Z'"
	status, stdout, stderr := clitest.OnFile(t, `kind: List
items: [
  {apiVersion: batch/v1, kind: Job, metadata: {name: j, uid: j, `+created+`}, spec: {template: {spec: `+spec+`}},
   status: {active: 1, startTime: '2026-03-02T10:00:00Z'}},
  {apiVersion: v1, kind: Pod, spec: `+strings.Replace(spec, "{", "{nodeName: a, ", 1)+`,
   metadata: {name: j-1, uid: p, `+created+`, ownerReferences: [{apiVersion: batch/v1, kind: Job, name: j, uid: j, controller: true}]},
   status: {phase: Running, containerStatuses: [{name: main, state: {running: {startedAt: '2026-03-02T10:00:00Z'}}}]}}]`, "diagnose")
	assert.Zero(t, status, stderr)
	assert.Contains(t, stdout, "Pod j-1 has been running since 10:00:00.")
}

// A JSON patch gets the empty fields that Kubernetes encodes, but a policy has no such field as status.
func TestPatchOfAPolicyGivesNoWarning(t *testing.T) {
	_, stdout, stderr := clitest.ShellWith(`apply -f - <<EOF
{apiVersion: v1, kind: LimitRange, metadata: {name: l}, spec: {limits: [{type: Container, max: {cpu: 1}}]}}
EOF
kubectl patch limitrange l --type json -p '[{"op": "add", "path": "/metadata/labels", "value": {"a": "b"}}]'
`)
	assert.Equal(t, "limitrange/l created\nlimitrange/l patched\n", stdout+stderr)
}
