package cli_test

import (
	"testing"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestTheOutputListsAJobThatAStepHasDeleted(t *testing.T) {
	clitest.InDirectory(t, clitest.JobWith("", "", "")+"\n---\n"+clitest.ClusterDocument("steps: [{at: 2m, delete: job/pi}]"))
	const run = "run in.yaml --until 1h -o json --do "
	checkAnswers(t, []wantedAnswer{
		{line: run + "'succeed after 5m'", want: `"status": "Deleted"`},
		{line: run + "'succeed after 1m'", want: `"status": "Complete"`},
		{line: run + "'succeed after 1m'", want: `"removed": \[.*"kind": "Job".*"kind": "Pod"`},
	})
}
