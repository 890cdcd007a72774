package casetest

import (
	"errors"
	"flag"
	"fmt"
	"time"

	"github.com/jobsim/jobsim/internal/text/legible"
)

// ErrOutOfTime means that a case was not started or not finished, because go test is about to end the test binary.
// If Search.Run returns it, [Explore] starts no further case. Such a search must have one worker.
var ErrOutOfTime = errors.New("go test is about to time out")

// A TimeLimit keeps enough of go test's timeout for a search to report its results and clean up. The zero
// value sets no limit. It must be used outside a synctest bubble, by one goroutine.
type TimeLimit struct {
	// Deadline is the test's method of that name.
	Deadline func() (time.Time, bool)

	caseBegan  time.Time // of the latest case
	longestRun time.Duration
	wasReached bool
}

// Run calls f, which runs one case. If too little time remains, it returns [ErrOutOfTime] instead.
func (l *TimeLimit) Run(f func()) error {
	if l.reaches(margin(testTimeout(), l.longestRun)) {
		return ErrOutOfTime
	}
	l.caseBegan = time.Now()
	f()
	l.longestRun = max(l.longestRun, time.Since(l.caseBegan))
	return nil
}

// MustEndCase reports whether the running case must end now. A case of the usual length may go on, because
// Run has left enough time for it.
func (l *TimeLimit) MustEndCase() bool {
	isUnusuallyLong := time.Since(l.caseBegan) > 2*l.longestRun
	return isUnusuallyLong && l.reaches(margin(testTimeout(), 0)*4/5)
}

// MustAbandonCase reports whether the search must write its report without waiting for the running case to end.
func (l *TimeLimit) MustAbandonCase() bool { return l.reaches(margin(testTimeout(), 0) * 2 / 5) }

// reaches reports whether less than d remains of the timeout, and remembers that for [TimeLimit.Note].
func (l *TimeLimit) reaches(d time.Duration) bool {
	if deadline, ok := l.deadline(); ok && time.Until(deadline) < d {
		l.wasReached = true
		return true
	}
	return false
}

// deadline returns the time at which go test ends the test binary, and reports whether there is one.
func (l *TimeLimit) deadline() (deadline time.Time, ok bool) {
	if l.Deadline == nil {
		return time.Time{}, false
	}
	defer func() { _ = recover() }() // Deadline panics inside a bubble, and the search has a better error for that
	return l.Deadline()
}

// Note returns a sentence for the report of a search that has run all its cases, if too little time was left to
// repeat one of them. Otherwise it returns "".
func (l *TimeLimit) Note() string {
	if !l.wasReached {
		return ""
	}
	return "The timeout of go test left too little time to repeat cases, so the results were not checked for chance."
}

// margin returns the time that must remain for a case to start. timeout is the value of go test's flag.
func margin(timeout, longestRun time.Duration) time.Duration {
	least := 5 * time.Second
	if timeout > 0 && timeout < time.Minute {
		least = timeout / (time.Minute / least)
	}
	return max(least, 2*longestRun)
}

// testTimeout returns the value of go test's flag -timeout, or 0 if there is none.
func testTimeout() time.Duration {
	f := flag.Lookup("test.timeout")
	if f == nil {
		return 0
	}
	timeout, _ := time.ParseDuration(f.Value.String())
	return timeout
}

// CutShortError returns the error of a search that has run out of time after that many cases. findings describes
// what those cases have shown.
func CutShortError(cases int, findings string) error {
	return fmt.Errorf("the search stopped after %s, because %w. Raise -timeout, or lower Search.Budget.\n\n%s",
		legible.Count(cases, "case"), ErrOutOfTime, findings)
}
