package cli

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestLessonsWorkOutsideTheCheckout(t *testing.T) {
	second, err := os.ReadFile("../../examples/lessons/02-never.story")
	require.NoError(t, err)
	t.Chdir(t.TempDir())

	_, stdout, _ := invoke("lessons")
	assert.Regexp(t, `^1\. A Job .*\n(\d+\. .*\n){11}\n`, stdout)
	_, stdout, _ = invoke("lessons", "2")
	assert.Equal(t, string(second), stdout)

	var out, errOut strings.Builder
	status := Run(t.Context(), []string{"lessons", "2", "--play"}, strings.NewReader("get jobs -o name\n"), &out, &errOut)
	assert.Zero(t, status, errOut.String())
	assert.Equal(t, string(second)+"\njob.batch/report\n", out.String())

	for _, arg := range []string{"0", "13", "two", "--play"} {
		status, _, stderr := invoke("lessons", arg)
		assert.Equal(t, exitUsage, status, arg)
		assert.Contains(t, stderr, "must be between 1 and 12", arg)
	}
}
