package whatifcmd_test

import (
	"bytes"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/whatifcmd"
)

func TestWhatifOfALiveCluster(t *testing.T) {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	command := whatifcmd.NewLiveWhatif(flags)
	require.NoError(t, flags.Parse([]string{"--only", "hang"}))
	var out bytes.Buffer
	status := command.Run(t.Context(), []byte(clitest.ReadText(t, "testdata/advice/export/input.json")),
		"cronjob/backup", []string{"--context=prod"}, &out, &out)
	assert.Zero(t, status)
	assert.Regexp(t, "up to 1h10m.*kubectl jobsim whatif cronjob/backup -n db --context=prod", unwrapped(out.String()))
}
