package shell

import (
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/jobsim/jobsim/pod"
)

// Programs returns the absolute paths of the files that the container's command executes. It leaves out
// programs that are looked up in PATH, and those that a script runs in a condition, loop or function.
func Programs(c *pod.Container) (files []string) {
	words := commandLine(c)
	programIndex := indexProgram(words)
	if programIndex < 0 || !hasWholeCommand(c) {
		return nil
	}
	folder := c.WorkingDir // "" if it is unknown
	calls := [][]string{words[programIndex:]}
	if shellName.MatchString(words[programIndex]) {
		calls = certainCalls(words[programIndex+1:])
	}
	for _, call := range calls {
		switch program := call[0]; {
		case program == "cd":
			folder = ""
			if len(call) == 2 && path.IsAbs(call[1]) {
				folder = call[1]
			}
		case path.IsAbs(program):
			files = append(files, path.Clean(program))
		case strings.Contains(program, "/") && folder != "":
			files = append(files, path.Join(folder, program))
		}
	}
	return files
}

// preparations lists commands that leave no process behind.
var preparations = []string{"set", "echo", "cd", "mkdir", "sleep"}

// FirstProgram returns the program that the container's shell script waits for first, after preparations such
// as echo. It returns "" if there is no script, or if anything else may run before or beside that program.
func FirstProgram(c *pod.Container) string {
	words := commandLine(c)
	if len(words) == 0 || !shellName.MatchString(words[0]) {
		return ""
	}
	for _, statement := range statementsOf(words[1:]) {
		for _, s := range certainParts(statement, true) {
			_, isDeclaration := s.Cmd.(*syntax.DeclClause)
			switch program := programOf(s); {
			case s.Background:
				return ""
			case program == "exec" && len(argumentsOf(s)) > 0:
				return argumentsOf(s)[0]
			case !isDeclaration && !slices.Contains(preparations, program):
				return program
			}
		}
	}
	return ""
}

// statementsOf returns the script of a shell with the given arguments, or nil if there is none or it is invalid.
func statementsOf(shellArgs []string) []*syntax.Stmt {
	sh := &shell{firstStep: &Trace{}} // a scratch shell, to parse the options
	scriptAndArgs := sh.scriptAndArguments(shellArgs)
	if scriptAndArgs == nil {
		return nil
	}
	file, err := parseScript(scriptAndArgs[0], syntax.LangBash)
	if err != nil {
		return nil
	}
	return file.Stmts
}

// certainCalls returns the words of the simple commands that a shell with the given arguments runs if
// nothing fails. A word that is not a literal is "".
func certainCalls(shellArgs []string) (calls [][]string) {
	for _, statement := range statementsOf(shellArgs) {
		for _, s := range certainParts(statement, true) {
			if programOf(s) == "" {
				continue
			}
			call := append([]string{programOf(s)}, argumentsOf(s)...)
			if call[0] == "exec" && len(call) > 1 {
				call = call[1:]
			}
			if call[0] == "[" || call[0] == "test" { // the rest of the statement depends on a condition
				break
			}
			calls = append(calls, call)
		}
	}
	return calls
}
