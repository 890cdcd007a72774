package shell

import (
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/jobsim/jobsim/pod"
)

// This file predicts the possible outcomes of simple commands.

var (
	// controlCommands lists the commands that can end a script or a loop, or change what other commands do.
	controlCommands = strings.Fields("exit break return exec eval source . kill pkill killall command builtin alias shift set trap")
	// continuesOrFails matches uses of those commands after which a script goes on, or fails.
	continuesOrFails = regexp.MustCompile(`^(exec$|(source|\.|shift|command -v)( |$))`)
	// followFlag matches the options with which tail waits for more input.
	followFlag = regexp.MustCompile(`^(-\w*[fF]\w*|--follow(=\w+)?)$`)
	// stopCondition matches the conditions of trap that occur only when the container is stopped.
	stopCondition = regexp.MustCompile(`^((SIG)?(TERM|INT|HUP|QUIT)|EXIT|[0-3]|15)$`)
	// exitTrapThatMayExit matches a "trap" command whose EXIT action may change the exit code.
	exitTrapThatMayExit = regexp.MustCompile(`(?s)(exit|\$).* (EXIT|0)\b`)
	// constantComparison matches a test of two constant words.
	constantComparison = regexp.MustCompile(`^(\[ \w+ !?= \w+ \]|test \w+ !?= \w+)$`)
)

// wordsOf returns the name and arguments of a simple command, without their quotes. A word with an
// expansion, such as $(date), keeps its source text. If that text does not start with "$", as with
// a command in backquotes, wordsOf adds one. Callers can thus recognize an unknown value by its
// "$".
func (p *predictor) wordsOf(cmd *syntax.CallExpr) []string {
	words := make([]string, len(cmd.Args))
	for i, arg := range cmd.Args {
		word, ok := p.unquote(arg.Parts, bareEscape)
		if !ok {
			word = "$" + strings.TrimPrefix(p.source(arg), "$")
		}
		words[i] = word
	}
	return words
}

// predictInSequence returns the possible outcomes of a simple command that is known to run right
// after the commands predicted so far. The order matters for two commands: "set" changes the
// options of later commands, and "wait" hangs if the most recent background job does.
func (p *predictor) predictInSequence(words []string) outcomeSet {
	args := words[1:]
	switch words[0] {
	case "set":
		if p.runSet(args) {
			return succeeds
		}
	case "wait":
		awaitsLastJob := len(args) == 0 || args[0] == "$!" // without arguments, it waits for all jobs
		if awaitsLastJob && p.lastJobHangs {
			return hangs
		}
	}
	return p.predictSimpleCommand(words)
}

// predictSimpleCommand returns the possible outcomes of a simple command. words holds its name and
// arguments. The switch handles the commands that need a rule of their own, and
// predictByInterpreting handles the others.
func (p *predictor) predictSimpleCommand(words []string) outcomeSet {
	if outcomes, isFunction := p.functions[words[0]]; isFunction {
		return outcomes
	}
	name, args := programName(words[0]), words[1:]
	line := strings.Join(words, " ")
	switch {
	case name == "exec" && len(args) > 0 && p.predictSimpleCommand(args) == hangs:
		return hangs
	case name == "trap" && trapsOnlyStopSignals(args):
		// Such a trap does not run while the script is at work, but an EXIT action may set the exit code.
		if exitTrapThatMayExit.MatchString(line) {
			p.trapMayChangeExitCode = true
		}
		return succeeds
	case mayDoAnything(name):
		return unpredictable
	case neverEnds(name, args):
		p.assumeTailFiles(words)
		return hangs
	case name == ":", name == "[" && testsConstantWord(args): // both are always true
		return succeeds
	case comparesConstants(words):
		left, operator, right := args[0], args[1], args[2]
		return p.predictComparison(left, operator, right)
	case p.isFailingShell(words):
		return fails
	case line == "break":
		return breaksLoop
	case (line == "exit" || line == "exit $?") && p.lastStatus == fails:
		return exitsWithError
	case name == "set":
		// A "set" gets here only if its effect could not be tracked, so the options are now unknown.
		return unpredictable
	}
	return p.predictByInterpreting(words)
}

// predictByInterpreting returns the possible outcomes of a simple command by interpreting the
// command in a scratch copy of the shell. If the command fails, it records the exit code.
func (p *predictor) predictByInterpreting(words []string) outcomeSet {
	trial := p.shell
	trial.lastStep = &Trace{}
	trial.status = 0
	trial.hasEnded = false
	trial.signal = nil
	isLeftToPredictor := words[0] == "trap" || words[0] == "wait"
	if isLeftToPredictor || !trial.runCommand(words) {
		return predictUnsupported(words)
	}
	if trial.lastStep.hangs {
		return hangs
	}
	if trial.status == 0 {
		if trial.hasEnded {
			return unpredictable // an outcomeSet has no member for a script that exits early with code 0
		}
		return succeeds
	}
	p.failureCode = trial.status
	if trial.hasEnded {
		return exitsWithError
	}
	return fails
}

// predictUnsupported returns the possible outcomes of a simple command that jobsim cannot
// interpret. An ordinary program is taken to end, with an unknown status.
func predictUnsupported(words []string) outcomeSet {
	switch {
	case continuesOrFails.MatchString(strings.Join(words, " ")): // such as "shift" or ". ./env"
		return succeedsOrFails | exitsWithError
	case slices.Contains(controlCommands, programName(words[0])): // such as "eval" or "kill"
		return unpredictable
	}
	return succeedsOrFails
}

// trapsOnlyStopSignals reports whether the arguments of a "trap" command have the form
// "ACTION CONDITION...", and each condition occurs only when the container stops, as TERM and EXIT
// do.
func trapsOnlyStopSignals(args []string) bool {
	if len(args) < 2 {
		return false
	}
	for _, condition := range args[1:] {
		if !stopCondition.MatchString(condition) {
			return false
		}
	}
	return true
}

// mayDoAnything reports whether a command with this name is unpredictable, whatever its arguments
// are. That is the case for a name such as $CMD.
func mayDoAnything(name string) bool {
	// $CMD may be a built-in such as exit, but $DIR/run is a program.
	return strings.Contains(name, "$") && !strings.Contains(name, "/")
}

// neverEnds reports whether the command runs forever: "yes", or "tail -f" without --pid. With
// --pid, tail exits when the given process does.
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
	// Once its words are joined, test 'a = b' looks like test a = b. Only the word count differs.
	const fewestWords = 4 // test, a, = and b
	return len(words) >= fewestWords && constantComparison.MatchString(strings.Join(words, " "))
}

// predictComparison returns the outcome of "[ left = right ]" or "[ left != right ]" for two
// constant words. If the comparison is false, it records the exit code 1.
func (p *predictor) predictComparison(left, operator, right string) outcomeSet {
	isTrue := left != right
	if operator == "=" {
		isTrue = left == right
	}
	if isTrue {
		return succeeds
	}
	p.failureCode = 1
	return fails
}

// isFailingShell reports whether the command starts a shell that is certain to fail, such as
// sh -c 'exit 3'. If so, it records the exit code.
func (p *predictor) isFailingShell(words []string) bool {
	if !slices.Contains(shells, programName(words[0])) {
		return false
	}
	if strings.Contains(strings.Join(words, " "), "$") { // the outer shell may change the script
		return false
	}
	steps := Parse(&pod.Container{Command: words})
	if steps == nil || len(steps.assumed) > 0 { // a result that rests on an assumption is not certain
		return false
	}
	total := steps.Total()
	if total.Hang || total.ExitCode == 0 {
		return false
	}
	p.failureCode = total.ExitCode
	return true
}
