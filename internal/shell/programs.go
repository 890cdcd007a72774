package shell

import (
	"path"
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

// certainCalls returns the words of the simple commands that a shell with the given arguments runs if
// nothing fails. A word that is not a literal is "".
func certainCalls(shellArgs []string) (calls [][]string) {
	sh := &shell{firstStep: &Trace{}} // a scratch shell, to parse the options
	scriptAndArgs := sh.scriptAndArguments(shellArgs)
	if scriptAndArgs == nil {
		return nil
	}
	file, err := parseScript(scriptAndArgs[0], syntax.LangBash)
	if err != nil {
		return nil
	}
	for _, statement := range file.Stmts {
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
