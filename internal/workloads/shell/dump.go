package shell

import (
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/jobsim/jobsim/pod"
)

// This file finds database dumps whose failure a script does not notice.

// dumpPrograms write a database to standard output.
var dumpPrograms = []string{"pg_dump", "pg_dumpall", "mysqldump", "mariadb-dump", "mongodump"}

// isDump reports whether s runs one of the dumpPrograms. With --version, the program dumps nothing.
func isDump(s *syntax.Stmt) bool {
	return slices.Contains(dumpPrograms, path.Base(programOf(s))) && !slices.Contains(argumentsOf(s), "--version")
}

// pipedDump returns the name of the first database dump program whose output goes into a pipe, as
// in "pg_dump | gzip", or "" if there is none.
func pipedDump(file *syntax.File) string {
	for n := range syntax.Preorder(file) {
		if pipe, ok := n.(*syntax.BinaryCmd); ok && pipe.Op == syntax.Pipe && isDump(pipe.X) {
			return path.Base(programOf(pipe.X))
		}
	}
	return ""
}

// mayCheckPipes reports whether the script may notice that the first command of a pipeline has
// failed. That is possible if the command line or the environment mentions pipefail or PIPESTATUS.
// It is also possible if the script reads a file with "source", because that file may turn on
// pipefail.
func mayCheckPipes(c *pod.Container, file *syntax.File) bool {
	words := slices.Concat(c.Command, c.Args)
	for _, v := range c.Env {
		words = append(words, v.Value)
	}
	text := strings.Join(words, " ")
	mentionsCheck := strings.Contains(text, "pipefail") || strings.Contains(text, "PIPESTATUS")
	return mentionsCheck || usesCommand(file, "source", ".")
}

// adviceForPipedDump says how to make the script fail if its piped dump does. Only bash is certain to have
// pipefail. Debian 12's sh exits with 2 if a script asks for that option.
func (sh *shell) adviceForPipedDump(file *syntax.File) string {
	advice := "use set -e and dump to a file first"
	if sh.name == "bash" && !hasStatement(file, mayFailHarmlessly) {
		advice = "use set -eo pipefail, or " + advice
	}
	statements := file.Stmts
	if _, isList := lastStatement(file).Cmd.(*syntax.BinaryCmd); isList { // its exit code is the script's
		statements = statements[:len(statements)-1]
	}
	if slices.ContainsFunc(statements, func(s *syntax.Stmt) bool { return hasStatement(s, dumpsBeforeAnd) }) {
		advice += `; set -e ignores a failure before &&, so also end that list of commands with "|| exit"`
	}
	if hasStatement(file, onlyLogsFailedDump) {
		advice += `; "|| echo" hides the failure too, so replace it with "|| { echo ...; exit 1; }"`
	}
	return advice
}

// onlyLogsFailedDump reports whether s has the form "X || echo ...", and X has a dump.
func onlyLogsFailedDump(s *syntax.Stmt) bool {
	cmd, isBinary := s.Cmd.(*syntax.BinaryCmd)
	isOr := isBinary && cmd.Op == syntax.OrStmt
	return isOr && programOf(cmd.Y) == "echo" && hasStatement(cmd.X, isDump)
}

// mayFailHarmlessly reports whether s is a pipeline that pipefail could fail although nothing is wrong. head
// and grep -q close the pipe early, and grep fails if no line matches.
func mayFailHarmlessly(s *syntax.Stmt) bool {
	pipe, isBinary := s.Cmd.(*syntax.BinaryCmd)
	return isBinary && pipe.Op == syntax.Pipe && usesCommand(pipe, "head", "grep", "egrep")
}

// dumpsBeforeAnd reports whether s has the form "X && Y", and X has a dump.
func dumpsBeforeAnd(s *syntax.Stmt) bool {
	cmd, isBinary := s.Cmd.(*syntax.BinaryCmd)
	return isBinary && cmd.Op == syntax.AndStmt && hasStatement(cmd.X, isDump)
}

// uncheckedDump returns the last dump that other statements follow, in a script that does not stop on a
// failure. A failed dump leaves a file behind, which most commands accept. uncheckedDump returns nil if there
// is no such dump, or if the script may check the dump's exit code or its file.
func (sh *shell) uncheckedDump(file *syntax.File) *syntax.Stmt {
	readsExitCode := strings.Contains(sh.script, "$?") || strings.Contains(sh.script, "PIPESTATUS")
	last := lastStatement(file)
	if readsExitCode || hasStatement(last, isCheck) || usesCommand(last, "exit", "exec") {
		return nil
	}
	return lastWork(file.Stmts[:len(file.Stmts)-1], isDump)
}
