package cli_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestCommentInJSON(t *testing.T) {
	const manifest = `{
  "apiVersion": "batch/v1",
  "kind": "Job",
  "metadata": {"name": "load"},
  "spec": {"template": {"spec": {"restartPolicy": "Never", "containers": [
    {"name": "main", "image": "app:1", "args": ["https://example.com/a", "\" /*"]}
  ]}}}
}
`
	edited := func(old, text string) string { return strings.Replace(manifest, old, text, 1) }
	for name, c := range map[string]struct {
		text, wantHint string
		wantStatus     int
	}{
		"no comment":          {text: manifest},
		"a trailing comma":    {text: edited(`"load"`, `"load",`)},
		"a YAML comment":      {text: "# nightly load\n" + manifest},
		"in the first line":   {text: "// nightly load\n" + manifest, wantStatus: 2, wantHint: "line 1 has a comment"},
		"after a field":       {text: edited(`"Job",`, `"Job", // nightly`), wantStatus: 2, wantHint: "line 3 has a comment"},
		"a block":             {text: edited("{\n", "{\n  /* nightly */\n"), wantStatus: 2, wantHint: "line 2 has a comment"},
		"slashes in a string": {text: edited(`"Job",`, `"Job"`), wantStatus: 2},
		"a script in YAML":    {text: "kind: Job\na: |\n  // script\nb: c: d\n", wantStatus: 2},
	} {
		t.Run(name, func(t *testing.T) {
			status, _, stderr := clitest.OnFile(t, c.text, "run")
			assert.Equal(t, c.wantStatus, status, stderr)
			assert.Contains(t, stderr, c.wantHint)
			assert.Equal(t, c.wantHint != "", strings.Contains(stderr, "has a comment"), stderr)
		})
	}
}
