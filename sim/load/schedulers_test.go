package load_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/load"
)

func TestLoaderAcceptsItsSchedulers(t *testing.T) {
	const manifest = `{apiVersion: batch/v1, kind: CronJob, metadata: {name: a}, spec: {schedule: "@daily", jobTemplate: {spec: {template:
  {spec: {schedulerName: mine, restartPolicy: Never, containers: [{name: a, image: a}]}}}}}}`
	for name, want := range map[string]int{"mine": 0, "yours": 1} {
		in, err := load.Loader{Stdin: strings.NewReader(manifest), Schedulers: []string{name}}.Files("-")
		require.NoError(t, err)
		assert.Len(t, in.Warnings, want, name)
	}
}
