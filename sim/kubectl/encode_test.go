package kubectl

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
)

// Writing a List item by item gives the same output as encoding it at once, even with long or multi-line values.
func TestWriteList(t *testing.T) {
	one, two := job.New("one", "perl"), job.New("two", "perl")
	one.Annotations = map[string]string{
		"long": strings.Repeat("words and more words ", 20), "quoted": strings.Repeat("a: \tb ", 30), "lines": "a\n\n  b\n",
	}
	for _, objects := range [][]jobsim.Object{{one}, {one, two}} {
		for output := range listForms {
			document, err := documentOf(objects, false)
			require.NoError(t, err)
			want, err := encode(document, output)
			require.NoError(t, err)
			var got strings.Builder
			require.NoError(t, writeList(&got, objects, output))
			assert.Equal(t, string(want), got.String())
		}
	}
}
