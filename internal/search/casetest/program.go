package casetest

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// A ProgramCase gives package adapter access to the case of simtest.ExploreProgram in which it runs.
type ProgramCase struct {
	// T is the testing.TB that the setup function has received.
	T testing.TB
	// Outage is the value of Scenario.Outage.
	Outage time.Duration
	// Abort stops the search with an error, because the case cannot be completed.
	Abort func(error)
	// Remark adds a line to the report, whether the search passes or fails. Equal lines appear once.
	Remark func(text string)
	// Progress tells the watchdog that the case is not stuck.
	Progress func()
	// Pause lets virtual time pass that the program has not asked for. It returns false if a mutex has prevented that.
	Pause func(time.Duration) bool
	// AddMemoryServer tells the search that a server runs inside the case.
	AddMemoryServer func()
	// HasServerClock is set if a real server shows the case's time.
	HasServerClock atomic.Bool
	// RecordsStacks is set if the report needs the place of each step. Stacks then holds the stack trace that a real
	// process has sent with a request, by the ID of the goroutine that serves the request.
	RecordsStacks bool
	Stacks        sync.Map
	// Shared holds values that all processes of the case share.
	Shared sync.Map
}

// EmptyPools empties every sync.Pool, which takes two collections. Some clients keep timers in a pool, and the
// use of a timer from an earlier case is a fatal error.
func EmptyPools() {
	runtime.GC()
	runtime.GC()
}

// programCaseKey is the context key of a *ProgramCase.
type programCaseKey struct{}

// WithProgramCase returns a copy of ctx for which [ProgramCaseOf] returns c.
func WithProgramCase(ctx context.Context, c *ProgramCase) context.Context {
	return context.WithValue(ctx, programCaseKey{}, c)
}

// ProgramCaseOf returns the case to which the context of a process or of ProgramCase.T belongs, or nil if there is none.
func ProgramCaseOf(ctx context.Context) *ProgramCase {
	c, _ := ctx.Value(programCaseKey{}).(*ProgramCase)
	return c
}

// processDoneKey is the context key of the channel that [ProcessDone] returns.
type processDoneKey struct{}

// WithProcessDone returns a copy of ctx for which [ProcessDone] returns done.
func WithProcessDone(ctx context.Context, done <-chan struct{}) context.Context {
	return context.WithValue(ctx, processDoneKey{}, done)
}

// ProcessDone returns a channel that is closed when the process to which ctx belongs exits or is killed.
// Unlike ctx.Done, it stays open after SIGTERM.
func ProcessDone(ctx context.Context) <-chan struct{} {
	done, _ := ctx.Value(processDoneKey{}).(<-chan struct{})
	return done
}
