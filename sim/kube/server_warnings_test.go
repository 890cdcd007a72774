package kube_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestServerSendsKubernetesWarnings(t *testing.T) {
	const (
		jobs = "/apis/batch/v1/namespaces/default/jobs"
		job  = `{apiVersion: batch/v1, kind: Job, metadata: {name: a.b}, spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}}`
		name = "metadata.name: this is used in Pod names"
	)
	k := newCluster(t, nil)
	warnings := func(method, path, body string) []string {
		t.Helper()
		mediaType := "application/yaml"
		if method == http.MethodPatch {
			mediaType = "application/merge-patch+json"
		}
		answer, text := send(k, method, path, body, "Content-Type", mediaType)
		require.Less(t, answer.StatusCode, 300, text)
		return answer.Header.Values("Warning")
	}
	expect := func(want string, got []string) {
		t.Helper()
		if assert.Len(t, got, 1) {
			assert.Contains(t, got[0], want)
		}
	}

	expect(name, warnings(http.MethodPost, jobs+"?dryRun=All", job))
	expect(name, warnings(http.MethodPost, jobs, job))
	assert.Empty(t, warnings(http.MethodGet, jobs+"/a.b", ""))
	expect("child pods are preserved", warnings(http.MethodDelete, jobs+"/a.b", ""))

	fractional := strings.NewReplacer("a.b", "c", "image: app", "image: app, resources: {requests: {memory: 1.2Gi}}").Replace(job)
	expect("fractional byte value", warnings(http.MethodPost, jobs, fractional))
	expect("fractional byte value", warnings(http.MethodPatch, jobs+"/c?dryRun=All", `{"spec": {"parallelism": 2}}`))
	expect("fractional byte value", warnings(http.MethodPatch, jobs+"/c", `{"spec": {"parallelism": 2}}`))
	assert.Empty(t, warnings(http.MethodPost, jobs, strings.Replace(job, "a.b", "d", 1)))
	expect("child pods are preserved", warnings(http.MethodDelete, jobs, ""))

	// Deletions by the garbage collector add no warnings to the client's response.
	assert.Empty(t, warnings(http.MethodPost, "/api/v1/namespaces", "{apiVersion: v1, kind: Namespace, metadata: {name: team}}"))
	expect(name, warnings(http.MethodPost, strings.Replace(jobs, "default", "team", 1), job))
	assert.Empty(t, warnings(http.MethodDelete, "/api/v1/namespaces/team", ""))

	var unknown strings.Builder
	for i := range 200 {
		fmt.Fprintf(&unknown, "field%d: 1, ", i)
	}
	assert.Len(t, warnings(http.MethodPost, jobs, "{"+unknown.String()+strings.Replace(job[1:], "a.b", "e", 1)), 50)
}
