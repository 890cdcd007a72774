package kubectl

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/internal/text/near"
)

// Cluster is the API that the simulated kubectl needs. *sim.Cluster implements it. Kinds are
// spelled as in manifests: "Job", "Pod", "Event". This package does not modify the objects that
// a Cluster returns.
//
// An error that has a method StatusReason() string is printed as an error from the API server,
// such as "Error from server (Forbidden)".
type Cluster interface {
	// Now returns the current time in the cluster.
	Now() time.Time
	// APIResources describes the kinds of object that the cluster serves. It may omit the kinds
	// that are built into this package, such as Job.
	APIResources() []jobsim.APIResource
	// Objects returns the objects of a kind in a namespace, or in all namespaces if namespace is
	// empty. It returns nothing for an unknown kind. The order matters only among objects with the
	// same namespace and name.
	Objects(kind, namespace string) []jobsim.Object
	// Logs returns the log of a container's latest run or, with the previous argument set, of the
	// run before, like kubectl logs --previous. If the requested run has no log, it returns the
	// error of [pod.Pod.LogRun]. Logs is called only for pods that are bound to a node.
	Logs(namespace, pod, container string, previous bool) ([]string, error)
	// Delete requests the deletion of an existing object. The options always include a propagation
	// policy.
	Delete(kind, namespace, name string, o jobsim.DeleteOptions) error
	// CreateAll creates all of the objects or none, and does not keep the arguments. It returns the
	// stored objects, which include any generated names.
	CreateAll(objects ...jobsim.Object) ([]jobsim.Object, error)
	// Update calls the edit function with a copy of an existing object and stores the result.
	Update(kind, namespace, name string, edit func(jobsim.Object)) error
}

// finder is an optional interface of a Cluster for looking up objects and events without listing
// them all. sim.Cluster implements it, and documents the methods.
type finder interface {
	Object(kind, namespace, name string) jobsim.Object
	EachMatching(kind, namespace string, selector jobsim.LabelSelector) iter.Seq[jobsim.Object]
	EventsOn(kind, namespace, name string) []jobsim.Event
	EventsWhere(namespace string, wanted func(*jobsim.Event) bool) iter.Seq[jobsim.Event]
}

// Command runs kubectl command lines against a cluster. It supports these commands, with the
// flags that matter for Jobs:
//
//	get TYPE[,TYPE…] [NAME…] | TYPE/NAME…
//	get TYPE -w | --field-selector=FIELD=VALUE
//	describe TYPE [NAME PREFIX] | TYPE/NAME…
//	events [--for TYPE/NAME] [--types=Normal,Warning] [-w]
//	logs POD | job/NAME [-c CONTAINER] [-p] [-f] [--tail=N] [--since=D] [--all-containers] [--all-pods]
//	apply|create|delete|get|describe|patch|replace|wait -f FILE
//	replace --force -f FILE
//	label|annotate TYPE NAME KEY=VALUE KEY-
//	apply|create|delete|patch|run … --dry-run=client|server [-o yaml]
//	create job NAME --from=cronjob/NAME | --image=IMAGE [-- COMMAND]
//	create cronjob NAME --image=IMAGE --schedule=SCHEDULE [-- COMMAND]
//	delete TYPE NAME… | TYPE/NAME… | TYPE -l SELECTOR | TYPE --all [--wait] [--timeout=D]
//	run NAME --image=IMAGE [--restart=Never] [-- ARGS | --command -- COMMAND]
//	patch TYPE/NAME -p PATCH
//	wait --for=condition=TYPE[=STATUS]|jsonpath=PATH[=VALUE]|create|delete … TYPE/NAME…
//	version [--client]
//
// TYPE is jobs, pods, cronjobs, events, all, or another kind of the cluster. Listing a
// Kubernetes kind that the cluster lacks finds no objects and is not an error.
//
// Commands that watch, follow or wait use [Command.Follow] to let time pass. Unlike in kubectl,
// delete waits only with an explicit --wait or --timeout.
type Command struct {
	// Cluster is the cluster to run against. It is required.
	Cluster Cluster
	// Out and ErrOut are standard output and standard error. ErrOut receives warnings and notes such
	// as "No resources found". Out is required. If ErrOut is nil, Out is used.
	Out, ErrOut io.Writer
	// Namespace is used if the command line has no -n. The default is "default".
	Namespace string
	// Legacy imitates kubectl 1.2. "kubectl get" prints that release's tables and accepts -a (see
	// [TableOptions]), and "kubectl run --restart=OnFailure" creates a Job.
	Legacy bool
	// Files reads the objects from the file or directory that -f names. The name "-" means standard
	// input. If Files is nil, -f is an error.
	Files func(name string, recursive bool) ([]jobsim.Object, error)
	// Applied lists the manifests of objects that were created without kubectl, but that "apply"
	// treats as if it had created them.
	Applied []jobsim.Object
	// Follow advances virtual time for commands that watch or wait. It must pass each changed
	// object to its callback, and return when the callback returns true or the time limit has
	// passed. With a negative limit, it continues until the simulation ends.
	//
	// If Follow is nil, time stands still: "wait" checks once, "delete" does not wait, and "get
	// -w", "events -w" and "logs -f" print only the current state.
	Follow func(limit time.Duration, over func(jobsim.Object) bool) error
}

// Run runs a command line against c and writes kubectl's output and warnings to w. If the
// command fails, Run returns an error with the message that kubectl would print.
func Run(c Cluster, w io.Writer, args ...string) error {
	return (&Command{Cluster: c, Out: w}).Run(args...)
}

// known returns the command's simulated flags, including --namespace.
func (v verb) known() []flag { return append([]flag{namespaceFlag}, v.flags...) }

// otherVerbs are the commands of kubectl that are not simulated.
var otherVerbs = strings.Fields(`alpha api-resources api-versions attach auth autoscale
	certificate cluster-info completion config cordon cp debug diff drain edit exec explain expose kuberc
	kustomize options plugin port-forward proxy rollout set taint top uncordon`)

// session holds the state of one kubectl invocation.
type session struct {
	*flags
	cluster     Cluster
	readFiles   func(string, bool) ([]jobsim.Object, error)
	applied     []jobsim.Object
	follow      func(time.Duration, func(jobsim.Object) bool) error
	out, errOut io.Writer
	now         time.Time
	namespace   string
	legacy      bool
	kinds       kinds
	// dry is the --dry-run mode. dryRunner handles the requests if that mode is "server".
	dry       dryRun
	dryRunner dryRunner
	// generates is true if the command only prints a new manifest, as create --dry-run=client does.
	// The API server adds no fields to such a manifest.
	generates bool
	// whole holds the modified objects that printChanged will print in the -o format.
	whole []jobsim.Object
}

// Run runs one command line, without the word kubectl.
func (c *Command) Run(args ...string) error {
	if c == nil || field.IsNil(c.Cluster) || field.IsNil(c.Out) {
		return errors.New("kubectl.Command: Cluster and Out are required")
	}
	args = verbFirst(args)
	if len(args) == 0 || slices.Contains([]string{"-h", "--help", "help"}, args[0]) {
		return say(c.Out, "%s", strings.TrimSuffix(Usage(""), "\n"))
	}
	verb, ok := verbs[args[0]]
	if slices.Contains(otherVerbs, args[0]) {
		return errorf("kubectl %s is not simulated; simulated are %s", args[0], simulatedVerbs())
	}
	if !ok {
		return errorf("unknown command %q for \"kubectl\"%s", args[0], didYouMean(args[0]))
	}
	name := args[0]
	if name == "create" {
		name, verb = narrowCreate(verb, args[1:])
	}
	known := verb.known()
	if c.Legacy && args[0] == "get" {
		known = append(known, showAllFlag)
	}
	parsed, err := parseFlags(known, verb.elsewhere+" "+unsimulatedGlobalFlags, args[1:])
	if errors.Is(err, pflag.ErrHelp) {
		return say(c.Out, "%s", usageOf(name, known))
	}
	if err != nil {
		return errorf("%w\nSee 'kubectl %s --help' for usage.", err, name)
	}
	return verb.run(c.session(parsed))
}

// verbFirst moves the command name in front of any flags that precede it, as in "kubectl -n team
// get pods". As in cobra, such a flag consumes the next argument unless its value is attached, as
// in --namespace=team or -nteam (upstream: stripFlags). If there is no command name, it returns
// args unchanged.
func verbFirst(args []string) []string {
	for i := 0; i < len(args); i++ {
		switch arg := args[i]; {
		case !strings.HasPrefix(arg, "-"):
			return slices.Concat(args[i:i+1], args[:i], args[i+1:])
		case arg != "-h" && len(arg) == 2, arg != "--help" && strings.HasPrefix(arg, "--") && !strings.Contains(arg, "="):
			i++
		}
	}
	return args
}

// Verb returns the subcommand of a kubectl command line, such as "get", or "" if there is none.
// Flags may precede the subcommand.
func Verb(args ...string) string {
	if args = verbFirst(args); len(args) == 0 || strings.HasPrefix(args[0], "-") {
		return ""
	}
	return args[0]
}

// Verbs returns the names of the simulated kubectl subcommands, such as "get", in alphabetical
// order.
func Verbs() []string { return slices.Sorted(maps.Keys(verbs)) }

// Usage returns a line that lists the supported flags of the named kubectl subcommand. If that
// subcommand is not simulated, the line lists the simulated subcommands instead.
func Usage(name string) string {
	if verb, ok := verbs[name]; ok {
		return usageOf(name, verb.known()) + "\n"
	}
	return "Usage: kubectl COMMAND; simulated are " + simulatedVerbs() + "\n"
}

func usageOf(name string, known []flag) string {
	return fmt.Sprintf("Usage: kubectl %s, with these flags simulated: %s", name, flagNames(known))
}

// IsCommand reports whether kubectl has a command of this name, simulated or not.
func IsCommand(name string) bool {
	_, simulated := verbs[name]
	return simulated || slices.Contains(otherVerbs, name)
}

// didYouMean returns kubectl's "Did you mean this?" suggestions for a mistyped command, or "" if
// there are none.
func didYouMean(word string) string {
	text := ""
	for _, name := range slices.Sorted(slices.Values(slices.Concat(Verbs(), otherVerbs))) {
		if near.Word(word, []string{name}) != "" || strings.HasPrefix(name, strings.ToLower(word)) {
			text += "\n\t" + name
		}
	}
	if text == "" {
		return ""
	}
	return "\n\nDid you mean this?" + text
}

// simulatedVerbs formats the names of the simulated kubectl commands as a list for a message.
func simulatedVerbs() string { return legible.List(Verbs()) }

func (c *Command) session(f *flags) *session {
	s := &session{
		flags: f, cluster: c.Cluster, readFiles: c.Files, follow: c.Follow, out: c.Out, errOut: c.ErrOut,
		now: c.Cluster.Now(), legacy: c.Legacy, applied: c.Applied,
		kinds: resources.with(c.Cluster.APIResources()),
	}
	if s.errOut == nil {
		s.errOut = s.out
	}
	s.namespace = f.text("namespace", cmp.Or(c.Namespace, "default"))
	return s
}

// say writes a line to w.
func say(w io.Writer, format string, args ...any) error {
	if _, err := fmt.Fprintf(w, format+"\n", args...); err != nil {
		return fmt.Errorf("writing the output: %w", err)
	}
	return nil
}
