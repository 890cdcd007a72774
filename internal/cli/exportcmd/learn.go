package exportcmd

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/jobsim/jobsim/internal/cli/cmdoutput"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/internal/input/bounded"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/learn"
)

const learnHelp = `Derives a Workload from the statuses of real pods. The Workload describes how long their
containers ran and how often they failed, by exit code and by attempt. Unusually slow runs
get a separate entry. Comments in the output give sample sizes and confidence intervals, and
point out data that was omitted or is too sparse.

PODS are files with the output of kubectl get pods -o json or -o yaml, or - for standard
input. You can combine snapshots taken at different times. Jobs of one CronJob, and Jobs with
generated or numbered names, share a rule.

Exit status: 0 on success, 1 if no container has finished a run, 2 for bad input or flags.`

// LearnCommand returns the command jobsim learn.
func LearnCommand(e *cmdutil.Environment) *cobra.Command {
	out := cmdoutput.Output{Stdout: e.Stdout}
	cmd := &cobra.Command{
		Use: "learn PODS... [flags]", Short: "Derives a Workload from real pods", Long: learnHelp,
		RunE: func(cmd *cobra.Command, files []string) error {
			if len(files) == 0 {
				return cmdutil.UsageError(cmd, "no FILE given")
			}
			if err := out.Check(); err != nil {
				return fmt.Errorf("--to: %w", err)
			}
			if err := out.Spare(cmdoutput.LearnedFile, files); err != nil {
				return err
			}
			pods, err := readPods(files, e.Stdin)
			if err != nil {
				return err
			}
			model := learn.From(pods)
			if _, err := model.Script(); err != nil {
				return &cmdutil.StatusError{Status: cmdutil.ExitFailed, Err: err}
			}
			for _, text := range model.Warnings() {
				e.Warn(text)
			}
			return out.Write(model.WriteWorkload)
		},
	}
	cmd.Flags().StringVar(&out.Path, "to", "", "write to this file instead of standard output")
	return cmd
}

// readPods reads the pods of all files.
func readPods(files []string, stdin io.Reader) (pods []*pod.Pod, err error) {
	for _, name := range files {
		data, err := bounded.ReadFile(name, stdin, cmdutil.MaxSaved)
		if err != nil {
			return nil, err
		}
		if name == "-" {
			name = "standard input"
		}
		more, err := learn.Read(name, data)
		if err != nil {
			return nil, err
		}
		pods = append(pods, more...)
	}
	return pods, nil
}
