package patch_test

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/internal/k8s/patch"
)

// TestPatches runs the cases in testdata/cases.json. TestPatches in internal/conformance/api checks the same cases
// against Kubernetes' own code.
func TestPatches(t *testing.T) {
	text, err := os.ReadFile("testdata/cases.json")
	require.NoError(t, err)
	var cases []struct {
		Why, Type     string
		Current, Want map[string]any
		Patch         json.RawMessage
		Error         *string
	}
	require.NoError(t, patch.Decode(text, &cases))
	for _, c := range cases {
		before, err := json.Marshal(c.Current)
		require.NoError(t, err)
		got, err := patch.Types[c.Type](c.Current, c.Patch)
		if c.Error != nil {
			assert.ErrorContains(t, err, *c.Error, c.Why)
			assert.Nil(t, got, c.Why)
		} else if assert.NoError(t, err, c.Why) {
			assert.Equal(t, c.Want, got, c.Why)
		}
		after, err := json.Marshal(c.Current)
		require.NoError(t, err)
		assert.Equal(t, string(before), string(after), "the object itself is changed: %s", c.Why)
	}
}

// Difference computes the patch that kubectl apply sends, from the last applied manifest and the new manifest. Each
// case applies that patch to the current object.
func TestDifference(t *testing.T) {
	for _, c := range []struct{ last, manifest, current, want, why string }{
		{`{}`, `{"a":1}`, `{"b":2}`, `{"a":1,"b":2}`, "others' fields stay"},
		{`{"a":1}`, `{}`, `{"a":1,"b":2}`, `{"b":2}`, "what is no longer in the manifest goes"},
		{`{"s":{"a":1,"b":2}}`, `{"s":{"b":3}}`, `{"s":{"a":1,"b":2,"c":4}}`, `{"s":{"b":3,"c":4}}`, "so within an object"},
		{`{}`, `{"args":["x"]}`, `{"args":["a","b"]}`, `{"args":["x"]}`, "most lists are replaced"},
		{`{}`, `{"env":[{"name":"B","value":"2"}]}`, `{"env":[{"name":"A","value":"1"},{"name":"B","value":"1"}]}`,
			`{"env":[{"name":"A","value":"1"},{"name":"B","value":"2"}]}`, "others are merged by their key, and what others have added stays where it is"},
		{`{"env":[{"name":"A"},{"name":"B","value":"1"}]}`, `{"env":[{"name":"B"}]}`, `{"env":[{"name":"A"},{"name":"B","value":"1"},{"name":"C"}]}`,
			`{"env":[{"name":"B"},{"name":"C"}]}`, "an item that is no longer in the manifest goes, and a field of one"},
		{`{"finalizers":["a","b"]}`, `{"finalizers":["b","d"]}`, `{"finalizers":["a","b","c"]}`, `{"finalizers":["b","d","c"]}`, "so do finalizers"},
		{`{"env":[{"name":"A"}]}`, `{"env":[{"name":"B"}]}`, `{}`, `{"env":[{"name":"B"}]}`, "the list itself has gone meanwhile"},
	} {
		read := func(text string) (fields map[string]any) {
			require.NoError(t, patch.Decode([]byte(text), &fields))
			return fields
		}
		got, err := patch.Strategic(read(c.current), patch.Difference(read(c.last), read(c.manifest)))
		require.NoError(t, err)
		assert.Equal(t, read(c.want), got, c.why)
	}
}

// Like the API server, jobsim rejects a JSON patch that copies more than 3 MiB or has more than 10,000 operations.
func TestPatchesAreBounded(t *testing.T) {
	slow.Test(t)
	doubling := strings.Repeat(`,{"op": "copy", "from": "/a", "path": "/a/-"}`, 40)
	_, err := patch.Types["json"](map[string]any{"a": []any{strings.Repeat("x", 1000)}}, []byte("["+doubling[1:]+"]"))
	assert.ErrorContains(t, err, "exceeding the limit 3145728")
	many := strings.Repeat(`,{"op": "remove", "path": "/a"}`, 10_001)
	_, err = patch.Types["json"](map[string]any{}, []byte("["+many[1:]+"]"))
	assert.EqualError(t, err, "The allowed maximum operations in a JSON patch is 10000, got 10001")
}

// FuzzOperations checks that every JSON patch yields an object or an error, even if the JSON patch library panics on
// it.
func FuzzOperations(f *testing.F) {
	f.Add(`[{"op": "add", "path": "/a", "value": null}, {"op": "test", "path": "/a/b"}]`)
	f.Add(`[{"op": "copy", "from": "/metadata", "path": "/metadata/x"}, null, {}]`)
	f.Add(`[{"op": "move", "from": "/list", "path": "/list/-1"}, {"op": "replace", "path": ""}]`)
	f.Fuzz(func(t *testing.T, text string) {
		object := map[string]any{"metadata": map[string]any{"name": "a"}, "list": []any{json.Number("1"), nil}}
		changed, err := patch.Types["json"](object, []byte(text))
		assert.True(t, changed != nil || err != nil)
	})
}
