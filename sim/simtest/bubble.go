package simtest

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// The watchdog polls a case in real time. It gives up on a case that has made no progress for
// mutexPolls if only a mutex holds it up, and for maxPolls otherwise. It counts polls instead of
// measuring time, so that a pause in a debugger does not count.
const (
	mutexPolls = 10
	maxPolls   = 100
)

// pollInterval is the time between two polls. Tests lower it.
var pollInterval = 100 * time.Millisecond

// worlds holds the *world of each running case, by the number of its bubble.
var worlds sync.Map

// A stuckError says why a bubble could not end.
type stuckError struct {
	cause  stuckCause
	bubble string   // the number of the bubble, or "" if it did not start
	stacks []string // of the goroutines at fault, or nil for all of the bubble's
}

// A stuckCause is a sentence about a bubble, with the way out.
type stuckCause string

const (
	leftGoroutines stuckCause = "a goroutine is still there an hour of virtual time after the case. " +
		"Make it return when its context is canceled, or stop it in OnExit or t.Cleanup"
	deadlocked    stuckCause = "the setup function, Program.Check or a cleanup function is blocked for ever"
	waitsForMutex stuckCause = "a goroutine waits for a mutex, which stops virtual time. That is a limit of jobsim, and the program may be correct. " +
		"If a kill left it locked, unlock it with defer, or mark the steps with Process.TryStep, as database/sql requires. " +
		"If it is held during a sleep or a stall, use a channel as the lock"
	stoppedClock stuckCause = "virtual time has stopped, because a goroutine does real I/O, waits for something outside the case, or computes without a step. " +
		"Replace sockets and subprocesses with fakes or net.Pipe, and create all channels in the setup function"
	nestedBubble stuckCause = "ExploreProgram cannot start a bubble. Do not call it inside synctest.Test or t.Cleanup"
)

// Error returns the cause, followed by the stack traces of the first few goroutines at fault.
func (e *stuckError) Error() string {
	const maxStacks = 3
	stacks := e.stacks
	if stacks == nil && e.bubble != "" {
		stacks = stacksOf(e.bubble)
	}
	if len(stacks) > maxStacks {
		stacks = stacks[:maxStacks]
	}
	return paragraphs(string(e.cause)+".", paragraphs(stacks...))
}

// A bubbleState is what the goroutines outside a bubble know about it.
type bubbleState struct {
	number   atomic.Pointer[string] // as in stack traces, or nil until the bubble has started
	returned atomic.Bool            // the function that runs in the bubble has returned
}

// runInBubble calls f in a new synctest bubble, and returns nil once all its goroutines have ended.
// If they cannot end, it leaves them behind and returns the reason.
func (w *world) runInBubble(t *testing.T, f func(context.Context)) *stuckError {
	bubble := new(bubbleState)
	done := make(chan *stuckError, 1)
	go func() {
		defer func() {
			if recover() != nil { // synctest.Test panics if the bubble cannot start or cannot end
				done <- bubble.explainPanic()
			} else {
				done <- nil
			}
		}()
		synctest.Test(t, func(t *testing.T) {
			number := ownBubble()
			bubble.number.Store(&number)
			worlds.Store(number, w)
			defer worlds.Delete(number)
			f(t.Context())
			bubble.returned.Store(true)
		})
	}()
	return w.watch(bubble, done)
}

// explainPanic returns why synctest.Test has panicked, which follows from how far the bubble got.
func (b *bubbleState) explainPanic() *stuckError {
	number := b.number.Load()
	switch {
	case number == nil:
		return &stuckError{cause: nestedBubble}
	case b.returned.Load():
		return &stuckError{cause: leftGoroutines, bubble: *number}
	}
	return &stuckError{cause: deadlocked, bubble: *number}
}

// watch is the watchdog of a case. It waits for the bubble's result on done, and returns it. If the
// case stops making progress before that, watch gives up and returns the reason.
func (w *world) watch(bubble *bubbleState, done <-chan *stuckError) *stuckError {
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	var lastProgress int64
	idlePolls := 0
	for {
		select {
		case stuck := <-done:
			return stuck
		case <-ticker.C:
		}
		progress := w.progress.Load()
		number := bubble.number.Load()
		isStarting := number == nil
		if isStarting || progress != lastProgress {
			lastProgress = progress
			idlePolls = 0
			continue
		}
		idlePolls++
		if idlePolls%mutexPolls != 0 { // diagnose stops all goroutines, so it is not called at each poll
			continue
		}
		if stuck := diagnose(*number, idlePolls); stuck != nil {
			return stuck
		}
	}
}

// diagnose returns why a bubble has made no progress for a number of polls, or nil if it may still go on.
func diagnose(bubble string, idlePolls int) *stuckError {
	// Virtual time advances only while all goroutines of the bubble are durably blocked.
	stoppingClock := slices.DeleteFunc(stacksOf(bubble), isDurablyBlocked)
	notAtMutex := slices.DeleteFunc(slices.Clone(stoppingClock), isWaitingForMutex)
	onlyMutexesStopClock := len(stoppingClock) > 0 && len(notAtMutex) == 0
	switch {
	case onlyMutexesStopClock:
		return &stuckError{cause: waitsForMutex, bubble: bubble, stacks: stoppingClock}
	case idlePolls >= maxPolls:
		return &stuckError{cause: stoppedClock, bubble: bubble, stacks: notAtMutex}
	}
	return nil
}

// currentWorld returns the case to which the calling goroutine belongs, or nil if there is none.
func currentWorld() *world {
	value, ok := worlds.Load(ownBubble())
	if !ok {
		return nil
	}
	return value.(*world)
}
