package main

import (
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/jobsim/jobsim/internal/bounded"
	"github.com/jobsim/jobsim/internal/legible"
	"github.com/jobsim/jobsim/sim/sweep"
)

const mergeHelp = `Puts together what jobsim sweep --shard I/N -o json has written: the sum is, byte for
byte, what one machine would have counted. The order does not matter. A SHARD is
a file, or - for standard input.

Exit status: 0; 2 for bad input or flags, and for shards that are not of one sweep.
A sum from which shards are missing is written, with a warning.`

// mergeCommand is jobsim merge.
func mergeCommand(e *environment) *cobra.Command {
	format, out := "table", output{stdout: e.stdout}
	cmd := &cobra.Command{
		Use: "merge SHARD... [flags]", Short: "Puts together what jobsim sweep has counted in parts", Long: mergeHelp,
		RunE: func(cmd *cobra.Command, files []string) error {
			if len(files) == 0 {
				return usageError(cmd, "no SHARD given")
			}
			if err := out.spare(resultFile, files); err != nil {
				return err
			}
			sum, err := mergeFiles(files, e.stdin)
			if err != nil {
				return err
			}
			if !sum.IsWhole() {
				e.warn(fmt.Sprintf("%d of %d shards are missing", sum.Shards-int64(len(sum.Have)), sum.Shards))
			}
			return out.write(func(w io.Writer) error { return writeResult(w, sum, format) })
		},
	}
	cmd.Flags().VarP(choiceValue{&format, sweepOutputs}, "output", "o", "how to write it; svg is a chart")
	cmd.Flags().StringVar(&out.path, "to", "", "the file to write, in place of standard output")
	return cmd
}

// mergeFiles reads and merges shards.
func mergeFiles(files []string, stdin io.Reader) (*sweep.Result, error) {
	var results []*sweep.Result
	var errs []error
	for _, name := range files {
		data, err := bounded.ReadFile(name, stdin, maxSaved)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		r, err := sweep.ReadResult(legible.Line(name), data)
		results, errs = append(results, r), append(errs, err)
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	return sweep.Merge(results...)
}
