// Package kubectlargs answers the questions that stories and the program ask about a kubectl command line.
package kubectlargs

import (
	"strconv"

	"github.com/jobsim/jobsim/sim/kubectl"
)

// TakesTime reports whether a kubectl command line needs virtual time to pass: it watches objects,
// follows a log, or is "wait" with an explicit --timeout. Run such a command at the start of a
// simulation, so that it sees what happens.
func TakesTime(args ...string) bool {
	_, flags := kubectl.Parse(args...)
	return isTrue(flags["watch"]) || isTrue(flags["watch-only"]) || isTrue(flags["follow"]) || TimedWait(args...)
}

// TimedWait reports whether a command line is kubectl wait with an explicit --timeout.
func TimedWait(args ...string) bool {
	verb, flags := kubectl.Parse(args...)
	return verb == "wait" && flags["timeout"] != ""
}

// FollowsLog reports whether a kubectl command line is "logs -f". Unlike a watch, that command ends
// when the container exits.
func FollowsLog(args ...string) bool {
	verb, flags := kubectl.Parse(args...)
	return verb == "logs" && isTrue(flags["follow"])
}

// Creates reports whether a kubectl command line can create objects: its subcommand is "apply",
// "create" or "replace", and it is not a dry run.
func Creates(args ...string) bool {
	verb, flags := kubectl.Parse(args...)
	dryRun, isSet := flags["dry-run"]
	return (verb == "apply" || verb == "create" || verb == "replace") && (!isSet || dryRun == "none")
}

// Namespace returns the value of -n in a kubectl command line, or "" if there is none.
func Namespace(args ...string) string {
	_, flags := kubectl.Parse(args...)
	return flags["namespace"]
}

// PrintsTable reports whether a kubectl command line prints a table: its subcommand is "get" or
// "events", and its output format is the default or wide.
func PrintsTable(args ...string) bool {
	verb, flags := kubectl.Parse(args...)
	return (verb == "get" || verb == "events") && (flags["output"] == "" || flags["output"] == "wide")
}

// NeedsLegacy reports whether a kubectl command line is "get -a", which works only if
// [kubectl.Command.Legacy] is set to imitate kubectl 1.2.
func NeedsLegacy(args ...string) bool {
	verb, flags := kubectl.Parse(args...)
	return verb == "get" && flags["show-all"] != ""
}

// Attaches reports whether a kubectl command line is "run" with -i or -t. A [kubectl.Command] creates the
// pod, but does not attach to it.
func Attaches(args ...string) bool {
	verb, flags := kubectl.Parse(args...)
	return verb == "run" && (isTrue(flags["stdin"]) || isTrue(flags["tty"]))
}

func isTrue(value string) bool {
	is, _ := strconv.ParseBool(value) // the value is valid, or empty if the flag is not set
	return is
}
