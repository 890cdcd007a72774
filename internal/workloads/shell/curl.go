package shell

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/jobsim/jobsim/pod"
)

// mayHandleStatus matches a curl command for which --fail is not the advice.
var mayHandleStatus = regexp.MustCompile(
	`\s["']?(-[a-zA-Z\d#]*[fKV]|--(fail|config|version|help))` + // it fails, may be told to in a file, or sends nothing
		`|\$[{(]?([@*]|(?i:\w*(opts|options|args|flags)))` + // a variable may hold --fail
		`|DELETE` + // a second run is expected to get 404
		`|\b(s?ftps?|smtps?|telnet|file)://`) // there is no HTTP status

// IgnoredHTTPError returns a Fault if the container's only work is one curl command that succeeds after an HTTP
// error. A request beside other work is often a notification, whose failure must not repeat that work.
func IgnoredHTTPError(c *pod.Container) Fault {
	words := slices.Concat(c.Command, c.Args)
	word := indexProgram(words)
	advice := "add --fail to curl"
	var request string
	if sh, file, scriptIndex := inlineScript(c); file != nil {
		curl, decidesExitCode := sh.onlyRequest(file)
		if curl == nil {
			return Fault{}
		}
		if !decidesExitCode {
			advice += `, and "|| exit" at the end of its command line`
		}
		word = scriptIndex
		request = sh.source(curl.Cmd)
	} else if word >= 0 && path.Base(words[word]) == "curl" {
		request = strings.Join(words[word:], " ")
	}
	if request == "" || mayHandleStatus.MatchString(request) {
		return Fault{}
	}
	return Fault{
		Word: word,
		Problem: "the container succeeds even if the server answers with a status such as 401 or 500; unless that is expected, " +
			advice + "; a retry then repeats the request, so the request must be safe to repeat",
		Evidence: "without --fail, curl exits with 0 after any HTTP status",
	}
}

// onlyRequest returns the curl command of a script that has no other work and does not check the response,
// or nil for any other script. It also reports whether the script is certain to fail if curl does.
func (sh *shell) onlyRequest(file *syntax.File) (curl *syntax.Stmt, decidesExitCode bool) {
	first := slices.IndexFunc(file.Stmts, func(s *syntax.Stmt) bool { return hasStatement(s, isWork) })
	if first < 0 {
		return nil, false
	}
	statement := file.Stmts[first]
	later := &syntax.File{Stmts: file.Stmts[first+1:]}
	isLast := len(later.Stmts) == 0
	if hasStatement(later, isWork) || hasStatement(later, isCheck) {
		return nil, false
	}
	if !isLast && !sh.alwaysSucceeds(lastStatement(file)) {
		return nil, false
	}
	curl = sh.leadingCommand(statement)
	if curl == nil || path.Base(programOf(curl)) != "curl" {
		return nil, false
	}
	stopsByErrexit := curl == statement && (sh.hasOption(errexit) || slices.ContainsFunc(file.Stmts[:first], setsErrexit))
	return curl, isLast || stopsByErrexit || usesCommand(statement, "exit")
}

// leadingCommand returns X if s is a simple command X, which "&& echo done" and "|| exit 1" may follow. For any
// other statement, it returns nil.
func (sh *shell) leadingCommand(s *syntax.Stmt) *syntax.Stmt {
	if s.Background || s.Negated {
		return nil
	}
	cmd, isBinary := s.Cmd.(*syntax.BinaryCmd)
	if !isBinary {
		return s
	}
	printsOnSuccess := cmd.Op == syntax.AndStmt && programOf(cmd.Y) == "echo"
	exitsOnFailure := cmd.Op == syntax.OrStmt && programOf(cmd.Y) == "exit" && !sh.alwaysSucceeds(cmd.Y)
	if printsOnSuccess || exitsOnFailure {
		return sh.leadingCommand(cmd.X)
	}
	return nil
}

// setsErrexit reports whether s is a command such as "set -e".
func setsErrexit(s *syntax.Stmt) bool {
	return programOf(s) == "set" && slices.ContainsFunc(argumentsOf(s), isErrexit)
}
