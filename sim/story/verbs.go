package story

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim/internal/legible"
	"github.com/jobsim/jobsim/sim/kubectl"
)

// verb is one command of the language.
type verb struct {
	name string
	// args are its arguments as help shows them; what says what it does.
	args, what string
	// takesText reports whether a text stands below the command; nil: never.
	takesText func(args []string) bool
	// before is set where the command needs no cluster, so that settings may follow.
	before bool
	// notLater is why the command at does not take it; empty: it does.
	notLater string
	// looksBack: it can be about a Job that its time to live has removed.
	looksBack bool
	// foreseen: Story.Check carries it out.
	foreseen bool
	do       func(*Session, *call) (string, error)
}

func (v *verb) usage() string { return strings.TrimSpace(v.name + " " + v.args) }

func (v *verb) help() string { return fmt.Sprintf("%s\n    %s\n", v.usage(), v.what) }

// typed is the command as it was typed, with what stood behind the verb.
func (v *verb) typed(line string) string {
	if v == kubectlVerb {
		return line
	}
	return strings.TrimSpace(v.name + " " + line)
}

func always([]string) bool { return true }

func withoutArgs(args []string) bool { return len(args) == 0 }

func applyTakesText(args []string) bool { return withoutArgs(args) || kubectlTakesText(args) }

// ofInner is for the command that stands behind a time.
func ofInner(args []string) bool {
	if len(args) < 2 {
		return false
	}
	takes, err := TakesText(strings.Join(args[1:], " "))
	return err == nil && takes
}

// verbs are all commands, in the order of help.
var verbs []*verb

// kubectlVerb is the one of them that carries out the commands of kubectl.
var kubectlVerb = &verb{name: "kubectl", args: "ARGS… [| grep [-v] [-e] TEXT…]",
	what: "asks kubectl; the word may be left out before a command of kubectl that is none of these", takesText: kubectlTakesText, foreseen: true, do: (*Session).kubectl}

func init() { // a literal would refer to itself: at carries out other commands
	verbs = []*verb{
		{name: "cluster", args: "[seed=N] [at=TIME] [nodes=NAME:PODS,…] [schedule=D] [pull=D] [start=D] [crashloop=D,D] [names=numbered] [release=1.2]",
			what: "begins anew, with an empty cluster that is like this", before: true, notLater: "begins anew", foreseen: true, do: (*Session).newCluster},
		{name: "seed", args: "N", what: "begins anew with other dice; what do has said stays", before: true, notLater: "begins anew", do: (*Session).newSeed},
		{name: "do", args: "[TYPE/NAME] [succeed|fail|exit|hang|… after D xN saying TEXT, …]", what: "says what containers do that start from now on: fail x3, succeed after 2s; without it a Workload stands below",
			takesText: withoutArgs, before: true, do: (*Session).setWork},

		{name: "job", args: "NAME [never|onfailure] [limit=N] [deadline=D] [completions=N] [parallelism=N] [indexed] [indexlimit=N] [ttl=D] [suspended]",
			what: "creates a Job of a few words", do: (*Session).createJob},
		{name: "cronjob", args: "NAME SCHEDULE [forbid|replace] [timezone=ZONE] [startdeadline=D] [WORD…]",
			what: "creates a CronJob, with the words of job for its Jobs: cronjob backup '0 2 * * *' limit=2", do: (*Session).createCronJob},
		{name: "apply", args: "[-f FILE]", what: "kubectl apply; without a file, or with -f -, the manifest stands below", takesText: applyTakesText, foreseen: true, do: (*Session).apply},
		{name: "edit", args: "TYPE/NAME", what: "merges the YAML below into the object", takesText: always, do: (*Session).edit},

		{name: "run", args: "[DURATION] [events]", what: "lets time pass: so long, or until every Job is finished and every pod has ended", notLater: "lets time pass", do: (*Session).letRun},
		{name: "until", args: "done|idle [events]", what: "lets time pass until every Job is finished, or until nothing is left to happen", notLater: "lets time pass", do: (*Session).until},
		{name: "watch", args: "pods|jobs [DURATION|until=done|until=idle]", what: "lets time pass as run does, and prints each change", notLater: "lets time pass", do: (*Session).watch},
		{name: "within", args: "DURATION COMMAND", what: "carries out a command that lets time pass, for so long at most: within 1m get pods -w",
			takesText: ofInner, notLater: "lets time pass", do: (*Session).within},
		{name: "at", args: "TIME COMMAND", what: "carries out a command when so much time has passed since the start: at 40s delete pod pi-00001",
			takesText: ofInner, do: (*Session).plan},

		{name: "why", args: "[TYPE/NAME] [from=TIME]", what: "prints which rules decided, with their arithmetic", looksBack: true, do: (*Session).why},
		{name: "expect", args: "[TYPE/NAME] [status=WORD] [reason=WORD] [duration<D] [pods<=N] [restarts<=N] [succeeded=N] [failed=N]",
			what: "fails unless that is so; without an object, of every Job", looksBack: true, do: (*Session).expect},
		{name: "pods", args: "[job/NAME] [wide]", what: "prints when each pod was created, and its status", do: (*Session).pods},
		{name: "show", args: "TYPE/NAME FIELD…", what: "prints these fields, such as status.failed", do: (*Session).show},
		{name: "status", args: "TYPE/NAME", what: "prints the status as YAML", do: (*Session).status},
		{name: "waiting", args: "[pod/NAME]", what: "prints for what containers wait", do: (*Session).waiting},
		{name: "containers", args: "pod/NAME", what: "prints the state of each container", do: (*Session).containers},
		{name: "slots", args: "cronjob/NAME for=D [odd]", what: "lets time pass, and prints what becomes of each slot, or of those that are not run in time", notLater: "lets time pass", do: (*Session).slots},
		{name: "unused", what: "prints what no container has done of all that do has said", do: (*Session).unused},

		{name: "evict", args: "TYPE/NAME", what: "lets the kubelet evict a pod, or all pods of a Job that run", do: (*Session).evict},
		{name: "condition", args: "pod/NAME TYPE[=STATUS]", what: "sets a condition of a pod, as another controller would", do: (*Session).setCondition},
		{name: "delete-through-api", args: "TYPE/NAME [policy=WORD]", what: "deletes as a client library does, which leaves the pods of a Job if nothing is said", do: (*Session).deleteThroughAPI},
		{name: "quota", args: "NAME pods=N", what: "limits how many pods there may be", do: (*Session).setQuota},
		{name: "node", args: "add|lose|recover|cordon|uncordon|drain|reboot|restart-kubelet|remove|out-of-service NAME [pods=N]", what: "adds a node, cuts it off, closes it to new pods, or ends the pods on it", do: (*Session).changeNode},
		{name: "controller", args: "restart job|cronjob, or stop|start cronjob", what: "restarts a controller, or stops and starts it", do: (*Session).changeController},
		kubectlVerb,
	}
}

// lookUp finds the verb of a line, and what stands behind it. A verb of kubectl is the
// command kubectl with the whole line behind it.
func lookUp(line string) (*verb, string, error) {
	line = strings.TrimSpace(line)
	name, rest, _ := strings.Cut(line, " ")
	for _, v := range verbs {
		if v.name == name {
			return v, strings.TrimSpace(rest), nil
		}
	}
	if kubectl.IsCommand(name) {
		return kubectlVerb, line, nil
	}
	return nil, "", fmt.Errorf("unknown command %s%s", legible.Line(strconv.Quote(name)), didYouMean(name))
}

// parseCall reads a command.
func parseCall(command string) (*call, error) {
	line, text, _ := strings.Cut(command, "\n")
	v, rest, err := lookUp(line)
	if err != nil {
		return nil, err
	}
	args, err := words(rest)
	if depth(line) > maxDepth {
		err = fmt.Errorf("too many times at and within before one command: limit is %d", maxDepth)
	}
	if err != nil {
		return nil, &usageError{verb: v, err: err}
	}
	return &call{verb: v, line: rest, args: args, text: text}, nil
}

// TakesText reports whether a block of text follows the command line, as a manifest follows
// apply. The block ends at a line of four dashes. TakesText returns an error if the command is
// unknown or the line cannot be split into words.
func TakesText(line string) (bool, error) {
	c, err := parseCall(line)
	if err != nil {
		return false, err
	}
	return c.verb.takesText != nil && c.verb.takesText(c.args), nil
}

// Help returns a usage line and a description for each command.
func Help() string {
	var b strings.Builder
	for _, v := range verbs {
		b.WriteString(v.help())
	}
	return b.String()
}

// HelpOn returns the help for one story or kubectl command, or an error if the command is
// unknown.
func HelpOn(name string) (string, error) {
	v, _, err := lookUp(name)
	switch {
	case err != nil:
		return "", err
	case v == kubectlVerb && name != v.name:
		return kubectl.Usage(name), nil
	}
	return v.help(), nil
}
