package workload

import (
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// A fate is the result of statically analyzing shell statements: they succeed, fail, return with an
// unknown status, never end, or may exit the script.
type fate int

const (
	mayLeave fate = iota // the statement may exit the script or a loop
	returns              // the script continues, with an unknown status
	succeeds
	fails
	neverEnds
)

var (
	// leaving lists the commands that can end a script or a loop, or change what other commands do.
	leaving    = strings.Fields("exit break return exec eval source . kill pkill killall command builtin alias shift set trap")
	followFlag = regexp.MustCompile(`^(-\w*[fF]\w*|--follow(=\w+)?)$`)
	// required matches an expansion that ends the script if its variable is not set.
	required = regexp.MustCompile(`\$\{\w+:?\?`)
	// stopSignals are the conditions of trap that occur only when the container is stopped.
	stopSignals = regexp.MustCompile(`^((SIG)?(TERM|INT|HUP|QUIT)|EXIT|[0-3]|15)$`)
)

// callFate predicts how a simple shell command ends, given its name and arguments.
func callFate(words []string) fate {
	name, args := programName(words[0]), words[1:]
	alone := shell{last: &trace{}}
	switch {
	case name == "exec" && len(args) > 0 && callFate(args) == neverEnds:
		return neverEnds
	case name == "trap" && len(args) > 1 && !slices.ContainsFunc(args[1:], func(s string) bool { return !stopSignals.MatchString(s) }):
		return succeeds
	case slices.Contains(leaving, name) || strings.Contains(name, "$"):
		return mayLeave
	case name == "yes", name == "tail" && slices.ContainsFunc(args, followFlag.MatchString) && !strings.Contains(strings.Join(args, " "), "--pid"):
		return neverEnds
	case name == ":", name == "[" && len(args) == 2 && args[0] != "" && !strings.Contains(args[0], "$"): // as in [ 1 ]
		return succeeds
	case !alone.call(words):
		return returns
	case alone.last.hangs:
		return neverEnds
	case alone.status != 0:
		return fails
	}
	return succeeds
}

// endless analyzes a shell script to find out whether it runs forever.
type endless struct {
	shell
	jobHangs bool // the latest background job never ends
}

// isEndless reports whether the statements of the shell's script are certain to run forever.
func (sh *shell) isEndless(stmts []*syntax.Stmt) bool {
	return !required.MatchString(sh.script) && (&endless{shell: *sh}).list(stmts, false) == neverEnds
}

// list predicts how a sequence of shell statements ends. tested is true if their exit status is
// used as a condition, so that a failure does not exit the script under sh -e.
func (e *endless) list(stmts []*syntax.Stmt, tested bool) fate {
	f := succeeds
	for _, s := range stmts {
		if f = e.fate(s, tested); f == mayLeave || f == neverEnds {
			break
		}
	}
	return f
}

func (e *endless) fate(s *syntax.Stmt, tested bool) fate {
	f := e.commandFate(s, tested)
	switch {
	case f == mayLeave:
	case s.Background:
		e.jobHangs, f = f == neverEnds, succeeds
	case s.Negated && f == fails:
		f = succeeds
	case s.Negated && f == succeeds:
		f = fails
	case e.errExit && !tested && (f == returns || f == fails):
		f = mayLeave
	}
	return f
}

func (e *endless) commandFate(s *syntax.Stmt, tested bool) fate {
	switch cmd := s.Cmd.(type) {
	case *syntax.Block:
		return e.list(cmd.Stmts, tested)
	case *syntax.Subshell:
		return e.list(cmd.Stmts, tested)
	case *syntax.WhileClause:
		if f := e.list(cmd.Cond, true); f == succeeds && !cmd.Until || f == fails && cmd.Until {
			return e.loop(cmd.Do, tested)
		}
	case *syntax.ForClause:
		if head, ok := cmd.Loop.(*syntax.CStyleLoop); ok && head.Cond == nil {
			return e.loop(cmd.Do, tested)
		}
	case *syntax.BinaryCmd:
		if cmd.Op != syntax.AndStmt && cmd.Op != syntax.OrStmt {
			break
		}
		switch x := e.fate(cmd.X, true); {
		case x == succeeds && cmd.Op == syntax.AndStmt, x == fails && cmd.Op == syntax.OrStmt:
			return e.fate(cmd.Y, tested)
		case x != returns:
			return x
		}
		y := e.fate(cmd.Y, tested) // Y may not run
		if y == mayLeave || y == succeeds && cmd.Op == syntax.OrStmt {
			return y
		}
		return returns
	case *syntax.CallExpr:
		if len(cmd.Args) == 0 {
			break
		}
		switch words := e.words(cmd); {
		case words[0] == "set" && len(words) > 1 && shellFlags.MatchString(words[1]):
			flags := strings.ReplaceAll(strings.Join(words[1:], ""), "pipefail", "")
			e.errExit = e.errExit || strings.Contains(flags, "e")
			if !strings.Contains(flags, "u") || !strings.Contains(e.script, "$") { // no variable can be unset
				return succeeds
			}
		case words[0] == "wait" && e.jobHangs && (len(words) == 1 || words[1] == "$!"):
			return neverEnds
		default:
			return callFate(words)
		}
	}
	// It is unknown which parts of the statement run.
	f := returns
	e.jobHangs = false
	syntax.Walk(s, func(n syntax.Node) bool {
		if call, ok := n.(*syntax.CallExpr); ok && len(call.Args) > 0 && callFate(e.words(call)) == mayLeave {
			f = mayLeave
		}
		return f != mayLeave
	})
	return f
}

// loop predicts how a "while true" shell loop ends: never, unless its body may exit.
func (e *endless) loop(body []*syntax.Stmt, tested bool) fate {
	if e.list(body, tested) == mayLeave {
		return mayLeave
	}
	return neverEnds
}

// words returns the unquoted name and arguments of a shell command. An argument with a shell
// expansion is returned as source text that starts with "$".
func (e *endless) words(cmd *syntax.CallExpr) []string {
	words := make([]string, len(cmd.Args))
	for i, arg := range cmd.Args {
		var ok bool
		if words[i], ok = e.unquote(arg.Parts, bareEscape); !ok {
			words[i] = "$" + strings.TrimPrefix(e.source(arg), "$")
		}
	}
	return words
}
