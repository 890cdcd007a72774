package manifest

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/jobsim/jobsim/job"
)

func jobWithSpec(spec string) []byte {
	return []byte("apiVersion: batch/v1\nkind: Job\nmetadata: {name: a}\nspec:\n  template:\n    spec: " + spec + "\n")
}

func TestPodSpecIsKeptWithoutWarnings(t *testing.T) {
	const spec = `{serviceAccountName: runner, dnsPolicy: Default, hostNetwork: true, runtimeClassName: gvisor, os: {name: linux},
      securityContext: {runAsUser: 0, seLinuxOptions: {level: s0}}, imagePullSecrets: [{name: registry}],
      topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway}],
      volumes: [{name: a, emptyDir: {}}, {name: b, rbd: {monitors: [m], image: i}}],
      containers: [{name: main, tty: true, resources: {claims: [{name: gpu}]}, volumeMounts: [{name: a, mountPath: /a}],
        envFrom: [{secretRef: {name: s}}], env: [{name: A, valueFrom: {secretKeyRef: {name: s, key: k}}}],
        lifecycle: {preStop: {sleep: {seconds: 1}}}}]}`
	r, err := Read("a.yaml", jobWithSpec(spec))
	require.NoError(t, err)
	assert.Empty(t, r.Warnings)
	want, err := yaml.YAMLToJSON([]byte(spec))
	require.NoError(t, err)
	got, err := json.Marshal(Of[*job.Job](r)[0].Spec.Template.Spec)
	require.NoError(t, err)
	assert.JSONEq(t, string(want), string(got))
}

func TestFieldsThatCouldChangeTheOutcome(t *testing.T) {
	const required = "requiredDuringSchedulingIgnoredDuringExecution"
	for spec, path := range map[string]string{
		`{affinity: {podAffinity: {` + required + `: [{}, {namespaceSelector: {matchLabels: {a: b}}}]}}}`:          "affinity.podAffinity." + required + "[1].namespaceSelector",
		`{affinity: {podAntiAffinity: {` + required + `: [{namespaceSelector: {matchExpressions: [{key: a}]}}]}}}`: "affinity.podAntiAffinity." + required + "[0].namespaceSelector",
		`{schedulerName: volcano}`:  "schedulerName",
		`{priority: 5}`:             "priority",
		`{preemptionPolicy: Never}`: "preemptionPolicy",
		`{overhead: {cpu: 1}}`:      "overhead",
		`{initContainers: [{lifecycle: {postStart: {exec: {}}}}]}`: "initContainers[0].lifecycle.postStart",
		`{containers: [{lifecycle: {preStop: {exec: {}}}}]}`:       "containers[0].lifecycle.preStop",
	} {
		r, err := Read("a.yaml", jobWithSpec(spec))
		require.NoError(t, err, spec)
		require.Len(t, r.Warnings, 1, spec)
		path = "spec.template.spec." + path
		assert.Equal(t, Place{File: "a.yaml", Line: 6, Object: "Job a", Field: path}, r.Warnings[0].Place)
		assert.Contains(t, r.Warnings[0].Text, path+" is not simulated: in a real cluster, ")
	}
}
