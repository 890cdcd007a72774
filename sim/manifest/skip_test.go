package manifest

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
)

// Custom resources and Kubernetes kinds that jobsim does not simulate are skipped with a single warning.
func TestRead_SkipsOtherKinds(t *testing.T) {
	r, err := Reader{}.Read(
		Source{Name: "a.yaml", Data: []byte("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\n---\n" + podB)},
		Source{Name: "b.yaml", Data: []byte("apiVersion: v1\nkind: List\nitems:\n- {apiVersion: v1, kind: ServiceAccount, metadata: {name: robot, namespace: x}}\n- {apiVersion: apps/v1, kind: Deployment}\n- {apiVersion: monitoring.coreos.com/v1, kind: ServiceMonitor, metadata: {name: m}}\n")},
	)
	require.NoError(t, err)
	require.Len(t, r.Objects, 1)
	require.Len(t, r.Warnings, 1)
	assert.Equal(t, "a.yaml:1: ConfigMap settings, ServiceAccount x/robot (b.yaml:4), Deployment (b.yaml:5), ServiceMonitor m (b.yaml:6): not simulated; skipped", r.Warnings[0].String())
}

func TestSupportedKindsHint(t *testing.T) {
	assert.Equal(t, "jobsim simulates Job (batch/v1, extensions/v1beta1), Pod (v1), CronJob (batch/v1, batch/v1beta1, batch/v2alpha1) "+
		"and ScheduledJob (batch/v2alpha1)", supportedKindsHint(readables))
}

// An unsupported value gets a "did you mean" hint if it differs from a supported value only in case.
func TestSuggestValue(t *testing.T) {
	for _, c := range []struct {
		e    jobsim.FieldError
		want string
	}{
		{jobsim.FieldError{Type: jobsim.ErrorTypeNotSupported, BadValue: `"never"`, Detail: `supported values: "OnFailure", "Never"`}, `supported values: "OnFailure", "Never"; did you mean Never?`},
		{jobsim.FieldError{Type: jobsim.ErrorTypeNotSupported, BadValue: `"no"`, Detail: `supported values: "OnFailure", "Never"`}, `supported values: "OnFailure", "Never"`},
		{jobsim.FieldError{Type: jobsim.ErrorTypeInvalid, BadValue: `"never"`, Detail: `supported values: "Never"`}, `supported values: "Never"`},
	} {
		suggestValue(&c.e)
		assert.Equal(t, c.want, c.e.Detail)
	}
}

func TestRead_LastOfDuplicateKeysWins(t *testing.T) {
	r, err := Read("in", []byte(`apiVersion: v1
kind: Pod
metadata: {name: a, labels: {app: old, app: new}}
spec:
  containers:
  - name: main
    image: [not, checked]
    image: busybox
---
{apiVersion: v1, kind: ConfigMap, data: {a: x, a: y}}
`))
	require.NoError(t, err)
	assert.Equal(t, "new", Of[*pod.Pod](r)[0].Labels["app"])
	assert.Equal(t, "busybox", Of[*pod.Pod](r)[0].Spec.Containers[0].Image)
	require.Len(t, r.Warnings, 3, "the third is about the skipped ConfigMap")
	assert.Equal(t, `in:3: Pod a: duplicate field "metadata.labels.app": the last value is used`, r.Warnings[0].String())
	assert.Equal(t, `in:8: Pod a: duplicate field "spec.containers[0].image": the last value is used`, r.Warnings[1].String())
}

func TestRead_NamesOnlyTheKindsOfManySkippedObjects(t *testing.T) {
	r, err := Read("in", []byte(strings.Repeat("{apiVersion: v1, kind: Service}\n---\n{apiVersion: v1, kind: Secret}\n---\n", 4)+podB))
	require.NoError(t, err)
	require.Len(t, r.Warnings, 1)
	assert.Equal(t, "8 objects of other kinds (Secret, Service): not simulated; skipped", r.Warnings[0].String())
}
