package simtest

import (
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"
)

// allStacks returns the stack trace of each goroutine.
func allStacks() []string {
	const firstSize = 1 << 20
	for size := firstSize; ; size *= 4 {
		buf := make([]byte, size)
		n := runtime.Stack(buf, true)
		if n < size { // otherwise the traces were cut off
			text := strings.TrimSpace(string(buf[:n]))
			return strings.Split(text, "\n\n")
		}
	}
}

// stacksOf returns the stack traces of the goroutines in a bubble, except package synctest's own.
// The result is not nil.
func stacksOf(bubble string) []string {
	stacks := []string{}
	for _, stack := range allStacks() {
		belongsToSynctest := strings.Contains(stack, "testing/synctest.")
		if bubbleOf(stack) == bubble && !belongsToSynctest {
			stacks = append(stacks, stack)
		}
	}
	return stacks
}

// ownFrames matches the frames of a stack trace that only start a process or record the trace.
var ownFrames = regexp.MustCompile(`(?m)^.*(runtime/debug\.Stack|/simtest\.(\(\*process\)|\(\*world\)|programStack|failOutsideProcess)).*\n\t.*\n`)

// programStack returns the caller's stack trace without the frames that do not concern the program.
func programStack() string {
	stack := string(debug.Stack())
	return strings.TrimSpace(ownFrames.ReplaceAllString(stack, ""))
}

// header returns the first line of a stack trace, such as "goroutine 7 [sleep (durable), synctest bubble 2]:".
func header(stack string) string {
	line, _, _ := strings.Cut(stack, "\n")
	return line
}

// isDurablyBlocked reports whether a stack trace shows a goroutine that only its own bubble can wake.
func isDurablyBlocked(stack string) bool { return strings.Contains(header(stack), "(durable)") }

// isWaitingForMutex reports whether a stack trace shows a goroutine that waits for a Mutex or an RWMutex.
func isWaitingForMutex(stack string) bool { return strings.Contains(header(stack), "Mutex.") }

// bubbleOf returns the number of the bubble in a stack trace, or "" if it has none.
func bubbleOf(stack string) string {
	_, rest, _ := strings.Cut(header(stack), "synctest bubble ")
	afterNumber := strings.TrimLeft(rest, "0123456789")
	return strings.TrimSuffix(rest, afterNumber)
}

// ownBubble returns the number of the caller's bubble, or "" if it has none.
func ownBubble() string {
	const headerSize = 128 // enough for the first line of a stack trace
	buf := make([]byte, headerSize)
	n := runtime.Stack(buf, false)
	return bubbleOf(string(buf[:n]))
}
