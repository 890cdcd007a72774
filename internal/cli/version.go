package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/cli/cmdoutput"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/internal/util/version"
)

func versionCommand(e *cmdutil.Environment) *cobra.Command {
	var output string
	cmd := &cobra.Command{
		Use:   "version [flags]",
		Short: "Prints the versions of jobsim, Kubernetes and the time zone data",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			if output == "json" {
				return cmdoutput.WriteJSON(e.Stdout, map[string]string{
					"jobsim":     version.Number(),
					"kubernetes": jobsim.KubernetesVersion,
					"timeZones":  version.TimeZones,
				})
			}
			_, err := fmt.Fprint(e.Stdout, version.Text("jobsim"))
			return err
		},
	}
	output = "text"
	cmd.Flags().VarP(cmdutil.ChoiceValue{To: &output, Allowed: []string{"text", "json"}}, "output", "o", "output format")
	cmd.Flags().Bool("client", false, "ignored; accepted for compatibility with kubectl")
	return cmd
}
