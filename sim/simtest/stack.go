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

// stacksInBubble returns the stack traces of the goroutines in the synctest bubble with the given ID. It
// leaves out package synctest's own goroutines.
func stacksInBubble(bubble string) []string {
	stacks := []string{} // not nil, which in a stuckError stands for all goroutines
	for _, stack := range allStacks() {
		belongsToSynctest := strings.Contains(stack, "testing/synctest.")
		if bubbleIDOf(stack) == bubble && !belongsToSynctest {
			stacks = append(stacks, stack)
		}
	}
	return stacks
}

// internalFrames matches the frames of a stack trace that only start a process or record the trace.
var internalFrames = regexp.MustCompile(`(?m)^.*(runtime/debug\.Stack|/simtest\.(\(\*process\)|\(\*caseRun\)|programStack|failOutsideProcess)).*\n\t.*\n`)

// programStack returns the caller's stack trace without the frames of this package's own machinery.
func programStack() string {
	stack := string(debug.Stack())
	return strings.TrimSpace(internalFrames.ReplaceAllString(stack, ""))
}

// header returns the first line of a stack trace, such as "goroutine 7 [sleep (durable), synctest bubble 2]:".
func header(stack string) string {
	line, _, _ := strings.Cut(stack, "\n")
	return line
}

// isDurablyBlocked reports whether a stack trace shows a goroutine that is durably blocked, as package
// synctest defines it: only the fake clock or another goroutine of its bubble can wake it.
func isDurablyBlocked(stack string) bool { return strings.Contains(header(stack), "(durable)") }

// isWaitingForMutex reports whether a stack trace shows a goroutine that waits for a Mutex or an RWMutex.
func isWaitingForMutex(stack string) bool { return strings.Contains(header(stack), "Mutex.") }

// bubbleIDOf returns the ID of the synctest bubble in a goroutine's stack trace, or "" if there is none.
// For "goroutine 7 [running, synctest bubble 2]:", it returns "2".
func bubbleIDOf(stack string) string {
	_, rest, _ := strings.Cut(header(stack), "synctest bubble ")
	afterNumber := strings.TrimLeft(rest, "0123456789") // "]:" in the example
	return strings.TrimSuffix(rest, afterNumber)
}

// currentBubbleID returns the ID of the calling goroutine's synctest bubble, or "" if it is in no bubble.
func currentBubbleID() string { return bubbleIDOf(currentHeader()) }

// goroutineIDOf returns the start of a stack trace, such as "goroutine 7".
func goroutineIDOf(stack string) string {
	id, _, _ := strings.Cut(stack, " [")
	return id
}

// currentParentID returns the ID of the goroutine that started the calling goroutine, or "" if the calling
// goroutine runs Program.Main.
func currentParentID() string {
	_, origin, _ := strings.Cut(string(debug.Stack()), "\ncreated by ")
	function, id, _ := strings.Cut(header(origin), " in ")
	if strings.Contains(function, "/sim/simtest.(*") {
		return ""
	}
	return id
}

// currentHeader returns the first line of the calling goroutine's stack trace.
func currentHeader() string {
	const headerSize = 128 // enough for the first line of a stack trace
	buf := make([]byte, headerSize)
	n := runtime.Stack(buf, false)
	return header(string(buf[:n]))
}
