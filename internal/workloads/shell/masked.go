package shell

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/jobsim/jobsim/pod"
)

// adviceToExit says how to make a script fail with its work.
const adviceToExit = `add "|| exit" to each command that must succeed or, if the later commands must still run, save its exit code and exit with it`

// MaskOf returns the first place where a container's script hides the failure of its work, or the
// zero Fault if there is none. It finds a database dump whose exit code is lost. If isMain is true, it
// also finds a final "|| true" or "echo done" in a script that cannot fail earlier. The work of an
// init container is often optional.
func MaskOf(c *pod.Container, isMain bool) Fault {
	sh, file, scriptIndex := inlineScript(c)
	if file == nil {
		return Fault{}
	}
	if dump := pipedDump(file); dump != "" && !mayCheckPipes(c, file) {
		return Fault{
			Word:     scriptIndex,
			Problem:  "the container succeeds even if the dump fails; " + sh.adviceForPipedDump(file),
			Evidence: fmt.Sprintf("the output of %s is piped on without pipefail, and a pipeline has the exit code of its last command", dump),
		}
	}
	if !sh.mayStopOnFailure(file) {
		if work := sh.uncheckedWork(file); work != nil && isMain {
			return Fault{
				Word:     scriptIndex,
				Problem:  "the container succeeds even if its work fails, so the Job never retries or reports it; " + adviceToExit,
				Evidence: sh.evidenceOfGoingOn(file, work),
			}
		}
		if dump := sh.uncheckedDump(file); dump != nil {
			return Fault{
				Word:     scriptIndex,
				Problem:  "the container can succeed even if the dump fails and leaves an empty or partial file; " + adviceToExit,
				Evidence: sh.evidenceOfGoingOn(file, dump),
			}
		}
	}
	if !isMain {
		return Fault{}
	}
	work := ignoredAtEnd(file)
	if work == nil || mayFailBeforeLastStatement(file, sh.hasOption(errexit)) {
		return Fault{}
	}
	return Fault{
		Word:     scriptIndex,
		Problem:  "the container succeeds even if its work fails, so the Job never retries or reports it; ignore only the failures that you expect",
		Evidence: fmt.Sprintf("the script ends by ignoring the exit code of %s", sh.locate(work)),
	}
}

// inlineScript parses the script of a container that runs "sh -c SCRIPT". It also returns a scratch shell with
// the options and the script, and the index of the script's word. The file is nil if there is no valid script.
func inlineScript(c *pod.Container) (sh *shell, file *syntax.File, scriptIndex int) {
	words := slices.Concat(c.Command, c.Args)
	programIndex := indexProgram(words)
	if programIndex < 0 || !shellName.MatchString(words[programIndex]) {
		return nil, nil, 0
	}
	sh = &shell{name: path.Base(words[programIndex]), container: c, firstStep: &Trace{}}
	scriptAndArgs := sh.scriptAndArguments(words[programIndex+1:])
	if scriptAndArgs == nil {
		return nil, nil, 0
	}
	scriptIndex = len(words) - len(scriptAndArgs)
	sh.script = words[scriptIndex]
	file, err := parseScript(sh.script, syntax.LangBash)
	if err != nil || len(file.Stmts) == 0 {
		return nil, nil, 0
	}
	return sh, file, scriptIndex
}

// ignoredAtEnd returns the statement X if the script ends with "X || true", and otherwise nil. It
// also returns nil for "timeout … || true", which is the usual way to wait for a limited time.
func ignoredAtEnd(file *syntax.File) *syntax.Stmt {
	cmd, isBinary := lastStatement(file).Cmd.(*syntax.BinaryCmd)
	if !isBinary || cmd.Op != syntax.OrStmt {
		return nil
	}
	isIgnored := slices.Contains([]string{"true", "/bin/true", ":"}, programOf(cmd.Y))
	if !isIgnored || programOf(cmd.X) == "timeout" {
		return nil
	}
	return cmd.X
}

// mayFailBeforeLastStatement reports whether the script may exit with an error before it gets to
// its last statement. If so, a final "|| true" probably covers only a cleanup, and not the real
// work. hasErrexit says whether the shell starts with -e, which makes it exit when a command fails.
func mayFailBeforeLastStatement(file *syntax.File, hasErrexit bool) bool {
	if usesCommand(file, "exit", "exec") { // both can end the script even without -e
		return true
	}
	beforeLast := file.Stmts[:len(file.Stmts)-1]
	for _, s := range beforeLast {
		switch programOf(s) {
		case "set":
			hasErrexit = hasErrexit || setsErrexit(s)
		case "echo": // this command does not fail
		default: // any other command may fail
			if hasErrexit {
				return true
			}
		}
	}
	return false
}

// isErrexit reports whether an argument of a "set" command names the option that exits on errors.
// That is a group of flags with e, such as -eu, or the word errexit.
func isErrexit(option string) bool {
	if strings.HasPrefix(option, "-") {
		return strings.Contains(option, errexit)
	}
	return option == "errexit"
}

// lastStatement returns the last statement of a script that is not empty.
func lastStatement(file *syntax.File) *syntax.Stmt { return file.Stmts[len(file.Stmts)-1] }

// usesCommand reports whether the script contains a command with one of the names, at any depth.
func usesCommand(script syntax.Node, names ...string) bool {
	return hasStatement(script, func(s *syntax.Stmt) bool { return slices.Contains(names, programOf(s)) })
}

// hasStatement reports whether a statement of the script, at any depth, satisfies the predicate.
func hasStatement(script syntax.Node, predicate func(*syntax.Stmt) bool) bool {
	for n := range syntax.Preorder(script) {
		if s, ok := n.(*syntax.Stmt); ok && predicate(s) {
			return true
		}
	}
	return false
}

// programOf returns the first word of a simple command, or "" for any other statement.
func programOf(s *syntax.Stmt) string {
	if call, ok := s.Cmd.(*syntax.CallExpr); ok && len(call.Args) > 0 {
		return call.Args[0].Lit()
	}
	return ""
}

// argumentsOf returns the arguments of a statement, which must be a simple command with a program.
// An argument with quotes or expansions is returned as the empty string.
func argumentsOf(s *syntax.Stmt) (words []string) {
	call := s.Cmd.(*syntax.CallExpr)
	for _, w := range call.Args[1:] {
		words = append(words, w.Lit())
	}
	return words
}
