package simenv

import (
	"io"
	"net/http"
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"
)

func TestWhichFieldsAreCompared(t *testing.T) {
	type fields = map[string]string
	secret := coreRef("secrets", "a")
	customPod := coreRef("pods", "a")
	customPod.Group = "example.com"
	const scheduled = "{status: {a: 1}, spec: {nodeName: k, ttlSecondsAfterFinished: 0, b: 2}}"
	all := fields{"status.a": "1", "spec.nodeName": `"k"`, "spec.ttlSecondsAfterFinished": "0", "spec.b": "2"}
	for name, test := range map[string]struct {
		object  ref
		content string
		want    fields
	}{
		"a Job":                 {jobRef("a"), scheduled, fields{"spec.b": "2"}},
		"a pod":                 {coreRef("pods", "a"), scheduled, fields{"spec.b": "2"}},
		"another core kind":     {secret, scheduled, all},
		"pods of another group": {customPod, scheduled, all},
		"bookkeeping": {
			secret,
			"{metadata: {name: a, namespace: b, generation: 1, managedFields: [c], resourceVersion: d}, status: {observedGeneration: 1, message: e}}",
			fields{},
		},
		"null":                  {secret, "a: null", fields{}},
		"times":                 {secret, "{endTime: 1, aTimestamp: 2, doneAt: 3, duration: 4}", fields{"endTime": "set", "aTimestamp": "set", "doneAt": "set", "duration": "set"}},
		"masks":                 {secret, "a: " + uid1 + " at 2026-01-01T00:00:00Z", fields{"a": `"<uid> at <time>"`}},
		"items by name":         {secret, "l: [{name: a, type: b}]", fields{"l[a].name": `"a"`, "l[a].type": `"b"`}},
		"items by type":         {secret, "l: [{name: a, type: b}, {name: a, type: c}]", fields{"l[b].name": `"a"`, "l[b].type": `"b"`, "l[c].name": `"a"`, "l[c].type": `"c"`}},
		"unique strings":        {secret, "l: [a, " + uid1 + "]", fields{"l[a]": `"a"`, "l[<uid>]": `"<uid>"`}},
		"equal strings":         {secret, "l: [a, a]", fields{"l[0]": `"a"`, "l[1]": `"a"`}},
		"an item without a key": {secret, "l: [a, 7]", fields{"l[0]": `"a"`, "l[1]": "7"}},
	} {
		t.Run(name, func(t *testing.T) {
			var content map[string]any
			require.NoError(t, yaml.Unmarshal([]byte(test.content), &content))
			o := objectState{ref: test.object}
			o.setFields(content)
			assert.Equal(t, test.want, o.fields)
		})
	}
}

// respond returns a response with a JSON body.
func respond(code int, body string) *http.Response {
	return &http.Response{StatusCode: code, Header: http.Header{"Content-Type": {"application/json"}}, Body: io.NopCloser(strings.NewReader(body))}
}

func TestReadEndState(t *testing.T) {
	// The start of an object's name says how the server answers.
	server := roundTripper(func(r *http.Request) (*http.Response, error) {
		switch name := path.Base(r.URL.Path); {
		case strings.HasPrefix(name, "absent"):
			return respond(http.StatusNotFound, ""), nil
		case strings.HasPrefix(name, "broken"):
			return nil, errBroken
		}
		return respond(http.StatusOK, `{"apiVersion":"batch/v1","kind":"Job"}`), nil
	})
	c := dynamic.NewForConfigOrDie(&rest.Config{Transport: server, QPS: -1})
	createdJobs := func(names ...string) endState {
		var state endState
		for _, name := range names {
			state = append(state, &objectState{ref: jobRef(name), creations: 1})
		}
		return state
	}

	got, err := readEndState(c, createdJobs("both", "absent-now"), createdJobs("both", "absent-before", "before"))
	require.NoError(t, err)
	fields := map[string]string{"apiVersion": `"batch/v1"`, "kind": `"Job"`}
	assert.Equal(t, endState{
		{ref: jobRef("both"), creations: 1, fields: fields},
		{ref: jobRef("absent-now"), creations: 1},
		{ref: jobRef("before"), fields: fields},
	}, got)

	_, err = readEndState(c, createdJobs("broken"), nil)
	assert.ErrorIs(t, err, errBroken)
	_, err = readEndState(c, nil, createdJobs("broken"))
	assert.ErrorIs(t, err, errBroken)
}
