package simenv

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"
)

func TestDifferences(t *testing.T) {
	backups := schema.GroupVersionResource{Group: "example.com", Version: "v1", Resource: "backups"}
	jobs := batchv1.SchemeGroupVersion.WithResource("jobs")
	// state returns an object, which does not exist if content is empty.
	state := func(gvr schema.GroupVersionResource, name string, creations int, content string) *objectState {
		o := &objectState{ref: ref{gvr, "default", name}, creations: creations}
		if content != "" {
			var fields map[string]any
			require.NoError(t, yaml.Unmarshal([]byte(content), &fields))
			o.setFields(fields)
		}
		return o
	}
	backup := func(content string) endState { return endState{state(backups, "db", 0, content)} }
	job := func(name string, creations int, content string) endState {
		return endState{state(jobs, name, creations, content)}
	}
	deleted := func(s endState) endState {
		s[0].deleted = true
		return s
	}
	for name, test := range map[string]struct {
		undisturbed, got endState
		want             []string
	}{
		"status first": {backup("{spec: {a: 1}, status: {phase: Done}}"), backup("{spec: {b: true}, status: {phase: Running}}"), []string{
			`backups/db: status.phase is "Running" instead of "Done".`, "backups/db: spec.a is unset instead of 1.", "backups/db: spec.b is true instead of unset.",
		}},
		"order of conditions": {backup("status: {c: [{type: A, status: x}, {type: B}]}"), backup("status: {c: [{type: B}, {type: A, status: z}]}"), []string{
			`backups/db: status.c[A].status is "z" instead of "x".`,
		}},
		"times and messages": {backup("status: {duration: 1m, message: a, s: 'at 2026-01-01T00:00:00Z'}"), backup("status: {duration: 2m, message: b, s: 'at 2026-01-01T00:00:07Z'}"), nil},
		"a missing time":     {backup("status: {endTime: 5}"), backup("status: {}"), []string{"backups/db: status.endTime is unset instead of set."}},
		"a lost resource":    {backup("{}"), backup(""), []string{"backups/db does not exist."}},
		"a stuck resource":   {backup(""), backup("{}"), []string{"backups/db still exists."}},
		"a Job's status":     {job("a", 1, "status: {failed: 0}"), job("a", 1, "status: {failed: 1}"), nil},
		"a Job's TTL":        {job("a", 1, "{}"), job("a", 1, ""), nil},
		"a deleted Job":      {job("a", 1, "{}"), deleted(job("a", 1, "")), []string{"jobs/a does not exist."}},
		"a leaked Job":       {deleted(job("a", 1, "")), job("a", 1, "{}"), []string{"jobs/a still exists."}},
		"a repeated Job":     {job("a", 1, "{}"), job("a", 2, "{}"), []string{"jobs/a is created 2 times instead of 1 time."}},
		"another Job":        {job("a-1", 1, "{}"), job("a-2", 1, "{}"), []string{"jobs/a-1 is not created.", "jobs/a-2 is created only in this case."}},
		"a time in the name": {job("a-20260101-1200", 1, "x: a-20260101-1200"), job("a-20260101-1201", 1, "x: a-20260101-1201"), nil},

		"Unix time in the name":        {job("a-1767366245", 1, "{}"), job("a-1767366305", 1, "{}"), nil},
		"a t before the hour":          {job("a-2026-01-01t12", 1, "{}"), job("a-2026-01-01t13", 1, "{}"), nil},
		"bookkeeping":                  {backup("{}"), backup("metadata: {name: a, namespace: b, generation: 2, resourceVersion: '3', managedFields: [x]}"), nil},
		"an observed generation":       {backup("status: {observedGeneration: 1}"), backup("status: {observedGeneration: 2}"), nil},
		"each name for a time":         {backup("{endTime: 1, aTimestamp: 1, doneAt: 1, runDuration: 1}"), backup("{endTime: 2, aTimestamp: 2, doneAt: 2, runDuration: 2}"), nil},
		"a time west of UTC":           {backup("s: '2026-01-01T00:00:00Z'"), backup("s: '2026-01-01T00:00:00-05:00'"), nil},
		"order of named items":         {backup("c: [{name: a}, {name: b}]"), backup("c: [{name: b}, {name: a}]"), nil},
		"fields that the cluster sets": {job("a", 1, "{}"), job("a", 1, "spec: {nodeName: a, ttlSecondsAfterFinished: 0}"), nil},
		"a name outside the metadata":  {backup("spec: {name: a}"), backup("spec: {name: b}"), []string{`backups/db: spec.name is "b" instead of "a".`}},
		"a time inside a field's name": {backup("maxAttempts: 1"), backup("maxAttempts: 2"), []string{"backups/db: maxAttempts is 2 instead of 1."}},
	} {
		b := baseline{journal: new(journal), end: test.undisturbed, stableNames: map[ref]bool{test.undisturbed[0].withoutNamespace(): true}}
		assert.Equal(t, test.want, b.differences(test.got), name)
	}
}
