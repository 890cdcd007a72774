package shell

import (
	"math"
	"regexp"
	"slices"
	"time"

	"mvdan.cc/sh/v3/syntax"

	"github.com/jobsim/jobsim/pod"
)

const (
	// exitTerminated is the status of a process that SIGTERM has ended, or of a wait that it has interrupted.
	exitTerminated = 128 + 15
	forever        = time.Duration(math.MaxInt64)
)

var (
	trapWord = regexp.MustCompile(`\btrap\b`)
	// readsScript matches a command that runs code from outside the script in the same shell.
	readsScript = regexp.MustCompile(`(?m)(^|[;&|{])\s*(source|\.) `)
)

// A Response is what a command does when it gets SIGTERM.
type Response struct {
	// These fields have the same meaning as in workload.Termination.
	Ignore   bool
	After    time.Duration
	Log      []string
	ExitCode int32
	// Assumed lists what the response depends on. Each entry continues the words "assuming that".
	Assumed []string
}

// IsInit reports whether the command of each of the pod's containers is the first process of a PID
// namespace. The kernel drops a signal for such a process unless the process has a handler.
func IsInit(spec *pod.Spec) bool {
	extra := spec.Extra
	if extra == nil {
		return true
	}
	sharesNamespace := extra.ShareProcessNamespace != nil && *extra.ShareProcessNamespace
	return !extra.HostPID && !sharesNamespace
}

// MayTrap reports whether the container's command may set a trap. If it does not, the command's
// [Response] is the same at all times.
func MayTrap(c *pod.Container) bool {
	return slices.ContainsFunc(commandLine(c), trapWord.MatchString)
}

// Respond returns what the container's command does if it starts at the time start and gets SIGTERM
// after running for elapsed. It returns false if jobsim cannot interpret the command or its trap.
// See [IsInit] for isInit.
func Respond(c *pod.Container, isInit bool, start time.Time, elapsed time.Duration) (Response, bool) {
	undisturbed := Parse(c, Current)
	if undisturbed == nil {
		return Response{}, false
	}
	s := &sigterm{at: elapsed, isInit: isInit}
	if !MayTrap(c) {
		return s.responseWithoutTrap(c), true
	}
	disturbed := interpret(c, Current, s)
	if disturbed == nil || s.isUnsupported {
		return Response{}, false
	}
	if s.handled == nil {
		return s.responseWithoutTrap(c), true
	}
	r := Response{Assumed: s.assumed}
	total := disturbed.Total()
	switch {
	case total.Hang:
		r.After = forever
	case total == undisturbed.Total(): // the trap has not cut the work short
		r.Ignore = true
	default:
		r.After = max(0, total.After-elapsed)
		r.ExitCode = total.ExitCode
		r.Log = s.handled.wholeLog(start.Add(elapsed))
	}
	return r, true
}

// responseWithoutTrap returns the response of a command in which the signal runs no trap.
func (s *sigterm) responseWithoutTrap(c *pod.Container) Response {
	if slices.ContainsFunc(commandLine(c), readsScript.MatchString) {
		s.assume("the files that the script sources set no trap")
	}
	switch {
	case s.isIgnored:
		return Response{Ignore: true, Assumed: s.assumed}
	case s.isInit: // the kernel drops the signal
		if !hasWholeCommand(c) {
			s.assume("the image's entry point starts no init process, such as tini")
		}
		return Response{Ignore: true, Assumed: s.assumed}
	}
	return Response{ExitCode: exitTerminated, Assumed: s.assumed}
}

// A sigterm is the signal that interrupts the interpretation of a script.
type sigterm struct {
	at     time.Duration // since the start of the command
	isInit bool

	hasArrived bool
	// isIgnored is set if the script has told the shell to ignore the signal.
	isIgnored bool
	// isUnsupported is set if the trap has an action that jobsim cannot interpret.
	isUnsupported bool
	// handled is the step that begins at the signal, or nil if no trap has run.
	handled *Trace
	assumed []string
}

// assume records something that the response to the signal depends on.
func (s *sigterm) assume(fact string) {
	if !slices.Contains(s.assumed, fact) {
		s.assumed = append(s.assumed, fact)
	}
}

// A blockedIn says what a shell waits for while time passes.
type blockedIn uint8

const (
	inCommand blockedIn = iota // a foreground command, which delays a trap until it ends
	inWait                     // the built-in wait, which a trapped signal interrupts
)

// block lets the time d pass. If the signal arrives meanwhile, block responds to it. It returns
// false for an unsupported trap.
func (sh *shell) block(d time.Duration, where blockedIn) bool {
	if !sh.getsSignalWithin(d) {
		sh.passTime(d)
		return true
	}
	sh.signal.hasArrived = true
	if sh.traps["TERM"] != "" {
		return sh.runTermTrap(d, where)
	}
	sh.endWithoutTermTrap()
	return true
}

// getsSignalWithin reports whether the signal arrives before the time d has passed.
func (sh *shell) getsSignalWithin(d time.Duration) bool {
	if sh.signal == nil || sh.signal.hasArrived {
		return false
	}
	return sh.signal.at < addTimes(sh.now, d)
}

// runTermTrap responds to a signal that arrives while the shell blocks for the time d, by running
// the TERM trap. It reports whether the trap's action is supported.
func (sh *shell) runTermTrap(d time.Duration, where blockedIn) bool {
	passed := sh.advanceToSignal()
	switch {
	case where == inWait:
		sh.status = exitTerminated
	case d == forever: // the foreground command never ends, so the trap never runs
		sh.passTime(forever)
	default: // a shell runs a trap only when the foreground command has ended
		sh.passTime(d - passed)
	}
	if sh.ended {
		return true
	}
	ok := sh.runTrap("TERM", sh.traps["TERM"])
	sh.signal.isUnsupported = !ok
	return ok
}

// endWithoutTermTrap ends the interpretation at a signal for which the script has no action.
func (sh *shell) endWithoutTermTrap() {
	hasExitTrap := sh.traps["EXIT"] != ""
	switch {
	case sh.ignoresTerm():
		sh.signal.isIgnored = true
	case hasExitTrap && sh.name == "bash": // bash catches the signal in order to run this trap
		sh.advanceToSignal()
		sh.status = exitTerminated
		sh.ended = true
		sh.isDying = true
		return
	case hasExitTrap && sh.signal.isInit:
		sh.assumeShell("sh is not bash, which would run the EXIT trap and exit with 143")
	}
	// The signal has no handler, so the rest of the script does not matter.
	sh.ended = true
	clear(sh.traps)
}

// advanceToSignal lets the time until the signal pass, and then starts the step in which the shell
// handles the signal. It returns the time that has passed.
func (sh *shell) advanceToSignal() time.Duration {
	d := max(0, sh.signal.at-sh.now)
	sh.passTime(d)
	sh.beginStep()
	sh.signal.handled = sh.last
	return d
}

// followToSignal interprets loops and unknown programs, in order to find out where in an endless
// script the signal arrives. It returns false if there is no signal or the statement is unsupported.
func (sh *shell) followToSignal(s *syntax.Stmt) bool {
	if sh.signal == nil || s.Negated {
		return false
	}
	switch cmd := s.Cmd.(type) {
	case *syntax.WhileClause:
		return !s.Background && sh.loop(cmd)
	case *syntax.CallExpr:
		return sh.followCall(s, cmd)
	}
	return false
}

// followCall interprets the simple command of the statement s for followToSignal, and reports
// whether it is supported. An unknown program succeeds at once.
func (sh *shell) followCall(s *syntax.Stmt, call *syntax.CallExpr) bool {
	sh.status = 0
	if len(call.Args) == 0 { // an assignment
		return true
	}
	a := sh.analysis()
	words := a.words(call)
	if s.Background || sh.mayAffectResponse(words[0]) {
		return false
	}
	switch a.call(words) {
	case hangs:
		return sh.block(forever, inCommand)
	case succeeds:
		return true
	case returns:
		sh.signal.assume(sh.quote(s) + " succeeds at once")
		return true
	}
	return false
}

// mayAffectResponse reports whether a command of this name may take time or change the course of
// the script, so that it cannot be assumed to succeed at once.
func (sh *shell) mayAffectResponse(name string) bool {
	takesTime := name == "wait" || programName(name) == "sleep"
	changesCourse := sh.isFunction(name) || slices.Contains(leaving, name)
	return takesTime || changesCourse
}

// loop interprets a while or until loop, whose iterations are all alike, and reports whether it is
// supported. It interprets only four iterations: two ordinary ones, the one in which the signal
// arrives, and one that shows whether the loop goes on.
func (sh *shell) loop(loop *syntax.WhileClause) bool {
	const (
		iterations = 4
		// The first iteration may differ from the others, so the second is measured.
		measuredIteration = 1
	)
	if sh.inLoop { // nested loops would take exponential time
		return false
	}
	sh.inLoop = true
	defer func() { sh.inLoop = false }()
	for i := range iterations {
		began := sh.now
		if !sh.statements(loop.Cond, asCondition) {
			return false
		}
		if !sh.ended && endsLoop(loop, sh.status) {
			sh.status = 0
			return true
		}
		if !sh.statements(loop.Do, asCommand) {
			return false
		}
		if sh.ended {
			return true
		}
		if i == measuredIteration && !sh.signal.hasArrived {
			if !sh.skipIterations(sh.now - began) {
				return false
			}
		}
	}
	sh.passTime(forever)
	return true
}

// endsLoop reports whether a while or until loop ends if its condition has the status.
func endsLoop(loop *syntax.WhileClause, status int32) bool {
	if loop.Until {
		return status == 0
	}
	return status != 0
}

// skipIterations lets the iterations of a loop pass that end before the signal. Each takes the time
// length. It returns false for an unsupported trap.
func (sh *shell) skipIterations(length time.Duration) bool {
	untilSignal := sh.signal.at - sh.now
	if length == 0 {
		// The loop never sleeps, so the signal comes during a command that ends right after it.
		return sh.block(untilSignal+time.Nanosecond, inCommand)
	}
	sh.passTime(untilSignal.Truncate(length))
	return true
}
