package shell

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

var (
	// successfulEnding matches a last command that succeeds whatever has happened before it.
	successfulEnding = regexp.MustCompile(`^(/usr)?(/bin/)?((echo|printf|date|true|:)(\s|;|$)|sleep \d|exit 0)`)
	// minorPrograms prepare, print or clean up. They are not the work of a script.
	minorPrograms = []string{
		"echo", "printf", "date", "true", ":", "sleep", "exit", "set", "unset", "cd", "mkdir", "touch", "rm", "test", "[",
		"cat", "ls", "pwd", "env", "printenv", "hostname", "id", "whoami", "df", "du", "head", "tail", "tee", "grep", "wc", "wait",
		"umask", "ulimit", "uname", "nproc", "free",
	}
)

// uncheckedWork returns the last command that does work in a script that does not use set -e, and
// that ends with a command such as "echo done". It returns nil if there is no such work, or if the script
// may notice a failure.
func (sh *shell) uncheckedWork(file *syntax.File) *syntax.Stmt {
	last := len(file.Stmts) - 1
	endsWell := programOf(file.Stmts[last]) != "" && successfulEnding.MatchString(sh.source(file.Stmts[last]))
	if !endsWell || sh.hasOption(errexit) || hasStatement(file, mayHandleFailures) {
		return nil
	}
	hasWorked := false
	for _, s := range file.Stmts[:last] {
		hasWorked = hasWorked || hasStatement(s, isWork)
		if hasWorked && usesCommand(s, "exit", "exec") { // an earlier exit only checks a precondition
			return nil
		}
	}
	return lastWork(file.Stmts)
}

// mayHandleFailures reports whether a statement may make the script exit if a later command fails, or
// says with "set +e" that the script goes on.
func mayHandleFailures(s *syntax.Stmt) bool {
	switch programOf(s) {
	case "set", "shopt":
		return slices.ContainsFunc(argumentsOf(s), func(option string) bool { return isErrexit(strings.Replace(option, "+", "-", 1)) })
	case "trap", "source", ".", "eval":
		return true
	}
	_, isFunction := s.Cmd.(*syntax.FuncDecl)
	return isFunction && usesCommand(s, "exit")
}

// isWork reports whether s is a simple command that does not run one of the minorPrograms.
func isWork(s *syntax.Stmt) bool {
	call, isCall := s.Cmd.(*syntax.CallExpr)
	return isCall && len(call.Args) > 0 && !slices.Contains(minorPrograms, path.Base(programOf(s)))
}

// lastWork returns the last of the statements that does work. It returns nil if there is none, or if the
// script expects that work to fail, as in "work || echo skipped" or "until work".
func lastWork(statements []*syntax.Stmt) *syntax.Stmt {
	for _, s := range slices.Backward(statements) {
		if s.Background || !hasStatement(s, isWork) {
			continue
		}
		switch cmd := s.Cmd.(type) {
		case *syntax.CallExpr:
			if !isWork(s) { // as in echo $(version)
				continue
			}
			return s
		case *syntax.BinaryCmd:
			if cmd.Op == syntax.AndStmt || cmd.Op == syntax.Pipe && isWork(cmd.Y) {
				return s
			}
		case *syntax.ForClause:
			return lastWork(cmd.Do)
		case *syntax.IfClause:
			return lastWork(cmd.Then)
		}
		return nil
	}
	return nil
}
