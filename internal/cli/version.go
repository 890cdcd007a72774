package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/version"
)

func versionCommand(e *environment) *cobra.Command {
	var output string
	cmd := &cobra.Command{
		Use:   "version [flags]",
		Short: "Prints the versions of jobsim, Kubernetes and the time zone data",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			if output == "json" {
				return writeJSON(e.stdout, map[string]string{
					"jobsim":     version.Number(),
					"kubernetes": jobsim.KubernetesVersion,
					"timeZones":  version.TimeZones,
				})
			}
			_, err := fmt.Fprint(e.stdout, version.Text("jobsim"))
			return err
		},
	}
	output = "text"
	cmd.Flags().VarP(choiceValue{&output, []string{"text", "json"}}, "output", "o", "output format")
	cmd.Flags().Bool("client", false, "ignored; accepted for compatibility with kubectl")
	return cmd
}
