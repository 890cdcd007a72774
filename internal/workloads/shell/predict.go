package shell

import (
	"regexp"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// An outcomeSet is a bit set of the ways in which shell statements may end. It covers everything
// that the unknown programs in those statements may do.
type outcomeSet uint8

const (
	succeeds       outcomeSet = 1 << iota // the script continues with status 0
	fails                                 // the script continues with another status
	hangs                                 // the statement never ends
	exitsWithError                        // the script exits with a code other than 0
	breaksLoop                            // the innermost loop ends
	unpredictable                         // anything may happen, such as an exit with code 0

	// succeedsOrFails holds the outcomes after which the next statement runs.
	succeedsOrFails = succeeds | fails
)

// hasAny reports whether the two sets have an outcome in common.
func (s outcomeSet) hasAny(other outcomeSet) bool { return s&other != 0 }

// intersect returns the outcomes that are in both sets.
func (s outcomeSet) intersect(other outcomeSet) outcomeSet { return s & other }

// without returns the outcomes that are in s but not in other.
func (s outcomeSet) without(other outcomeSet) outcomeSet { return s &^ other }

// replace returns s without the outcomes in removed, and with the outcomes in added. If there is
// nothing to remove, it adds nothing either. For example, replacing fails by exitsWithError turns
// {succeeds, fails} into {succeeds, exitsWithError}, and does not change {succeeds}.
func (s outcomeSet) replace(removed, added outcomeSet) outcomeSet {
	if !s.hasAny(removed) {
		return s
	}
	return s.without(removed) | added
}

// negated swaps success and failure, as the shell's operator ! does. A set that has both outcomes,
// or neither, stays the same.
func (s outcomeSet) negated() outcomeSet {
	switch s.intersect(succeedsOrFails) {
	case succeeds:
		return s.replace(succeeds, fails)
	case fails:
		return s.replace(fails, succeeds)
	}
	return s
}

var (
	// requiredVariable matches an expansion that ends the script if its variable is not set.
	requiredVariable = regexp.MustCompile(`\$\{\w+:?\?`)
	// divisionOrReadonly matches a division, which may be by zero, and "readonly". Both may end a script.
	divisionOrReadonly = regexp.MustCompile(`\(\([^)]*[/%]|\breadonly\b`)
	// teeOrCat matches the commands that read their input to its end.
	teeOrCat = regexp.MustCompile(`^(tee\b|cat$)`)
)

// A predictor works out the possible outcomes of statements, including statements that the shell
// type cannot interpret. It keeps its own copy of the shell, in order to track the options.
type predictor struct {
	shell
	lastStatus            outcomeSet // of the previous command: succeeds, fails or both
	failureCode           int32      // the most recent exit code that is known and not 0
	lastJobHangs          bool       // the most recent background job never ends
	trapMayChangeExitCode bool
	workerLoopsEnd        bool // see IsWorkerLoop
}

// newPredictor returns a predictor that works on a copy of the shell. It starts as if the previous
// command had succeeded. The exit code of a failure is 1 until the predictor finds a specific code.
func (sh *shell) newPredictor() *predictor {
	return &predictor{shell: *sh, lastStatus: succeeds, failureCode: 1}
}

// predictScript returns hangs, exitsWithError or both if the script is known never to exit with
// code 0. For any other script, it returns unpredictable.
func (p *predictor) predictScript(stmts []*syntax.Stmt) outcomeSet {
	outcomes := p.predictList(stmts, asCommand)
	outcomes = outcomes.replace(fails, exitsWithError) // the last status becomes the exit code
	if p.hasFatalSyntax() {
		outcomes |= exitsWithError
	}
	if outcomes.hasAny(succeeds | breaksLoop | unpredictable) {
		return unpredictable
	}
	if outcomes.hasAny(exitsWithError) && p.trapMayChangeExitCode { // a trap may turn the failure into a success
		return unpredictable
	}
	return outcomes
}

// hasFatalSyntax reports whether the script has syntax at which the shell itself may exit with an
// error. One case is ${NAME:?}, which fails if the variable is not set. The others are a division,
// which may be by zero, and "readonly".
func (p *predictor) hasFatalSyntax() bool {
	if requiredVariable.MatchString(p.script) {
		return true
	}
	mayMatch := strings.Contains(p.script, "((") || strings.Contains(p.script, "readonly") // the pattern is slow
	return mayMatch && divisionOrReadonly.MatchString(p.script)
}

// predictList returns the possible outcomes of a sequence of statements. If isStatusTested is true,
// as in the condition of an "if", a failure does not trigger "set -e".
func (p *predictor) predictList(stmts []*syntax.Stmt, isStatusTested bool) outcomeSet {
	outcomes := succeeds
	for _, s := range stmts {
		if !outcomes.hasAny(succeedsOrFails) { // the script never gets to s
			break
		}
		// The outcomes of s replace the outcomes that lead to s. Earlier hangs and exits remain possible.
		outcomes = outcomes.replace(succeedsOrFails, p.predictStatement(s, isStatusTested))
	}
	return outcomes
}

// predictStatement returns the possible outcomes of one statement, and records its status for the
// next statement. If isStatusTested is true, as in the condition of an "if", a failure does not
// trigger "set -e".
func (p *predictor) predictStatement(s *syntax.Stmt, isStatusTested bool) outcomeSet {
	outcomes := p.predictToEnd(s, isStatusTested)
	if s.Background {
		// The shell goes on at once with status 0. A job that hangs matters only to a later "wait", but an
		// unpredictable job, such as "kill 1 &", may affect the script at any time.
		p.lastJobHangs = outcomes == hangs
		outcomes = succeeds | outcomes.intersect(unpredictable)
	}
	p.lastStatus = outcomes.intersect(succeedsOrFails)
	return outcomes
}

// predictToEnd returns the ways in which a statement may end, with "!" and "set -e" applied. For
// "cmd &", it returns the ways in which cmd may end. If isStatusTested is true, as in the condition
// of an "if", a failure does not trigger "set -e".
func (p *predictor) predictToEnd(s *syntax.Stmt, isStatusTested bool) outcomeSet {
	isStatusTested = isStatusTested || s.Negated // "!" also counts as a test
	// The shell does not wait for a background job, so it neither negates its status nor exits on it.
	if s.Background {
		return p.predictInChildProcess(s, isStatusTested)
	}
	var outcomes outcomeSet
	isErrexitApplied := false // true for "{ a; b; }", where "set -e" has acted on a and on b
	if _, isSubshell := s.Cmd.(*syntax.Subshell); isSubshell {
		outcomes = p.predictInChildProcess(s, isStatusTested)
	} else {
		outcomes, isErrexitApplied = p.predictCommand(s, isStatusTested)
	}
	if s.Negated {
		return outcomes.negated()
	}
	exitsOnFailure := p.hasOption(errexit) && !isStatusTested
	if exitsOnFailure && !isErrexitApplied {
		return outcomes.replace(fails, exitsWithError)
	}
	return outcomes
}

// predictInChildProcess returns the possible outcomes of a command that runs in a child of the
// shell, as in "(cmd)" or "cmd &". If the child exits with an error, the shell sees only a failed
// command.
func (p *predictor) predictInChildProcess(s *syntax.Stmt, isStatusTested bool) outcomeSet {
	flagsBefore := p.flags
	outcomes, _ := p.predictCommand(s, isStatusTested)
	// The child's options and background jobs do not reach the parent.
	p.flags = flagsBefore
	p.lastJobHangs = false
	return outcomes.replace(exitsWithError, fails)
}

// predictCommand returns the possible outcomes of a statement's command, ignoring the statement's
// "!" and "&". isErrexitApplied is true for a command such as "{ a; b; }", where "set -e" has acted
// on each part and must not act on the whole. Other kinds of command get the rough prediction of
// predictInAnyOrder.
func (p *predictor) predictCommand(s *syntax.Stmt, isStatusTested bool) (outcomes outcomeSet, isErrexitApplied bool) {
	switch cmd := s.Cmd.(type) {
	case *syntax.Block:
		return p.predictList(cmd.Stmts, isStatusTested), true
	case *syntax.Subshell:
		p.lastJobHangs = false // a subshell cannot wait for its parent's job
		return p.predictList(cmd.Stmts, isStatusTested), true
	case *syntax.WhileClause:
		if p.alwaysRepeats(cmd) {
			return p.predictEndlessLoop(cmd.Do, isStatusTested), true
		}
	case *syntax.ForClause:
		if head, ok := cmd.Loop.(*syntax.CStyleLoop); ok && head.Cond == nil { // as in "for ((...; ; ...))"
			return p.predictEndlessLoop(cmd.Do, isStatusTested), true
		}
		if p.exitsInFirstIteration(cmd, isStatusTested) {
			return exitsWithError, true
		}
	case *syntax.IfClause:
		return p.predictIf(cmd, isStatusTested), true
	case *syntax.FuncDecl:
		if cmd.Name != nil {
			return p.declareFunction(cmd), false
		}
	case *syntax.BinaryCmd:
		if isAndOr(cmd) {
			return p.predictAndOr(cmd, isStatusTested), true
		}
		return p.predictPipeline(cmd), false
	case *syntax.CallExpr:
		if len(cmd.Args) > 0 {
			return p.predictInSequence(p.wordsOf(cmd)), false
		}
	}
	return p.predictInAnyOrder(s), false
}

// predictInAnyOrder returns the possible outcomes of a statement whose control flow is unknown,
// such as a "case". Any simple command inside the statement may run, and the statement may end with
// any status.
func (p *predictor) predictInAnyOrder(s *syntax.Stmt) outcomeSet {
	outcomes := succeedsOrFails
	for n := range syntax.Preorder(s) {
		if call, ok := n.(*syntax.CallExpr); ok && len(call.Args) > 0 {
			p.lastStatus = succeedsOrFails // the previous command is unknown
			outcomes |= p.predictSimpleCommand(p.wordsOf(call))
		}
	}
	switch s.Cmd.(type) {
	case *syntax.WhileClause, *syntax.ForClause: // a "break" ends this loop, not an outer loop
		outcomes = outcomes.without(breaksLoop)
	}
	p.lastJobHangs = false // the statement may have started another background job
	return outcomes
}

// alwaysRepeats reports whether the condition of a loop is certain to keep the loop going, as in
// "while true" and "until false".
func (p *predictor) alwaysRepeats(loop *syntax.WhileClause) bool {
	condition := p.predictList(loop.Cond, asCondition)
	if loop.Until {
		return condition == fails
	}
	return condition == succeeds
}

// exitsInFirstIteration reports whether a loop "for NAME in WORDS" is certain to run its body, and
// the body is certain to exit the script with an error. If so, it records the exit code.
func (p *predictor) exitsInFirstIteration(loop *syntax.ForClause, isStatusTested bool) bool {
	head, ok := loop.Loop.(*syntax.WordIter)
	if !ok || len(head.Items) == 0 {
		return false
	}
	isLiteral := head.Items[0].Lit() != ""
	if !isLiteral { // a word such as $X may expand to nothing, and then the body does not run
		return false
	}
	trial := *p // a copy, because the caller predicts the loop again if the result is false
	if trial.predictList(loop.Do, isStatusTested) != exitsWithError {
		return false
	}
	p.failureCode = trial.failureCode
	return true
}

// predictEndlessLoop returns the possible outcomes of a loop whose condition always holds, such as
// "while true".
func (p *predictor) predictEndlessLoop(body []*syntax.Stmt, isStatusTested bool) outcomeSet {
	outcomes := p.predictList(body, isStatusTested)
	if p.workerLoopsEnd && doesWork(body) {
		return outcomes.replace(succeedsOrFails|breaksLoop, succeeds)
	}
	outcomes = outcomes.replace(succeedsOrFails, hangs) // a body that reaches its end repeats forever
	return outcomes.replace(breaksLoop, succeeds)       // "break" ends the loop with status 0
}

// predictIf returns the possible outcomes of an "if" statement.
func (p *predictor) predictIf(cmd *syntax.IfClause, isStatusTested bool) outcomeSet {
	var elseStmts []*syntax.Stmt
	if cmd.Else != nil { // the parser represents both elif and else as another IfClause
		elseStmts = []*syntax.Stmt{{Cmd: cmd.Else}}
	}
	condition := p.predictList(cmd.Cond, asCondition)
	thenOutcomes := p.predictBranch(condition, succeeds, isStatusTested, cmd.Then...)
	elseOutcomes := p.predictBranch(condition, fails, isStatusTested, elseStmts...)
	// The condition itself may hang or exit, and then neither branch runs.
	return condition.without(succeedsOrFails) | thenOutcomes | elseOutcomes
}

// predictAndOr returns the possible outcomes of "X && Y" or "X || Y".
func (p *predictor) predictAndOr(cmd *syntax.BinaryCmd, isStatusTested bool) outcomeSet {
	statusThatRunsY := succeeds
	if cmd.Op == syntax.OrStmt {
		statusThatRunsY = fails
	}
	x := p.predictStatement(cmd.X, asCondition)
	ifYRuns := p.predictBranch(x, statusThatRunsY, isStatusTested, cmd.Y)
	ifYIsSkipped := x.without(statusThatRunsY)
	return ifYRuns | ifYIsSkipped
}

// declareFunction records the possible outcomes of a shell function's body, for later calls of the
// function. It returns the outcomes of the declaration itself, which succeeds. If the body is
// unpredictable, the result includes unpredictable too.
func (p *predictor) declareFunction(function *syntax.FuncDecl) outcomeSet {
	// The body may or may not run, so it is predicted like a branch whose condition is unknown.
	// A caller may test the function's status, so "set -e" is not applied to the body (asCondition).
	body := p.predictBranch(succeedsOrFails, succeeds, asCondition, function.Body)
	p.functions[function.Name.Value] = body
	return succeeds | body.intersect(unpredictable)
}

// predictBranch returns the possible outcomes of a branch, such as the "then" part of an "if".
// condition holds the possible outcomes of the test before the branch. The branch runs if the test
// ends with requiredStatus, which is succeeds or fails. If the branch never runs, the result is the
// empty set.
func (p *predictor) predictBranch(condition, requiredStatus outcomeSet, isStatusTested bool, stmts ...*syntax.Stmt) outcomeSet {
	if !condition.hasAny(requiredStatus) {
		return 0
	}
	flagsBefore := p.flags
	p.lastStatus = requiredStatus // the value of $? at the start of the branch
	outcomes := p.predictList(stmts, isStatusTested)
	mayBeSkipped := condition.intersect(succeedsOrFails) != requiredStatus
	if mayBeSkipped {
		// Later statements cannot know whether the branch has started a job or changed an option.
		p.lastJobHangs = false
		if p.flags != flagsBefore {
			return unpredictable
		}
	}
	return outcomes
}

// predictPipeline returns the possible outcomes of "X | Y". It recognizes a certain hang and a
// certain failure. Any other pipeline is taken to end, with an unknown status.
func (p *predictor) predictPipeline(cmd *syntax.BinaryCmd) outcomeSet {
	x := p.predictPipelineSide(cmd.X)
	y := p.predictPipelineSide(cmd.Y)
	switch {
	case x == hangs && teeOrCat.MatchString(p.source(cmd.Y)):
		// These programs read until X ends. Another program may stop early, as in "yes | head".
		return hangs
	case y == fails: // a pipeline has the status of its last command
		return fails
	case x == fails && p.hasOption(pipefail): // with this option, a failure of X counts too
		return fails
	}
	if x.hasAny(unpredictable) || y.hasAny(unpredictable) {
		return succeedsOrFails | unpredictable
	}
	return succeedsOrFails
}

// predictPipelineSide returns the possible outcomes of one side of a pipeline. A shell runs each
// side in a subshell, so the statement is predicted as if it were in parentheses.
func (p *predictor) predictPipelineSide(s *syntax.Stmt) outcomeSet {
	subshell := &syntax.Subshell{Stmts: []*syntax.Stmt{s}}
	// The side counts as a condition, because "set -e" applies only to the whole pipeline.
	return p.predictStatement(&syntax.Stmt{Cmd: subshell}, asCondition)
}
