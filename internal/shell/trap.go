package shell

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"mvdan.cc/sh/v3/syntax"
)

// This file interprets trap, and the background commands that scripts use to let a trap run at once.

// trapConditions maps the spellings of the two conditions that matter to their names.
var trapConditions = map[string]string{"TERM": "TERM", "SIGTERM": "TERM", "15": "TERM", "EXIT": "EXIT", "0": "EXIT"}

// debianImages matches images in which sh is dash.
var debianImages = regexp.MustCompile(`(^|/)(debian|ubuntu)([:@][^/]*)?$`)

// These are the special actions of trap.
const (
	ignoreAction = ""
	resetAction  = "-"
)

// trap interprets the arguments of the built-in trap, and reports whether they are supported.
func (sh *shell) trap(args []string) bool {
	if len(args) > 0 && args[0] == "--" {
		args = args[1:]
	}
	if len(args) < 2 {
		return false
	}
	action, conditions := args[0], args[1:]
	runsCommands := action != resetAction && action != ignoreAction
	if runsCommands && sh.inTrap != "" { // within a trap, only resetting and ignoring are supported
		return false
	}
	for _, condition := range conditions {
		if !sh.supportsTrap(condition, action) {
			return false
		}
		if strings.HasPrefix(condition, "SIG") {
			if sh.isDash() { // it reports a bad trap, and skips the other conditions
				sh.status = 1
				return true
			}
			sh.assumeShell("sh is not dash, which rejects the name " + condition)
		}
		sh.setTrap(trapConditions[condition], action)
	}
	return true
}

// supportsTrap reports whether jobsim can follow a script that sets the action for the condition.
// The action of a signal is checked only when the signal arrives.
func (sh *shell) supportsTrap(condition, action string) bool {
	if !stopSignals.MatchString(condition) {
		return false
	}
	if trapConditions[condition] == "EXIT" && action != resetAction {
		return sh.understands(action)
	}
	return true
}

// setTrap sets or resets the action for the name of a condition.
func (sh *shell) setTrap(name, action string) {
	traps := map[string]string{} // a new map, because copies of the shell share the old map
	maps.Copy(traps, sh.traps)
	if action == resetAction {
		delete(traps, name)
	} else {
		traps[name] = action
	}
	sh.traps = traps
}

// ignoresTerm reports whether the script has told the shell to ignore SIGTERM.
func (sh *shell) ignoresTerm() bool {
	action, isTrapped := sh.traps["TERM"]
	return isTrapped && action == ignoreAction
}

// isDash reports whether the shell is known to be dash.
func (sh *shell) isDash() bool {
	if sh.name == "sh" {
		return debianImages.MatchString(sh.container.Image)
	}
	return sh.name == "dash"
}

// assumeShell records a fact that the response to SIGTERM depends on, if the image may have any
// shell under the name sh.
func (sh *shell) assumeShell(fact string) {
	if sh.signal == nil {
		return
	}
	mayBeAnyShell := sh.name == "sh" && !baseImages.MatchString(sh.container.Image)
	if mayBeAnyShell {
		sh.signal.assume(fact)
	}
}

// bareExitStatus returns the status of an exit without an argument. That is the status of the
// previous command, but in a trap it is the status from before the trap. The exception is bash,
// which takes the previous command in a TERM trap too.
func (sh *shell) bareExitStatus() int32 {
	if sh.inTrap == "" {
		return sh.status
	}
	if sh.inTrap == "TERM" {
		if sh.name == "bash" {
			return sh.status
		}
		if sh.status != sh.beforeTrap {
			sh.assumeShell("sh is not bash, in which the trap would exit with " + strconv.Itoa(int(sh.status)))
		}
	}
	return sh.beforeTrap
}

// understands reports whether jobsim can interpret the action of an EXIT trap.
func (sh *shell) understands(action string) bool {
	trial := *sh
	trial.first = &Trace{}
	trial.last = &Trace{}
	trial.signal = nil
	return trial.runTrap("EXIT", action)
}

// runTrap interprets the action of a trap, and reports whether it is supported. Unless the action
// exits, the script's status stays.
func (sh *shell) runTrap(condition, action string) bool {
	file, err := parseScript(action, syntax.LangBash)
	if err != nil {
		return false
	}
	savedScript := sh.script
	savedMustFail := sh.mustFail
	sh.script = action
	sh.mustFail = false // nothing in the action is guessed
	sh.inTrap = condition
	sh.beforeTrap = sh.status

	ok := sh.statements(file.Stmts, asCommand)

	sh.script = savedScript
	sh.mustFail = savedMustFail
	sh.inTrap = ""
	if !sh.ended {
		sh.status = sh.beforeTrap
	}
	return ok
}

// runExitTrap interprets the EXIT trap, if the script has one and has reached its end. It
// returns false if the trap's action is unsupported.
func (sh *shell) runExitTrap() bool {
	action := sh.traps["EXIT"]
	if action == "" || sh.last.hangs {
		return true
	}
	sh.ended = false
	ok := sh.runTrap("EXIT", action)
	if sh.isDying { // the trap cannot change the status
		sh.status = exitTerminated
	}
	return ok
}

// replaceShell drops the traps, as exec does. A signal that is ignored stays so.
func (sh *shell) replaceShell() {
	if sh.ignoresTerm() {
		sh.traps = map[string]string{"TERM": ignoreAction}
	} else {
		sh.traps = nil
	}
}

// A backgroundJob is a command that was started with &.
type backgroundJob struct {
	end    time.Duration // since the start of the script
	status int32
}

// background interprets a simple command that is followed by &. It returns false for any other
// statement, and for a command that is unsupported or prints something.
func (sh *shell) background(s *syntax.Stmt) bool {
	if sh.rules != Current {
		return false
	}
	_, isSimple := s.Cmd.(*syntax.CallExpr)
	if !isSimple || !s.Background {
		return false
	}
	foreground := *s
	foreground.Background = false
	child := sh.fork()
	steps := child.last
	if !child.simple(&foreground) {
		// To find the response to a signal, it is enough to know that the job never ends.
		isEndless := sh.signal != nil && sh.analysis().statement(&foreground, asCondition) == hangs
		if !isEndless {
			return false
		}
		child.passTime(forever)
	}
	job := backgroundJob{end: child.now, status: child.status}
	sh.jobs = append(slices.Clip(sh.jobs), job) // copies of the shell share the old array
	sh.status = 0
	isSilent := steps.next == nil && len(steps.prints) == 0
	return isSilent
}

// fork returns the shell that runs a background job. It records its own steps, gets no signal, and
// has no options, traps or jobs.
func (sh *shell) fork() *shell {
	child := *sh
	child.last = &Trace{}
	child.signal = nil
	child.flags = ""
	child.traps = nil
	child.jobs = nil
	return &child
}

// waitForJobs interprets the arguments of the built-in wait, and reports whether they are
// supported. It supports "wait", which waits for all jobs, and "wait $!".
func (sh *shell) waitForJobs(args []string) bool {
	if sh.hasGuessed { // an unknown statement may have started a job
		return false
	}
	end := sh.now
	switch {
	case len(args) == 0:
		for _, job := range sh.jobs {
			end = max(end, job.end)
		}
	case slices.Equal(args, []string{"$!"}) && len(sh.jobs) > 0:
		latest := sh.jobs[len(sh.jobs)-1]
		end = max(end, latest.end)
		sh.status = latest.status
	default:
		return false
	}
	if end == forever {
		return sh.block(forever, inWait)
	}
	return sh.block(end-sh.now, inWait)
}
