package shell

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/jobsim/jobsim/pod"
)

// dumpPrograms write a database to standard output.
var dumpPrograms = []string{"pg_dump", "pg_dumpall", "mysqldump", "mariadb-dump", "mongodump"}

// MaskOf returns the first place where a container's script hides the failure of its work: a database
// dump that is piped on without pipefail, or a final "|| true" in a script that cannot fail earlier.
// The latter counts only if isMain is true, because an init container's step is often optional.
func MaskOf(c *pod.Container, isMain bool) Fault {
	words := slices.Concat(c.Command, c.Args)
	program := indexProgram(words)
	if program < 0 || !shellName.MatchString(words[program]) {
		return Fault{}
	}
	sh := &shell{first: &Trace{}}
	fromScript := sh.scriptAndArguments(words[program+1:])
	if fromScript == nil {
		return Fault{}
	}
	scriptIndex := len(words) - len(fromScript)
	sh.script = words[scriptIndex]
	file, err := parseScript(sh.script, syntax.LangBash)
	if err != nil || len(file.Stmts) == 0 {
		return Fault{}
	}
	if dump := pipedDump(file); dump != "" && !mayCheckPipes(c, file) {
		return Fault{
			Word:     scriptIndex,
			Problem:  "the container succeeds even if the dump fails; run the script with bash and set -eo pipefail, or dump to a file first",
			Evidence: fmt.Sprintf("the output of %s is piped on without pipefail, and a pipeline has the exit code of its last command", dump),
		}
	}
	if !isMain {
		return Fault{}
	}
	work := ignoredAtEnd(file)
	if work == nil || mayFailBeforeEnd(file, sh.has(errexit)) {
		return Fault{}
	}
	return Fault{
		Word:     scriptIndex,
		Problem:  "the container succeeds even if its work fails, so the Job never retries or reports it; ignore only the failures that you expect",
		Evidence: fmt.Sprintf("the script ends by ignoring the exit code of %.60q", sh.source(work)),
	}
}

// pipedDump returns the first dump program whose output is piped on, or "" if there is none.
func pipedDump(file *syntax.File) string {
	for n := range syntax.Preorder(file) {
		pipe, ok := n.(*syntax.BinaryCmd)
		if !ok || pipe.Op != syntax.Pipe {
			continue
		}
		program := path.Base(programOf(pipe.X))
		if slices.Contains(dumpPrograms, program) && !slices.Contains(argumentsOf(pipe.X), "--version") {
			return program
		}
	}
	return ""
}

// mayCheckPipes reports whether the container may notice a failure at the start of a pipeline. A
// file that the script reads with "source" may set pipefail.
func mayCheckPipes(c *pod.Container, file *syntax.File) bool {
	words := slices.Concat(c.Command, c.Args)
	for _, v := range c.Env {
		words = append(words, v.Value)
	}
	text := strings.Join(words, " ")
	mentionsCheck := strings.Contains(text, "pipefail") || strings.Contains(text, "PIPESTATUS")
	return mentionsCheck || calls(file, "source", ".")
}

// ignoredAtEnd returns the statement before a final "|| true", or nil if the script ends otherwise.
// It also returns nil for "timeout … || true", which is the idiom for a wait that may give up.
func ignoredAtEnd(file *syntax.File) *syntax.Stmt {
	last := file.Stmts[len(file.Stmts)-1]
	cmd, isBinary := last.Cmd.(*syntax.BinaryCmd)
	if !isBinary || cmd.Op != syntax.OrStmt {
		return nil
	}
	isIgnored := slices.Contains([]string{"true", "/bin/true", ":"}, programOf(cmd.Y))
	if !isIgnored || programOf(cmd.X) == "timeout" {
		return nil
	}
	return cmd.X
}

// mayFailBeforeEnd reports whether the script can fail before its last statement, which then is
// likely to be a cleanup. exitsOnError says whether the shell was started with -e.
func mayFailBeforeEnd(file *syntax.File, exitsOnError bool) bool {
	if calls(file, "exit", "exec") {
		return true
	}
	beforeLast := file.Stmts[:len(file.Stmts)-1]
	for _, s := range beforeLast {
		switch programOf(s) {
		case "set":
			if slices.ContainsFunc(argumentsOf(s), isErrexit) {
				exitsOnError = true
			}
		case "echo": // it does not fail
		default:
			if exitsOnError {
				return true
			}
		}
	}
	return false
}

// isErrexit reports whether an argument of set is the name errexit, or a group of flags with -e.
func isErrexit(option string) bool {
	if strings.HasPrefix(option, "-") {
		return strings.Contains(option, errexit)
	}
	return option == "errexit"
}

// calls reports whether the script runs one of the programs anywhere.
func calls(file *syntax.File, programs ...string) bool {
	for n := range syntax.Preorder(file) {
		if s, ok := n.(*syntax.Stmt); ok && slices.Contains(programs, programOf(s)) {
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
// An argument with quotes or expansions is "".
func argumentsOf(s *syntax.Stmt) (words []string) {
	call := s.Cmd.(*syntax.CallExpr)
	for _, w := range call.Args[1:] {
		words = append(words, w.Lit())
	}
	return words
}
