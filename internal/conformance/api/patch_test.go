package api

import (
	"encoding/json"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/strategicpatch"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/k8s/patch"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// TestMergedLists checks, for each list that jobsim knows, that jobsim's patch strategy and merge key
// match the struct tags of Kubernetes' types.
func TestMergedLists(t *testing.T) {
	tags := map[string]string{}
	seen := map[reflect.Type]bool{}
	for _, kind := range [][2]reflect.Type{
		{reflect.TypeFor[job.Job](), reflect.TypeFor[batchv1.Job]()},
		{reflect.TypeFor[cronjob.CronJob](), reflect.TypeFor[batchv1.CronJob]()},
		{reflect.TypeFor[pod.Pod](), reflect.TypeFor[corev1.Pod]()},
	} {
		collect(t, kind[0], kind[1], seen, tags)
	}
	merged := map[string]string{}
	for name, key := range tags {
		if key != replaced {
			merged[name] = key
		}
	}
	assert.Equal(t, merged, patch.MergedLists)
}

// replaced is the merge key recorded for a list that a patch replaces instead of merging.
const replaced = "-"

// collect records in tags the merge key of each list that both struct types have, by field name. It
// fails the test if two lists with the same name have different merge keys.
func collect(t *testing.T, ours, theirs reflect.Type, seen map[reflect.Type]bool, tags map[string]string) {
	ours, theirs = element(ours), element(theirs)
	if ours.Kind() != reflect.Struct || theirs.Kind() != reflect.Struct || seen[theirs] {
		return
	}
	seen[theirs] = true
	known := field.JSONFields(ours)
	for _, f := range reflect.VisibleFields(theirs) {
		name := nameOf(f)
		if name == "" || known[name] == nil {
			continue
		}
		strategy := f.Tag.Get("patchStrategy")
		if f.Type.Kind() == reflect.Slice {
			key := replaced
			if strategy != "" {
				assert.Equal(t, map[bool]string{false: "merge", true: "merge,retainKeys"}[patch.RetainsKeys(name)], strategy, "%s.%s", theirs, name)
				key = f.Tag.Get("patchMergeKey")
			}
			if other, ok := tags[name]; ok {
				assert.Equal(t, other, key, "%s.%s is merged otherwise than elsewhere", theirs, name)
			}
			tags[name] = key
		} else {
			assert.Empty(t, strategy, "%s.%s", theirs, name)
		}
		collect(t, known[name], f.Type, seen, tags)
	}
}

func nameOf(f reflect.StructField) string {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	return name
}

// element returns the innermost element type of a pointer, slice or map type.
func element(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice || t.Kind() == reflect.Map {
		t = t.Elem()
	}
	return t
}

// TestPatches runs the test cases of internal/k8s/patch through the API server's patch libraries.
func TestPatches(t *testing.T) {
	text, err := os.ReadFile("../../k8s/patch/testdata/cases.json")
	require.NoError(t, err)
	var cases []struct {
		Why, Type, Kind      string
		Current, Patch, Want json.RawMessage
		Error                *string
	}
	require.NoError(t, json.Unmarshal(text, &cases))
	for _, c := range cases {
		got, err := patched(c.Type, c.Kind, c.Current, c.Patch)
		if c.Error != nil {
			assert.ErrorContains(t, err, *c.Error, c.Why)
		} else if assert.NoError(t, err, c.Why) {
			assert.JSONEq(t, string(c.Want), string(got), c.Why)
		}
	}
}

func patched(kind, of string, current, change []byte) ([]byte, error) {
	switch kind {
	case "merge":
		var object map[string]any // the API server first checks that the patch is an object
		if err := json.Unmarshal(change, &object); err != nil {
			return nil, err
		}
		return jsonpatch.MergePatch(current, change)
	case "json":
		operations, err := jsonpatch.DecodePatch(change)
		if err != nil {
			return nil, err
		}
		return operations.Apply(current)
	}
	if of == "Pod" {
		return strategicpatch.StrategicMergePatch(current, change, corev1.Pod{})
	}
	return strategicpatch.StrategicMergePatch(current, change, batchv1.Job{})
}
