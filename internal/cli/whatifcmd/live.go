package whatifcmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

// A liveCluster is the cluster that kubectl jobsim whatif has read.
type liveCluster struct {
	flags []string // with which a printed command reaches the same cluster
}

// LiveWhatif is jobsim whatif for the kubectl plugin, which supplies the input.
type LiveWhatif struct {
	options whatifOptions
	cmd     cobra.Command
}

// NewLiveWhatif adds to flags the flags of whatif that make sense for a live cluster.
func NewLiveWhatif(flags *pflag.FlagSet) *LiveWhatif {
	w := new(LiveWhatif)
	w.options.Define(&w.cmd)
	for _, name := range []string{
		"all", "budget", "case", "depth", "do", "fail-on", "job", "only", "output", "require", "seed", "set", "skip", "warnings", "workload",
	} {
		flags.AddFlag(w.cmd.Flags().Lookup(name))
	}
	return w
}

// Run examines the Jobs and CronJobs that were exported from a cluster, and returns the exit status. If
// job is not empty, it selects one of them, as --job does. ClusterFlags are the flags that select the
// cluster. The commands in the report repeat them.
func (w *LiveWhatif) Run(ctx context.Context, export []byte, job string, clusterFlags []string, stdout, stderr io.Writer) int {
	w.options.live = &liveCluster{flags: clusterFlags}
	if job != "" {
		w.options.job = job
	}
	w.cmd.Use = "kubectl jobsim whatif"
	w.cmd.Annotations = map[string]string{cobra.CommandDisplayNameAnnotation: w.cmd.Use}
	e := &cmdutil.Environment{
		Stdin:    bytes.NewReader(export),
		Stdout:   &cmdutil.StickyWriter{To: stdout},
		Stderr:   cmdutil.TextWriter{To: stderr},
		Terminal: stderr,
		Status:   cmdutil.NewStatusLine(stderr),
	}
	err := w.runOnStdin(ctx, e)
	if err == nil {
		return cmdutil.ExitComplete
	}
	if err.Error() != "" { // an error without a message only carries the status
		fmt.Fprintln(e.Stderr, cmdutil.FormatError(err))
	}
	if s, ok := errors.AsType[*cmdutil.StatusError](err); ok {
		return s.Status
	}
	return cmdutil.ExitUsage
}

// runOnStdin checks the flags, and runs jobsim whatif on the live cluster's objects, which are in e.stdin.
func (w *LiveWhatif) runOnStdin(ctx context.Context, e *cmdutil.Environment) error {
	if err := w.options.Take(&w.cmd, []string{"-"}); err != nil {
		return err
	}
	if w.options.output == "diff" || w.options.writesFindings() {
		return fmt.Errorf("-o %s needs the manifests: run jobsim whatif on their files", w.options.output)
	}
	return w.options.Run(ctx, e)
}
