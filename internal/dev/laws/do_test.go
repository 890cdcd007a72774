package laws

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/ordinary"
	"github.com/jobsim/jobsim/sim"
)

// The other side of the law is the manifest that a user would get by writing the line into each regular container's rule.
func TestAFactThatALineCannotStateSurvivesDo(t *testing.T) {
	run := func(j ordinary.Job, flags ...string) string {
		_, stdout, stderr := clitest.OnFile(t, j.String(), append([]string{"run", "--until", "1h", "-o", "json"}, flags...)...)
		var saved struct{ Results []sim.Result }
		require.NoError(t, json.Unmarshal([]byte(stdout), &saved), stderr)
		require.Len(t, saved.Results, 1)
		return figures(saved.Results[0])
	}
	for seed, j := range jobs(100) {
		line := ordinary.Draw(seed + 1).General
		line.Checkpoint = 0 // the Job may not allow one
		edited := j.Clone()
		overwrite := func(r *ordinary.Run) {
			line.Responses = r.Responses
			*r = line
		}
		overwrite(&edited.General)
		for _, c := range edited.Containers {
			if c.Kind == ordinary.Regular && c.Own != nil {
				overwrite(c.Own)
			}
		}
		require.Equal(t, run(edited), run(j, "--do", line.Line()), "seed %d: --do '%s'\n%s", seed, line.Line(), j)
	}
}
