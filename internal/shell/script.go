package shell

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"mvdan.cc/sh/v3/syntax"

	"github.com/jobsim/jobsim/pod"
)

// guessedTime is the assumed run time of unknown programs. It equals workload.DefaultRunTime.
const guessedTime = 5 * time.Second

// These are the values of the parameter tested. A statement is tested if the script uses its status
// as a condition. Its failure then does not exit the script under set -e.
const (
	asCondition = true
	asCommand   = false
)

// lastJob matches the spellings of $!, the ID of the latest background job.
var lastJob = regexp.MustCompile(`^"?\$(!|\{!\})"?$`)

// shell interprets a shell script and records its sleeps, output and exit code as a list of steps.
// Its methods return false for unsupported syntax or commands.
type shell struct {
	name, script string
	container    *pod.Container
	rules        Rules
	first, last  *Trace
	status       int32  // exit status of the latest command
	flags        string // the letters of the options that are on
	ended        bool   // no further command runs
	functions    map[string]fate
	// isPartial is set if the script runs forever and its later steps were not recorded.
	isPartial bool
	// mustFail is set if the script fails whatever its unknown commands do; see guess.
	mustFail, hasGuessed bool

	now  time.Duration // the run time so far
	jobs []backgroundJob
	// traps maps TERM and EXIT to the actions of their traps. inTrap is the key of the action that
	// is running, or "" if none is. beforeTrap is the status at the start of that action.
	traps      map[string]string
	inTrap     string
	beforeTrap int32
	// signal is nil unless the script is interpreted for [Respond]. isDying is set once bash has
	// caught the signal only in order to run the EXIT trap.
	signal          *sigterm
	isDying, inLoop bool
}

// isV2 reports whether the shell follows the rules [V2].
func (sh *shell) isV2() bool { return sh.rules == V2 }

// isFunction reports whether the script declares a function of that name.
func (sh *shell) isFunction(name string) bool {
	_, ok := sh.functions[name]
	return ok
}

// hang records that the script runs forever from the current step on.
func (sh *shell) hang() {
	sh.last.hangs = true
	sh.status = 0
	sh.isPartial = true
}

// start interprets the command-line arguments of a shell, including the script given with -c. It
// reports whether they are supported.
func (sh *shell) start(args []string) bool {
	args = sh.scriptAndArguments(args)
	if args == nil {
		return false
	}
	sh.script = args[0]
	mayUseUnsetVariable := sh.has(nounset) && strings.Contains(sh.script, "$")
	if sh.isV2() && mayUseUnsetVariable {
		return false
	}
	sh.turnOff(scriptFlag)
	sh.turnOff(loginFlag)
	file, err := sh.parse()
	if err != nil {
		return false
	}
	ok := sh.run(file)
	sh.assumeImage(file)
	return ok
}

// parse parses the script. If the script has a syntax error, parse replaces it with a script that
// does what a shell does: it runs the complete lines before the error, and exits with 2. parse
// returns the error instead if a shell may accept the script, or if the rules are V2.
func (sh *shell) parse() (*syntax.File, error) {
	file, err := parseScript(sh.script, syntax.LangBash)
	if err == nil || sh.isV2() {
		return file, err
	}
	mayBeAccepted := parses(sh.script, syntax.LangPOSIX) || lenientSyntax.MatchString(sh.script)
	if mayBeAccepted {
		return nil, err
	}
	sh.assume("the shell rejects the script at " + err.Error())
	sh.script = linesBeforeError(sh.script) + "\nexit 2"
	return parseScript(sh.script, syntax.LangBash)
}

// run interprets the whole script and its EXIT trap, and reports whether they are supported.
func (sh *shell) run(file *syntax.File) bool {
	a := sh.analysis()
	predicted := a.whole(file.Stmts)
	sh.mustFail = predicted == aborts
	if !sh.statements(file.Stmts, asCommand) {
		return sh.hangIfEndless(predicted)
	}
	// A script that must fail gets the predicted exit code, unless the signal has changed its course.
	hasHandledSignal := sh.signal != nil && sh.signal.handled != nil
	lacksFailure := sh.mustFail && sh.status == 0
	if lacksFailure && !hasHandledSignal {
		sh.status = a.code
	}
	return sh.runExitTrap()
}

// hangIfEndless is called at an unsupported statement. If the script is predicted to run forever
// unless it fails, hangIfEndless records a hang and returns true.
func (sh *shell) hangIfEndless(predicted fate) bool {
	if sh.signal != nil { // the response to the signal depends on the unsupported statement
		return false
	}
	if !predicted.may(hangs) {
		return false
	}
	if predicted.may(aborts) {
		sh.assume("it does not fail first")
	}
	sh.hang()
	return true
}

// statements interprets a list of statements. It returns false at the first unsupported statement.
func (sh *shell) statements(list []*syntax.Stmt, tested bool) bool {
	for _, s := range list {
		if !sh.statement(s, tested) {
			return false
		}
	}
	return true
}

// statement interprets one statement, and reports whether it is supported. tested is true if the
// statement is a condition, so that its failure does not exit the script under set -e.
func (sh *shell) statement(s *syntax.Stmt, tested bool) bool {
	if sh.ended {
		return sh.skip(s, tested)
	}
	cmd, isBinary := s.Cmd.(*syntax.BinaryCmd)
	if isBinary && isAndOr(cmd) && !s.Background {
		return sh.andOr(cmd, tested)
	}
	// The first of these methods that supports the statement interprets it.
	isSupported := sh.simple(s) || sh.background(s) || sh.guess(s, tested) || sh.followToSignal(s)
	if !isSupported {
		return false
	}
	exitsOnFailure := sh.has(errexit) && !tested && !s.Negated
	if exitsOnFailure && sh.status != 0 {
		sh.ended = true
	}
	return true
}

// skip reports whether a statement that does not run is supported. Only the rules V2 require that
// jobsim can interpret such a statement.
func (sh *shell) skip(s *syntax.Stmt, tested bool) bool {
	if !sh.isV2() {
		return true
	}
	trial := &shell{script: sh.script, last: &Trace{}, rules: V2}
	return trial.statement(s, tested)
}

// andOr interprets X && Y or X || Y, and reports whether both sides are supported.
func (sh *shell) andOr(cmd *syntax.BinaryCmd, tested bool) bool {
	if !sh.statement(cmd.X, asCondition) {
		return false
	}
	runsY := sh.status == 0
	if cmd.Op == syntax.OrStmt {
		runsY = sh.status != 0
	}
	if !runsY {
		return sh.skip(cmd.Y, tested)
	}
	return sh.statement(cmd.Y, tested)
}

// simple interprets a statement that is one simple command. It returns false for any other
// statement, and for an unsupported command.
func (sh *shell) simple(s *syntax.Stmt) bool {
	cmd := sh.plainCall(s)
	if cmd == nil {
		return false
	}
	args := cmd.Args
	passesStatus := !sh.isV2() && sh.source(cmd) == "exit $?"
	if passesStatus {
		args = args[:1] // the value of $? is appended below
	}
	words, ok := sh.literalWords(args)
	if !ok || sh.isFunction(words[0]) {
		return false
	}
	if sh.has(xtrace) && !sh.isV2() {
		sh.echo(append([]string{"+"}, words...))
	}
	if passesStatus {
		words = append(words, strconv.Itoa(int(sh.status)))
	}
	step := sh.last
	earlierOutput := step.prints
	ok = sh.call(words)
	if slices.ContainsFunc(s.Redirs, hidesOutput) {
		step.prints = earlierOutput
	}
	return ok
}

// plainCall returns the statement's command if it is a simple command that runs in the foreground,
// without !, assignments or unsupported redirections. Otherwise it returns nil.
func (sh *shell) plainCall(s *syntax.Stmt) *syntax.CallExpr {
	cmd, isCall := s.Cmd.(*syntax.CallExpr)
	if !isCall || len(cmd.Assigns) > 0 {
		return nil
	}
	if s.Negated || s.Background || s.Coprocess {
		return nil
	}
	for _, r := range s.Redirs {
		if !sh.supportsRedirection(r) {
			return nil
		}
	}
	return cmd
}

// supportsRedirection reports whether a redirection keeps the output in the log, or writes it to a
// file with a literal name. The rules V2 support only the former.
func (sh *shell) supportsRedirection(r *syntax.Redirect) bool {
	if staysInLog(r) {
		return true
	}
	if sh.isV2() {
		return false
	}
	writesFile := r.Op == syntax.RdrOut || r.Op == syntax.AppOut
	return writesFile && r.Word.Lit() != ""
}

// literalWords returns the unquoted words of a command, or false if a word has an unsupported
// expansion. It accepts $! only as an argument of wait.
func (sh *shell) literalWords(args []*syntax.Word) ([]string, bool) {
	words := make([]string, len(args))
	for i, arg := range args {
		if words[0] == "wait" && lastJob.MatchString(sh.source(arg)) {
			words[i] = "$!"
			continue
		}
		word, ok := sh.unquote(arg.Parts, bareEscape)
		if !ok {
			return nil, false
		}
		words[i] = word
	}
	return words, true
}

// guess stands in for an unsupported statement, if the script fails in any case. It reports whether
// it did so. All such statements together take guessedTime.
func (sh *shell) guess(s *syntax.Stmt, tested bool) bool {
	if !sh.mustFail {
		return false
	}
	if sh.signal != nil && trapWord.MatchString(sh.source(s)) { // the response depends on that trap
		return false
	}
	if !sh.hasGuessed {
		sh.hasGuessed = true
		if !sh.block(guessedTime, inCommand) {
			return false
		}
		if sh.ended { // the signal has ended the script
			return true
		}
		sh.assume("the parts that jobsim cannot follow take " + guessedTime.String())
	}
	sh.guessStatus(s, tested)
	return true
}

// guessStatus sets the status after an unsupported statement, and records it as an assumption. The
// statement succeeds if it can.
func (sh *shell) guessStatus(s *syntax.Stmt, tested bool) {
	a := sh.analysis()
	predicted := a.statement(s, tested)
	sh.flags = a.flags
	if predicted.may(succeeds | leaves) {
		sh.status = 0
		sh.assume(sh.quote(s) + " succeeds")
		return
	}
	sh.status = a.code
	sh.ended = !predicted.may(fails) // the script goes on only after a plain failure
	sh.assume(fmt.Sprintf("%s exits with %d", sh.quote(s), a.code))
}
