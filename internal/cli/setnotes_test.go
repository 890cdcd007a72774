package cli

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestSetNotesAnUnsimulatedField(t *testing.T) {
	const note = "Note: --set: spec.template.spec.schedulerName is not simulated"
	for _, command := range [][]string{{"run", "--fail-on-warning", "--do", "succeed"}, {"sweep", "--do", "succeed", "--runs", "1"}, {"bounds"}} {
		status, _, stderr := onFile(t, jobWith("", "", ""), append(command, "--set", "template.spec.schedulerName=volcano")...)
		assert.Zero(t, status, stderr)
		assert.Equal(t, 1, strings.Count(stderr, note), stderr)
	}
	_, _, stderr := onFile(t, jobWith("", "schedulerName: volcano,", ""), "run", "--set", "backoffLimit=1")
	assert.Contains(t, stderr, "schedulerName is not simulated")
	assert.NotContains(t, stderr, "Note: --set", "the manifest's own warning is not repeated")
}
