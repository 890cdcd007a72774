package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"
)

// everyField returns the YAML documents of Jobs that together set every field.
func everyField(t *testing.T) []string {
	text, err := os.ReadFile("testdata/every-field.yaml")
	require.NoError(t, err)
	return strings.Split(string(text), "\n---")
}

// The server accepts and keeps each field of a Job that package manifest knows. That needs a k8s.io/api that is
// as new as the reference release.
func TestEveryFieldIsKept(t *testing.T) {
	const jobs = "/apis/batch/v1/namespaces/default/jobs"
	for verb, request := range map[string]func(name string) string{
		"create": func(string) string { return "POST " + jobs + "?fieldValidation=Strict" },
		"apply": func(name string) string {
			return "PATCH " + jobs + "/" + name + "?fieldValidation=Strict&fieldManager=test application/apply-patch+yaml"
		},
	} {
		t.Run(verb, func(t *testing.T) {
			p := serve(t)
			for _, document := range everyField(t) {
				var sent, stored map[string]any
				require.NoError(t, yaml.UnmarshalStrict([]byte(document), &sent))
				name := sent["metadata"].(map[string]any)["name"].(string)

				misspelt := strings.Replace(document, "restartPolicy:", "restartPolcy: Never\n      restartPolicy:", 1)
				code, answer := p.send(t.Context(), request(name), misspelt)
				assert.Equal(t, http.StatusBadRequest, code, answer)
				assert.Contains(t, answer, "spec.template.spec.restartPolcy")

				p.ok(request(name), document)
				p.advance("for=1s") // the Job controller writes the Job too
				require.NoError(t, json.Unmarshal([]byte(p.ok("GET "+jobs+"/"+name, "")), &stored))
				assertKept(t, name, sent, stored)
			}
		})
	}
}

// assertKept checks that stored has every value of sent. It may have further fields, such as defaults.
func assertKept(t *testing.T, path string, sent, stored any) {
	t.Helper()
	if !assert.IsType(t, sent, stored, path) {
		return
	}
	switch sent := sent.(type) {
	case map[string]any:
		for name, value := range sent {
			assertKept(t, path+"."+name, value, stored.(map[string]any)[name])
		}
	case []any:
		require.Len(t, stored, len(sent), path)
		for i, item := range sent {
			assertKept(t, fmt.Sprintf("%s[%d]", path, i), item, stored.([]any)[i])
		}
	default:
		assert.Equal(t, sent, stored, path)
	}
}

// A field is a field of an API type, such as {"v1.JobSpec", "suspend"}.
type field struct{ owner, name string }

// notInManifests lists the fields that a new Job cannot set.
var notInManifests = []field{
	{"v1.Job", "status"},
	{"v1.PodSpec", "ephemeralContainers"},
	{"v1.ObjectMeta", "selfLink"},
	{"v1.ObjectMeta", "uid"},
	{"v1.ObjectMeta", "resourceVersion"},
	{"v1.ObjectMeta", "generation"},
	{"v1.ObjectMeta", "creationTimestamp"},
	{"v1.ObjectMeta", "deletionTimestamp"},
	{"v1.ObjectMeta", "deletionGracePeriodSeconds"},
	{"v1.ObjectMeta", "managedFields"},
}

func TestEveryFieldIsTried(t *testing.T) {
	known := readKnownFields(t)
	tried := fieldTypes{}
	for _, document := range everyField(t) {
		var job any
		require.NoError(t, yaml.Unmarshal([]byte(document), &job))
		known.collect(tried, "v1.Job", job)
	}
	// If every field of a Job is set, and every field of those fields' types, then no field is missing.
	types := []string{"v1.Job"}
	for _, typ := range tried {
		types = append(types, typ)
	}
	require.Greater(t, len(types), 500)
	for f := range known {
		_, isTried := tried[f]
		if slices.Contains(types, f.owner) && !slices.Contains(notInManifests, f) {
			assert.True(t, isTried, "add %s.%s to testdata/every-field.yaml", f.owner, f.name)
		}
	}
}

// fieldTypes maps a field to the name of its type, or of its elements' type if it is a list.
type fieldTypes map[field]string

// readKnownFields reads the table of package manifest. It skips the test outside a checkout.
func readKnownFields(t *testing.T) fieldTypes {
	if _, err := os.Stat("../../../../go.mod"); err != nil {
		t.Skip("a downloaded copy of this module does not have the table of fields")
	}
	table, err := os.ReadFile("../../../manifest/known/kubernetes.txt")
	require.NoError(t, err)
	known := fieldTypes{}
	for line := range strings.Lines(string(table)) {
		words := strings.Fields(line)
		if words[0] == "#" || slices.Contains(words, "=") {
			continue
		}
		for _, word := range words[1:] {
			name, typ, _ := strings.Cut(word, ":")
			name = name[strings.LastIndex(name, ".")+1:] // without the names of embedded structs
			known[field{words[0], name}] = strings.TrimPrefix(typ, "[]")
		}
	}
	return known
}

// collect adds to found the known fields that are set in a value of the given type, at any depth.
func (known fieldTypes) collect(found fieldTypes, typ string, value any) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			known.collect(found, typ, item)
		}
	case map[string]any:
		for name, inner := range value {
			f := field{typ, name}
			if innerType, ok := known[f]; ok {
				found[f] = innerType
				known.collect(found, innerType, inner)
			}
		}
	}
}
