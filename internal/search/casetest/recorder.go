// Package casetest runs the cases of a search inside a Go test. Packages simtest and simenv share it.
package casetest

import (
	"context"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
)

// A Recorder is the testing.TB of one case. It records failures, skips and messages instead of
// passing them to the test. It is safe for concurrent use.
type Recorder struct {
	testing.TB
	ctx context.Context

	mu              sync.Mutex
	failed, skipped bool
	lines           []string
	failures        []string
	cleanups        []func()
}

// recorderKey is the context key that marks the context of a Recorder.
type recorderKey struct{}

// NewRecorder returns a Recorder for one case of the test t. Its context derives from ctx.
func NewRecorder(ctx context.Context, t testing.TB) *Recorder {
	return &Recorder{TB: t, ctx: context.WithValue(ctx, recorderKey{}, true)}
}

// IsRecorded reports whether t is a Recorder or wraps one.
func IsRecorded(t testing.TB) bool { return !IsSpec(t) && t.Context().Value(recorderKey{}) != nil }

// Call calls f and waits for it to return. It uses a new goroutine, because FailNow and SkipNow end
// the goroutine that calls them. A panic in f is recorded as a failure.
func (r *Recorder) Call(f func()) {
	var done sync.WaitGroup
	done.Go(func() {
		defer func() {
			if p := recover(); p != nil {
				r.Errorf("panic: %v\n%s", p, debug.Stack())
			}
		}()
		f()
	})
	done.Wait()
}

// Close calls the cleanup functions, the latest first. A cleanup function may register further ones.
func (r *Recorder) Close() {
	for {
		cleanup, ok := r.popCleanup()
		if !ok {
			return
		}
		r.Call(cleanup)
	}
}

// popCleanup removes and returns the latest cleanup function, and reports whether there was one.
func (r *Recorder) popCleanup() (cleanup func(), ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.cleanups) == 0 {
		return nil, false
	}
	last := len(r.cleanups) - 1
	cleanup = r.cleanups[last]
	r.cleanups = r.cleanups[:last]
	return cleanup, true
}

// Messages returns everything that the case has logged.
func (r *Recorder) Messages() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return strings.Join(r.lines, "\n")
}

// FirstMessages returns up to n distinct messages. The messages of failures come first.
func (r *Recorder) FirstMessages(n int) (first []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, message := range slices.Concat(r.failures, r.lines) {
		if len(first) < n && !slices.Contains(first, message) {
			first = append(first, message)
		}
	}
	return first
}

// Log adds a line to [Recorder.Messages].
func (r *Recorder) Log(args ...any) {
	line := formatLine(args)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lines = append(r.lines, line)
}

func formatLine(args []any) string { return strings.Trim(fmt.Sprintln(args...), "\n") }

// Cleanup registers a function that [Recorder.Close] calls.
func (r *Recorder) Cleanup(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.cleanups = append(r.cleanups, f)
}

// Fail marks the case as failed.
func (r *Recorder) Fail() {
	r.mu.Lock()
	defer r.mu.Unlock()
	var message string
	if len(r.lines) > 0 {
		message = r.lines[len(r.lines)-1]
	}
	r.failures = append(r.failures, message)
	r.failed = true
}

// Failures returns the latest message before each call of Fail.
func (r *Recorder) Failures() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.failures)
}

// Failed reports whether the case has failed.
func (r *Recorder) Failed() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.failed
}

// SkipNow marks the case as skipped, and ends the calling goroutine.
func (r *Recorder) SkipNow() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.skipped = true
	runtime.Goexit()
}

// Skipped reports whether the case was skipped.
func (r *Recorder) Skipped() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.skipped
}

// Context returns the context of the case.
func (r *Recorder) Context() context.Context { return r.ctx }

// Helper does nothing, because the messages have no line numbers.
func (r *Recorder) Helper() {}

// FailNow calls Fail, and ends the calling goroutine.
func (r *Recorder) FailNow() { r.Fail(); runtime.Goexit() }

// Logf formats a line and calls Log.
func (r *Recorder) Logf(format string, args ...any) { r.Log(fmt.Sprintf(format, args...)) }

// Error is like Log followed by Fail, but another goroutine's line cannot come between them.
func (r *Recorder) Error(args ...any) {
	line := formatLine(args)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lines = append(r.lines, line)
	r.failures = append(r.failures, line)
	r.failed = true
}

// Errorf formats a line and calls Error.
func (r *Recorder) Errorf(format string, args ...any) { r.Error(fmt.Sprintf(format, args...)) }

// Fatal calls Error, and ends the calling goroutine.
func (r *Recorder) Fatal(args ...any) { r.Error(args...); runtime.Goexit() }

// Fatalf formats a line and calls Fatal.
func (r *Recorder) Fatalf(format string, args ...any) { r.Fatal(fmt.Sprintf(format, args...)) }

// Skip calls Log and SkipNow.
func (r *Recorder) Skip(args ...any) { r.Log(args...); r.SkipNow() }

// Skipf calls Logf and SkipNow.
func (r *Recorder) Skipf(format string, args ...any) { r.Logf(format, args...); r.SkipNow() }
