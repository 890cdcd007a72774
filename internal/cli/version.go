package cli

import (
	"fmt"
	"runtime/debug"

	"github.com/spf13/cobra"

	"github.com/jobsim/jobsim"
)

func versionCommand(e *environment) *cobra.Command {
	var output string
	cmd := &cobra.Command{
		Use:   "version [flags]",
		Short: "Prints the jobsim version and the simulated Kubernetes version",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			if output == "json" {
				return writeJSON(e.stdout, map[string]string{"jobsim": moduleVersion(), "kubernetes": jobsim.KubernetesVersion})
			}
			_, err := fmt.Fprint(e.stdout, versions())
			return err
		},
	}
	output = "text"
	cmd.Flags().VarP(choiceValue{&output, []string{"text", "json"}}, "output", "o", "output format")
	cmd.Flags().Bool("client", false, "ignored; accepted for compatibility with kubectl")
	return cmd
}

// versions returns the output of jobsim version and jobsim --version.
func versions() string {
	return fmt.Sprintf("jobsim %s\nKubernetes %s\n", moduleVersion(), jobsim.KubernetesVersion)
}

// moduleVersion returns the module version from the build information, or "(devel)".
func moduleVersion() string {
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" {
		return info.Main.Version
	}
	return "(devel)"
}
