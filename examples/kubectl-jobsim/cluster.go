package main

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/spf13/pflag"
)

// These are the resources that the plugin lists, as kubectl names them.
const (
	jobs     = "jobs.batch"
	cronJobs = "cronjobs.batch"
	pods     = "pods"
	events   = "events"
	budgets  = "poddisruptionbudgets.policy"
)

// kubectl's global flags (see kubectl options), apart from the namespace, context and kubeconfig.
var (
	// identityFlags select the cluster and the user. Suggested commands repeat them.
	identityFlags = []string{
		"as", "as-group", "as-uid", "as-user-extra", "certificate-authority", "client-certificate", "client-key",
		"cluster", "insecure-skip-tls-verify", "server", "tls-server-name", "user",
	}
	// otherFlags are never printed, because they hold a secret or do not change the answer.
	otherFlags = []string{
		"cache-dir", "disable-compression", "kuberc", "log-flush-frequency", "match-server-version", "password", "profile",
		"profile-output", "request-timeout", "token", "username", "v", "vmodule", "warnings-as-errors",
	}
	booleanFlags = []string{"disable-compression", "insecure-skip-tls-verify", "match-server-version", "warnings-as-errors"}
	shorthands   = map[string]string{"server": "s", "v": "v"}
)

// A cluster reads a live cluster through the user's kubectl.
type cluster struct {
	// flags holds the flags that are passed on to kubectl.
	flags  *pflag.FlagSet
	stderr io.Writer
	// needsBudgets is set if the workload may drain a pod, which a PodDisruptionBudget can refuse.
	needsBudgets bool
}

// newCluster defines kubectl's global flags and adds them to commandFlags. It returns a cluster that passes
// the values of these flags to kubectl.
func newCluster(commandFlags *pflag.FlagSet, stderr io.Writer) *cluster {
	flags := pflag.NewFlagSet("kubectl", pflag.ContinueOnError)
	flags.StringP("namespace", "n", "", "the namespace (default: the context's namespace)")
	flags.BoolP("all-namespaces", "A", false, "read all namespaces")
	flags.String("context", "", "the kubeconfig context to use")
	flags.String("kubeconfig", "", "the kubeconfig file to use")
	// The remaining flags are only passed on to kubectl. They may be repeated, and are hidden from the help.
	for _, name := range slices.Concat(identityFlags, otherFlags) {
		flags.StringArrayP(name, shorthands[name], nil, "")
		flag := flags.Lookup(name)
		flag.Hidden = true
		if slices.Contains(booleanFlags, name) {
			flag.NoOptDefVal = "true" // the flag needs no value
		}
	}
	commandFlags.AddFlagSet(flags)
	return &cluster{flags: flags, stderr: stderr}
}

// value returns the value of a flag that takes a single value, such as namespace.
func (c *cluster) value(name string) string { return c.flags.Lookup(name).Value.String() }

// arguments returns the flags that the user has set, as --name=value arguments for kubectl. It includes a
// flag only if include returns true for the flag's name.
func (c *cluster) arguments(include func(name string) bool) []string {
	var args []string
	c.flags.VisitAll(func(flag *pflag.Flag) {
		if !flag.Changed || !include(flag.Name) {
			return
		}
		values := []string{flag.Value.String()}
		if list, ok := flag.Value.(pflag.SliceValue); ok { // the flag may have been given several times
			values = list.GetSlice()
		}
		for _, value := range values {
			args = append(args, "--"+flag.Name+"="+value)
		}
	})
	return args
}

// identityArguments returns the arguments that another kubectl command needs to reach the cluster as the same user.
func (c *cluster) identityArguments() []string {
	return c.arguments(func(name string) bool { return slices.Contains(identityFlags, name) })
}

// listForDiagnose returns the JSON that kubectl get prints for CronJobs, Jobs, pods and events. It fails if
// it cannot list Jobs or requiredResource, which is the resource that the user asked about, if any. If it
// cannot list another resource, it only prints a warning.
func (c *cluster) listForDiagnose(requiredResource string) ([]byte, error) {
	var objectsJSON []byte
	resources := []string{cronJobs, jobs, pods, events} // owners first, so that each object that an owner names is listed
	if c.needsBudgets {
		resources = append(resources, budgets)
	}
	for _, resource := range resources {
		data, err := c.list(resource)
		switch {
		case err == nil:
			objectsJSON = append(objectsJSON, data...)
		case resource == jobs || resource == requiredResource:
			return nil, err
		default:
			fmt.Fprintf(c.stderr, "Warning: %v. The report goes on without them, and may miss a cause.\n", err)
		}
	}
	return objectsJSON, nil
}

// list runs kubectl get for one resource, and returns the JSON that it prints.
func (c *cluster) list(resource string) ([]byte, error) {
	allFlags := c.arguments(func(string) bool { return true })
	args := append([]string{"get", resource, "-o", "json"}, allFlags...)
	get := exec.Command("kubectl", args...)
	var messages bytes.Buffer
	get.Stdin = os.Stdin // for a login prompt
	get.Stderr = io.MultiWriter(c.stderr, &messages)
	data, err := get.Output()
	switch {
	case err == nil:
		return data, nil
	case strings.Contains(messages.String(), "(Forbidden)"):
		return nil, fmt.Errorf("kubectl cannot list %s, because you may not list them %s", resource, c.scope())
	}
	return nil, fmt.Errorf("kubectl cannot list %s (%w)", resource, err)
}

// scope returns a phrase for error messages that names the namespaces being listed, such as "in namespace db".
func (c *cluster) scope() string {
	if c.value("all-namespaces") == "true" {
		return "in all namespaces (try -n NAMESPACE)"
	}
	if namespace := c.value("namespace"); namespace != "" {
		return "in namespace " + namespace
	}
	return "in the context's namespace"
}

// parseObject parses the arguments that name an object: none, KIND/NAME, or KIND and NAME. As in
// kubectl, the kind may be in any letter case, in the plural, and followed by its API group. The
// resource is jobs or cronJobs, or empty if there are no arguments.
func parseObject(args []string) (resource, name string, err error) {
	if len(args) == 0 {
		return "", "", nil
	}
	object := strings.Join(args, "/") // turns KIND NAME into KIND/NAME
	kind, name, _ := strings.Cut(object, "/")
	resource = resourceOf(kind)
	isOneName := name != "" && !strings.Contains(name, "/")
	if resource == "" || !isOneName {
		return "", "", fmt.Errorf("%q is neither job/NAME nor cronjob/NAME\n%s", strings.Join(args, " "), usage)
	}
	return resource, name, nil
}

// resourceOf returns the resource name for any of kubectl's spellings of Job or CronJob, such as "cj" or
// "jobs.v1.batch". It returns "" for any other kind.
func resourceOf(kind string) string {
	kind = strings.ToLower(kind)
	kind = strings.TrimSuffix(kind, ".batch")
	kind = strings.TrimSuffix(kind, ".v1")
	switch kind {
	case "job", "jobs":
		return jobs
	case "cronjob", "cronjobs", "cj":
		return cronJobs
	}
	return ""
}
