package oddscmd

import (
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/sweep"
)

// The command for an unfinished run has one time limit, whatever the other arguments contain.
func TestSweepReplaysUnfinishedRuns(t *testing.T) {
	for args, want := range map[string]string{
		"in.yaml":                "--until 8760h0m0s --seed 7 in.yaml",
		"wait--until.yaml":       "--until 8760h0m0s --seed 7 wait--until.yaml",
		"'a --until b.yaml'":     "--until 8760h0m0s --seed 7 'a --until b.yaml'",
		"--until 1h0m0s in.yaml": "--seed 7 --until 1h0m0s in.yaml",
	} {
		got := replay(&sweep.Result{Replay: args}, sweep.Point{}, sweep.Ran{End: sweep.EndUnfinished, Seed: 7})
		assert.Equal(t, "jobsim run "+want, got)
	}
}

// The manifest that runs a sweep on a cluster has one index for each shard, and the sweep
// command accepts its arguments.
func TestSweepManifest(t *testing.T) {
	in, err := load.Files("../../../examples/manifests/sweep.yaml")
	require.NoError(t, err)
	j := in.Objects[0].(*job.Job)
	for index := range *j.Spec.Completions {
		var args []string
		for _, arg := range j.Spec.Template.Spec.Containers[0].Args[1:] {
			args = append(args, strings.ReplaceAll(arg, "$(JOB_COMPLETION_INDEX)", fmt.Sprint(index)))
		}
		var o sweepOptions
		cmd := &cobra.Command{}
		o.Define(cmd)
		require.NoError(t, cmd.ParseFlags(args))
		assert.Equal(t, int64(index), o.sweep.Shard)
		assert.Equal(t, int64(*j.Spec.Completions), o.sweep.Shards)
		assert.Equal(t, fmt.Sprintf("/results/shard-%d.json", index), o.to)
	}
}
