package simtest

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/internal/search/casetest"
	"github.com/jobsim/jobsim/internal/util/traceback"
)

// This file serves the cases that have a server of adapter.InMemory.

// addMemoryServer implements [casetest.ProgramCase.AddMemoryServer].
func (cr *caseRun) addMemoryServer() {
	cr.mu.Lock()
	defer cr.mu.Unlock()
	cr.hasMemoryServer.Store(true)
	if !cr.over { // or nothing would discard the rescue
		cr.prepareRescue() // so that a skipped case stops its server
	}
	if cr.learnsUsualCalls { // this is the first case, so the pools may hold timers of an earlier test
		casetest.EmptyPools()
	}
}

// limitWait shortens a wait if a server runs in the case. Its tickers can make the days between two runs of a
// CronJob take more real time than the watchdog allows.
func (cr *caseRun) limitWait(wait time.Duration) time.Duration {
	if cr.hasMemoryServer.Load() {
		return min(wait, time.Minute)
	}
	return wait
}

// hasStuckLibrary reports whether the case has a server in memory, and waits only for mutexes of libraries. Clients
// such as Pub/Sub's sleep under a mutex, even if no call has failed, and the program's author cannot change that.
func (cr *caseRun) hasStuckLibrary(stuck *stuckError) bool {
	return cr.hasMemoryServer.Load() && !slices.ContainsFunc(stuck.stacks, waitsForOwnMutex)
}

// lockCaller matches a stack trace up to its first frame outside package sync. Its group is that frame's file.
var lockCaller = regexp.MustCompile(`^.*\n(?:(?:internal/)?sync\..*\n.*\n)+.*\n(.*)`)

// waitsForOwnMutex reports whether a stack trace shows a call of Lock from outside the downloaded modules.
func waitsForOwnMutex(stack string) bool {
	match := lockCaller.FindStringSubmatch(stack)
	return match == nil || !traceback.IsDependency(match[1])
}

// besideServer returns the error to report instead of e, whose cause is stoppedClock. A server's tickers keep a
// bubble from deadlocking, so the result also shows where the setup function or Program.Check waits.
func (e *stuckError) besideServer() *stuckError {
	isOtherCode := func(stack string) bool { return !strings.Contains(stack, ".callOutsideProcess.func") }
	testCode := slices.DeleteFunc(traceback.InBubble(e.bubble), isOtherCode)
	return &stuckError{cause: stuckBesideServer, bubble: e.bubble, stacks: append(testCode, e.stacks...)}
}
