package shell

import (
	"fmt"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/jobsim/jobsim/pod"
)

// AbandonedWork returns a fault if a container's script ends by starting a program in the background.
// Otherwise it returns the zero Fault.
func AbandonedWork(c *pod.Container) Fault {
	sh, file, scriptIndex := inlineScript(c)
	if file == nil {
		return Fault{}
	}
	work := finalBackground(file.Stmts)
	if work == nil || sh.mayWaitAtExit(file) {
		return Fault{}
	}
	return Fault{
		Word: scriptIndex,
		Problem: "the script ends by starting its work in the background, so the container exits at once and that work is killed; " +
			`run the work in the foreground, or save each $! and end with "wait $pid || exit" for each of them`,
		Evidence: fmt.Sprintf("nothing waits for %s, and a container's processes end with its shell", sh.locate(work)),
	}
}

// finalBackground returns the last statement that starts work in the background, if only commands that
// take no time follow it. Otherwise it returns nil.
func finalBackground(statements []*syntax.Stmt) *syntax.Stmt {
	for _, s := range slices.Backward(statements) {
		switch {
		case s.Background && hasStatement(s, isWork):
			return s
		case s.Background || !hasStatement(s, mayTakeTime):
			continue
		}
		switch cmd := s.Cmd.(type) {
		case *syntax.Block:
			return finalBackground(cmd.Stmts)
		case *syntax.Subshell:
			return finalBackground(cmd.Stmts)
		case *syntax.ForClause:
			return finalBackground(cmd.Do)
		case *syntax.IfClause:
			return finalBackground(cmd.Then)
		case *syntax.BinaryCmd: // as in "ls | while read f; do ./work $f & done"
			return finalBackground([]*syntax.Stmt{cmd.Y})
		case *syntax.WhileClause:
			if usesCommand(s, "read") { // any other loop may never end
				return finalBackground(cmd.Do)
			}
		}
		return nil
	}
	return nil
}

// mayTakeTime reports whether s runs a program, other than one that only prints or ends the script.
func mayTakeTime(s *syntax.Stmt) bool {
	call, isCall := s.Cmd.(*syntax.CallExpr)
	return isCall && len(call.Args) > 0 && !slices.Contains([]string{"echo", "printf", "date", "true", ":", "disown", "exit"}, programOf(s))
}

// mayWaitAtExit reports whether the script may wait for its background commands in a trap on EXIT.
func (sh *shell) mayWaitAtExit(file *syntax.File) bool {
	return hasStatement(file, func(s *syntax.Stmt) bool {
		isExit := func(signal string) bool { return signal == "EXIT" || signal == "0" }
		return programOf(s) == "trap" && slices.ContainsFunc(argumentsOf(s), isExit) && strings.Contains(sh.script, "wait")
	})
}
