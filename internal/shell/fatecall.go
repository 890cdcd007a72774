package shell

import (
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/jobsim/jobsim/pod"
)

// This file predicts the fate of simple commands.

var (
	// leaving lists the commands that can end a script or a loop, or change what other commands do.
	leaving = strings.Fields("exit break return exec eval source . kill pkill killall command builtin alias shift set trap")
	// harmless matches uses of those commands after which a script goes on, or fails.
	harmless = regexp.MustCompile(`^(exec$|(source|\.|shift|command -v)( |$))`)
	// followFlag matches the options with which tail waits for more input.
	followFlag = regexp.MustCompile(`^(-\w*[fF]\w*|--follow(=\w+)?)$`)
	// stopSignals are the conditions of trap that occur only when the container is stopped.
	stopSignals = regexp.MustCompile(`^((SIG)?(TERM|INT|HUP|QUIT)|EXIT|[0-3]|15)$`)
	// exitTrap matches a call of trap that sets an EXIT trap which may change the exit code.
	exitTrap = regexp.MustCompile(`(?s)(exit|\$).* (EXIT|0)\b`)
	// comparison matches a test of two constant words.
	comparison = regexp.MustCompile(`^(\[ \w+ !?= \w+ \]|test \w+ !?= \w+)$`)
)

// words returns the unquoted name and arguments of a shell command. An argument with a shell
// expansion is returned as source text that starts with "$".
func (a *analysis) words(cmd *syntax.CallExpr) []string {
	words := make([]string, len(cmd.Args))
	for i, arg := range cmd.Args {
		word, ok := a.unquote(arg.Parts, bareEscape)
		if !ok {
			word = "$" + strings.TrimPrefix(a.source(arg), "$")
		}
		words[i] = word
	}
	return words
}

// simple returns the fate of a simple command that is certain to run. Unlike call, it applies the
// options of set, and knows which job wait waits for.
func (a *analysis) simple(words []string) fate {
	args := words[1:]
	switch words[0] {
	case "set":
		if a.applySet(args) {
			return succeeds
		}
	case "wait":
		awaitsLatestJob := len(args) == 0 || args[0] == "$!"
		if awaitsLatestJob && a.jobHangs {
			return hangs
		}
	}
	return a.call(words)
}

// applySet applies the arguments of the built-in set, and reports whether they are supported.
func (a *analysis) applySet(args []string) bool {
	if !a.isV2() {
		return a.set(args)
	}
	if len(args) == 0 || !v2Flags.MatchString(args[0]) {
		return false
	}
	// The rules V2 take every letter of the arguments for a flag, except in the word pipefail.
	flags := strings.Join(args, "")
	flags = strings.ReplaceAll(flags, "pipefail", "")
	a.flags += flags
	mayUseUnsetVariable := strings.Contains(flags, nounset) && strings.Contains(a.script, "$")
	return !mayUseUnsetVariable
}

// call returns the fate of a simple command, given its name and arguments.
func (a *analysis) call(words []string) fate {
	if f, isFunction := a.functions[words[0]]; isFunction {
		return f
	}
	name, args := programName(words[0]), words[1:]
	line := strings.Join(words, " ")
	switch {
	case name == "exec" && a.execHangs(args):
		return hangs
	case name == "trap" && trapsOnlyStopSignals(args):
		if exitTrap.MatchString(line) {
			a.trapExits = true
		}
		return succeeds
	case a.mayDoAnything(name):
		return leaves
	case neverEnds(name, args):
		a.assumeFiles(words)
		return hangs
	case name == ":", name == "[" && testsConstantWord(args):
		return succeeds
	case !a.isV2() && comparesConstants(words):
		return a.compare(args[0], args[1], args[2])
	case !a.isV2() && a.isFailingShell(words):
		return fails
	case line == "break":
		return breaks
	case exitsWithLatestStatus(line) && a.latest == fails:
		return aborts
	case name == "set": // simple has not applied it, so the options are unknown from here on
		return leaves
	}
	return a.tryCall(words)
}

// tryCall returns the fate of a simple command by interpreting it in a copy of the shell.
func (a *analysis) tryCall(words []string) fate {
	trial := a.shell
	trial.last = &Trace{}
	trial.status = 0
	trial.ended = false
	trial.signal = nil
	if trial.rules == Current {
		trial.rules = V3 // the analysis has its own rules for trap and wait
	}
	if !trial.call(words) {
		return fateOfUnsupported(words)
	}
	if trial.last.hangs {
		return hangs
	}
	if trial.status == 0 {
		if trial.ended {
			return leaves
		}
		return succeeds
	}
	a.code = trial.status
	if trial.ended {
		return aborts
	}
	return fails
}

// fateOfUnsupported returns the fate of a simple command that jobsim cannot interpret.
func fateOfUnsupported(words []string) fate {
	switch {
	case harmless.MatchString(strings.Join(words, " ")):
		return returns | aborts
	case slices.Contains(leaving, programName(words[0])):
		return leaves
	}
	return returns
}

// execHangs reports whether the arguments of exec are a command that never ends.
func (a *analysis) execHangs(args []string) bool {
	return len(args) > 0 && a.call(args) == hangs
}

// trapsOnlyStopSignals reports whether the arguments of trap are an action and conditions that
// occur only when the container is stopped.
func trapsOnlyStopSignals(args []string) bool {
	if len(args) < 2 {
		return false
	}
	for _, condition := range args[1:] {
		if !stopSignals.MatchString(condition) {
			return false
		}
	}
	return true
}

// mayDoAnything reports whether nothing can be predicted about a command of this name, whatever its
// arguments are.
func (a *analysis) mayDoAnything(name string) bool {
	hasExpansion := strings.Contains(name, "$")
	if a.isV2() {
		return hasExpansion || slices.Contains(leaving, name)
	}
	// $CMD may be a built-in such as exit, but $DIR/run is a program.
	return hasExpansion && !strings.Contains(name, "/")
}

// neverEnds reports whether the command is yes, or a tail that follows its files forever.
func neverEnds(name string, args []string) bool {
	if name != "tail" {
		return name == "yes"
	}
	follows := slices.ContainsFunc(args, followFlag.MatchString)
	endsWithProcess := strings.Contains(strings.Join(args, " "), "--pid")
	return follows && !endsWithProcess
}

// testsConstantWord reports whether the arguments of [ are one constant, non-empty word and the
// closing bracket, as in [ 1 ]. Such a test is always true.
func testsConstantWord(args []string) bool {
	if len(args) != 2 {
		return false
	}
	return args[0] != "" && !strings.Contains(args[0], "$")
}

// comparesConstants reports whether the command compares two constant words, as in [ a = b ].
func comparesConstants(words []string) bool {
	const fewestWords = 4 // test a = b
	return len(words) >= fewestWords && comparison.MatchString(strings.Join(words, " "))
}

// compare returns the fate of a test of two constant words with the operator = or !=.
func (a *analysis) compare(left, operator, right string) fate {
	isTrue := left != right
	if operator == "=" {
		isTrue = left == right
	}
	if isTrue {
		return succeeds
	}
	a.code = 1
	return fails
}

// isFailingShell reports whether the command starts a shell that is certain to fail, such as
// sh -c 'exit 3'. If so, it records the exit code.
func (a *analysis) isFailingShell(words []string) bool {
	if !slices.Contains(shells, programName(words[0])) {
		return false
	}
	if strings.Contains(strings.Join(words, " "), "$") { // the outer shell may change the script
		return false
	}
	steps := Parse(&pod.Container{Command: words}, a.rules)
	if steps == nil || len(steps.assumed) > 0 {
		return false
	}
	total := steps.Total()
	if total.Hang || total.ExitCode == 0 {
		return false
	}
	a.code = total.ExitCode
	return true
}

// exitsWithLatestStatus reports whether the command line exits with the previous command's status.
func exitsWithLatestStatus(line string) bool { return line == "exit" || line == "exit $?" }
