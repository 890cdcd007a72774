package shell

import (
	"math/bits"
	"regexp"

	"mvdan.cc/sh/v3/syntax"
)

// A fate is the set of ways in which shell statements may end, whatever the programs that jobsim
// does not know do.
type fate uint8

const (
	succeeds fate = 1 << iota // the script continues with status 0
	fails                     // the script continues with another status
	hangs
	aborts // the script exits with a code other than 0
	breaks // the innermost loop ends
	leaves // anything may happen, such as an exit with code 0

	returns = succeeds | fails
)

// may reports whether f includes any of the ways to end.
func (f fate) may(ways fate) bool { return f&ways != 0 }

// only returns the ways to end that are in both f and ways.
func (f fate) only(ways fate) fate { return f & ways }

// without returns the ways to end that are in f but not in ways.
func (f fate) without(ways fate) fate { return f &^ ways }

// replace returns f with the ways in from replaced by the ways in to. It returns f itself if f
// includes none of from.
func (f fate) replace(from, to fate) fate {
	if !f.may(from) {
		return f
	}
	return f.without(from) | to
}

// negated returns the fate of ! X, if f is the fate of X.
func (f fate) negated() fate {
	switch f.only(returns) {
	case succeeds:
		return f.replace(succeeds, fails)
	case fails:
		return f.replace(fails, succeeds)
	}
	return f
}

// isAmbiguous reports whether f includes more than one way to end.
func (f fate) isAmbiguous() bool { return bits.OnesCount8(uint8(f)) > 1 }

var (
	// required matches an expansion that ends the script if its variable is not set.
	required = regexp.MustCompile(`\$\{\w+:?\?`)
	// fatal matches other syntax with which a script may end.
	fatal = regexp.MustCompile(`\(\([^)]*[/%]|\breadonly\b`)
	// copiesInput matches the commands that read their input to its end.
	copiesInput = regexp.MustCompile(`^(tee\b|cat$)`)
)

// An analysis predicts the fate of a script without running it. It keeps its own copy of the shell,
// for the options.
type analysis struct {
	shell
	latest    fate  // the possible statuses of the latest command
	code      int32 // the latest exit code that is known and not 0
	jobHangs  bool  // the latest background job never ends
	trapExits bool  // a trap may replace the exit code
}

// analysis returns an analysis that starts from the shell's current state.
func (sh *shell) analysis() *analysis {
	return &analysis{shell: *sh, latest: succeeds, code: 1}
}

// whole returns the fate of a script. It is hangs, aborts or both if the script cannot succeed, and
// otherwise leaves.
func (a *analysis) whole(stmts []*syntax.Stmt) fate {
	f := a.list(stmts, asCommand)
	f = f.replace(fails, aborts) // the last status is the exit code
	if a.hasFatalSyntax() {
		f |= aborts
	}
	if f.may(succeeds | breaks | leaves) {
		return leaves
	}
	// A trap may turn a failure into a success, and the rules V2 predict only hangs.
	predictsFailure := !a.trapExits && !a.isV2()
	if f.may(aborts) && !predictsFailure {
		return leaves
	}
	return f
}

// hasFatalSyntax reports whether the shell itself may abort the script, as it does for ${NAME:?}.
func (a *analysis) hasFatalSyntax() bool {
	if required.MatchString(a.script) {
		return true
	}
	return !a.isV2() && fatal.MatchString(a.script)
}

// list returns the fate of a sequence of statements. tested is true if their status is used as a
// condition, so that a failure does not exit the script under set -e.
func (a *analysis) list(stmts []*syntax.Stmt, tested bool) fate {
	f := succeeds
	for _, s := range stmts {
		if !f.may(returns) { // the other statements never run
			break
		}
		f = f.replace(returns, a.statement(s, tested))
	}
	return f
}

// statement returns the fate of a statement: the fate of its command, after &, ! and set -e.
func (a *analysis) statement(s *syntax.Stmt, tested bool) fate {
	var f fate
	if a.isV2() {
		f = a.foregroundV2(s, tested)
	} else {
		f = a.foreground(s, tested)
	}
	if s.Background {
		a.jobHangs = f == hangs
		f = succeeds | f.only(leaves)
	}
	a.latest = f.only(returns)
	return f
}

// foreground returns the fate of a statement after ! and set -e. For a background statement, it
// returns the fate of the job.
func (a *analysis) foreground(s *syntax.Stmt, tested bool) fate {
	flagsBefore := a.flags
	tested = tested || s.Negated
	f, isCompound := a.command(s, tested)
	_, isSubshell := s.Cmd.(*syntax.Subshell)
	if isSubshell || s.Background {
		// The command has its own process. Its exit is only a status, and its options and jobs are lost.
		f = f.replace(aborts, fails)
		isCompound = false
		a.flags = flagsBefore
		a.jobHangs = false
	}
	exitsOnFailure := a.has(errexit) && !tested && !isCompound
	switch {
	case s.Background:
		return f
	case s.Negated:
		return f.negated()
	case exitsOnFailure:
		return f.replace(fails, aborts)
	}
	return f
}

// foregroundV2 is like foreground, for the rules V2.
func (a *analysis) foregroundV2(s *syntax.Stmt, tested bool) fate {
	f, _ := a.command(s, tested)
	if f.isAmbiguous() { // these rules know either the exact fate or nothing
		f = returns | f.only(leaves)
	}
	hasKnownStatus := f == succeeds || f == fails
	exitsOnFailure := a.has(errexit) && !tested
	switch {
	case s.Background:
		return f
	case s.Negated && hasKnownStatus:
		return f.negated()
	case exitsOnFailure && f.may(fails):
		return leaves
	}
	return f
}

// command returns the fate of a statement's command. isCompound is true if set -e has been applied
// to the parts of the command, and does not apply to the whole.
func (a *analysis) command(s *syntax.Stmt, tested bool) (f fate, isCompound bool) {
	switch cmd := s.Cmd.(type) {
	case *syntax.Block:
		return a.list(cmd.Stmts, tested), true
	case *syntax.Subshell:
		if !a.isV2() {
			a.jobHangs = false // a subshell cannot wait for its parent's job
		}
		return a.list(cmd.Stmts, tested), true
	case *syntax.WhileClause:
		if a.alwaysRepeats(cmd) {
			return a.endlessLoop(cmd.Do, tested), true
		}
	case *syntax.ForClause:
		if lacksCondition(cmd) {
			return a.endlessLoop(cmd.Do, tested), true
		}
		if !a.isV2() && a.abortsInFirstIteration(cmd, tested) {
			return aborts, true
		}
	case *syntax.IfClause:
		if !a.isV2() {
			return a.ifClause(cmd, tested), true
		}
	case *syntax.FuncDecl:
		if !a.isV2() && cmd.Name != nil {
			return a.declare(cmd), false
		}
	case *syntax.BinaryCmd:
		if isAndOr(cmd) {
			return a.andOr(cmd, tested), true
		}
		if !a.isV2() {
			return a.pipeline(cmd), false
		}
	case *syntax.CallExpr:
		if len(cmd.Args) > 0 {
			return a.simple(a.words(cmd)), false
		}
	}
	return a.anyOfItsCalls(s), false
}

// anyOfItsCalls returns the fate of a statement whose control flow is unknown. Each simple command
// in the statement may run, and the statement may end with any status.
func (a *analysis) anyOfItsCalls(s *syntax.Stmt) fate {
	f := returns
	for n := range syntax.Preorder(s) {
		if call, ok := n.(*syntax.CallExpr); ok && len(call.Args) > 0 {
			a.latest = returns
			f |= a.call(a.words(call))
		}
	}
	switch s.Cmd.(type) {
	case *syntax.WhileClause, *syntax.ForClause: // a break ends only this loop
		f = f.without(breaks)
	}
	a.jobHangs = false
	return f
}

// alwaysRepeats reports whether the condition of a while or until loop never ends the loop.
func (a *analysis) alwaysRepeats(loop *syntax.WhileClause) bool {
	condition := a.list(loop.Cond, asCondition)
	if loop.Until {
		return condition == fails
	}
	return condition == succeeds
}

// lacksCondition reports whether the loop has the form "for ((...; ; ...))".
func lacksCondition(loop *syntax.ForClause) bool {
	head, ok := loop.Loop.(*syntax.CStyleLoop)
	return ok && head.Cond == nil
}

// abortsInFirstIteration reports whether the body of a loop "for NAME in WORDS" is certain to run
// and to abort the script. If so, it records the exit code.
func (a *analysis) abortsInFirstIteration(loop *syntax.ForClause, tested bool) bool {
	head, ok := loop.Loop.(*syntax.WordIter)
	if !ok || len(head.Items) == 0 {
		return false
	}
	if head.Items[0].Lit() == "" { // the word may expand to nothing
		return false
	}
	trial := *a
	if trial.list(loop.Do, tested) != aborts {
		return false
	}
	a.code = trial.code
	return true
}

// endlessLoop returns the fate of a loop whose condition always holds.
func (a *analysis) endlessLoop(body []*syntax.Stmt, tested bool) fate {
	f := a.list(body, tested)
	f = f.replace(returns, hangs)
	return f.replace(breaks, succeeds)
}

// ifClause returns the fate of an if statement.
func (a *analysis) ifClause(cmd *syntax.IfClause, tested bool) fate {
	var elseStmts []*syntax.Stmt
	if cmd.Else != nil { // the parser represents both elif and else as another IfClause
		elseStmts = []*syntax.Stmt{{Cmd: cmd.Else}}
	}
	condition := a.list(cmd.Cond, asCondition)
	thenFate := a.branch(condition, succeeds, tested, cmd.Then...)
	elseFate := a.branch(condition, fails, tested, elseStmts...)
	return condition.without(returns) | thenFate | elseFate
}

// andOr returns the fate of X && Y or X || Y.
func (a *analysis) andOr(cmd *syntax.BinaryCmd, tested bool) fate {
	runsY := succeeds
	if cmd.Op == syntax.OrStmt {
		runsY = fails
	}
	x := a.statement(cmd.X, asCondition)
	y := a.branch(x, runsY, tested, cmd.Y)
	f := x.without(runsY) | y
	if a.isV2() && x == returns { // these rules take the list to succeed if the status of X is unknown
		f |= succeeds
	}
	return f
}

// declare records the fate of a function's body for later calls, and returns the fate of the
// declaration.
func (a *analysis) declare(function *syntax.FuncDecl) fate {
	// Like a branch after an unknown condition, the body may or may not run.
	body := a.branch(returns, succeeds, asCondition, function.Body)
	a.functions[function.Name.Value] = body
	return succeeds | body.only(leaves)
}

// branch returns the fate of statements that run only if a condition has the status runsOn, which
// is succeeds or fails. It returns the empty fate if the condition never has that status.
func (a *analysis) branch(condition, runsOn fate, tested bool, stmts ...*syntax.Stmt) fate {
	if !condition.may(runsOn) {
		return 0
	}
	flagsBefore := a.flags
	a.latest = runsOn
	f := a.list(stmts, tested)
	mayBeSkipped := condition.only(returns) != runsOn
	if mayBeSkipped && !a.isV2() {
		a.jobHangs = false
		if a.flags != flagsBefore { // the options are unknown from here on
			return leaves
		}
	}
	return f
}

// pipeline returns the fate of X | Y.
func (a *analysis) pipeline(cmd *syntax.BinaryCmd) fate {
	x := a.inSubshell(cmd.X)
	y := a.inSubshell(cmd.Y)
	switch {
	case x == hangs && copiesInput.MatchString(a.source(cmd.Y)):
		return hangs
	case y == fails:
		return fails
	case x == fails && a.has(pipefail):
		return fails
	}
	return returns | x.only(leaves) | y.only(leaves)
}

// inSubshell returns the fate of one side of a pipeline, which runs in a subshell.
func (a *analysis) inSubshell(s *syntax.Stmt) fate {
	subshell := &syntax.Subshell{Stmts: []*syntax.Stmt{s}}
	return a.statement(&syntax.Stmt{Cmd: subshell}, asCondition)
}
