package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/pflag"

	"github.com/jobsim/jobsim/internal/cli/whatifcmd"
)

// policies are the resources that can change what happens to a Job's pods.
var policies = []string{budgets, "resourcequotas", "limitranges", "priorityclasses.scheduling.k8s.io", "deployments.apps", "statefulsets.apps"}

// isWhatif reports whether the arguments ask for kubectl jobsim whatif.
func isWhatif(args []string) bool {
	// Flags may come before the command, as in "-n db whatif". Parse them, so that "db" is not taken for the command.
	flags, _ := newFlags(io.Discard)
	flags.BoolP("help", "h", false, "") // otherwise parsing stops at --help
	whatifcmd.NewLiveWhatif(flags)      // adds the flags of whatif
	_ = flags.Parse(args)               // the command reports any error
	return flags.Arg(0) == "whatif"
}

// whatif runs kubectl jobsim whatif, and returns its exit status.
func whatif(args []string, stdout, stderr io.Writer) int {
	flags, cluster := newFlags(stderr)
	command := whatifcmd.NewLiveWhatif(flags)
	resource, name, err := parse(flags, "whatif", args)
	if errors.Is(err, pflag.ErrHelp) {
		return 0
	}
	var objectsJSON []byte
	if err == nil {
		objectsJSON, err = cluster.listForWhatif()
	}
	if err != nil {
		fmt.Fprintln(stderr, "error:", err)
		return 2
	}
	var object string // empty for all Jobs and CronJobs
	switch resource {
	case jobs:
		object = "job/" + name
	case cronJobs:
		object = "cronjob/" + name
	}
	repeatedFlags := cluster.arguments(selectsClusterOrUser) // for the commands that the report suggests
	return command.Run(context.Background(), objectsJSON, object, repeatedFlags, stdout, stderr)
}

// selectsClusterOrUser reports whether the named flag of kubectl selects the cluster or the user.
func selectsClusterOrUser(flag string) bool {
	if flag == "context" || flag == "kubeconfig" {
		return true
	}
	return slices.Contains(identityFlags, flag)
}

// listForWhatif returns the JSON that kubectl get prints for Jobs, CronJobs and the resources that can affect
// their pods, such as quotas. It fails if it cannot list Jobs or CronJobs. If it cannot list another
// resource, it only prints a warning.
func (c *cluster) listForWhatif() ([]byte, error) {
	var objectsJSON []byte
	for _, resource := range slices.Concat([]string{jobs, cronJobs}, policies) {
		data, err := c.list(resource)
		switch {
		case err == nil:
			objectsJSON = append(objectsJSON, data...)
		case resource == jobs || resource == cronJobs:
			return nil, err
		default:
			fmt.Fprintf(c.stderr, "Warning: %v. The report goes on without them, and may miss a weakness.\n", err)
		}
	}
	return objectsJSON, nil
}
