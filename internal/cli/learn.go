package cli

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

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

func learnCommand(e *environment) *cobra.Command {
	out := output{stdout: e.stdout}
	cmd := &cobra.Command{
		Use: "learn PODS... [flags]", Short: "Derives a Workload from real pods", Long: learnHelp,
		RunE: func(cmd *cobra.Command, files []string) error {
			if len(files) == 0 {
				return usageError(cmd, "no FILE given")
			}
			if err := out.check(); err != nil {
				return fmt.Errorf("--to: %w", err)
			}
			if err := out.spare(learnedFile, files); err != nil {
				return err
			}
			pods, err := readPods(files, e.stdin)
			if err != nil {
				return err
			}
			model := learn.From(pods)
			if _, err := model.Script(); err != nil {
				return &statusError{exitFailed, err}
			}
			for _, text := range model.Warnings() {
				e.warn(text)
			}
			return out.write(model.WriteWorkload)
		},
	}
	cmd.Flags().StringVar(&out.path, "to", "", "write to this file instead of standard output")
	return cmd
}

// readPods reads the pods of all files.
func readPods(files []string, stdin io.Reader) (pods []*pod.Pod, err error) {
	for _, name := range files {
		data, err := bounded.ReadFile(name, stdin, maxSaved)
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
