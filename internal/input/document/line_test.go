package document

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// LineOf returns the line of the field at a path, or the line of its closest ancestor if the field is absent.
func TestLineOf(t *testing.T) {
	const text = `kind: Job
metadata:
  labels: {a: b}
  annotations:
    example.com/a[0]: x
    example.com/b: y
spec:
  containers:
  - name: main
    image: perl
  - name: other
    env: []
  limit:
    none: null
`
	for value, failure := range Read([]byte(text)) {
		require.Nil(t, failure)
		for path, want := range map[string]int{
			"":                                    1,
			"kind":                                1,
			"metadata.labels.a":                   3,
			"metadata.annotations[example.com/b]": 6,
			"spec":                                7,
			"spec.containers":                     8,
			"spec.containers[0].image":            10,
			"spec.containers[1]":                  11,
			"spec.containers[1].image":            11, // absent, so this is the container's line
			"spec.containers[2].image":            8,
			"spec.limit.none.more":                14,
			"spec.template.spec":                  7,
			"[":                                   1,
			"spec..x[":                            7,
		} {
			assert.Equal(t, want, value.Node.LineOf(path), path)
		}
	}
}
