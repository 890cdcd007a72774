// Package traceback reads the stack traces of goroutines.
package traceback

import (
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"
)

// All returns the stack trace of each goroutine.
func All() []string {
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

// InBubble returns the stack traces of the goroutines in the synctest bubble with the given ID. It
// leaves out package synctest's own goroutines. The result is never nil.
func InBubble(bubble string) []string {
	stacks := []string{}
	for _, stack := range All() {
		if isInBubble(stack, bubble) {
			stacks = append(stacks, stack)
		}
	}
	return stacks
}

// Of returns the stack trace of the goroutine with the given ID, or "" if it has ended.
func Of(id string) string {
	for _, stack := range All() {
		if GoroutineID(stack) == id {
			return stack
		}
	}
	return ""
}

func isInBubble(stack, bubble string) bool {
	return BubbleID(stack) == bubble && !strings.Contains(stack, "testing/synctest.")
}

// activeState matches the header of a goroutine that can run, or waits only for the garbage collector.
var activeState = regexp.MustCompile(`^[^\[]*\[(runnable|preempted|semacquire|GC |stopping the world|flushing proc caches)`)

// ClockBlockers returns those stack traces of [All] that may keep a bubble's time from advancing.
//
// Go takes a goroutine out of its bubble while it helps the garbage collector. An active goroutine
// without a bubble is therefore included, unless its creator is known to be outside the bubble.
func ClockBlockers(all []string, bubble string) []string {
	byID := map[string]string{}
	for _, stack := range all {
		byID[GoroutineID(stack)] = stack
	}
	mayBeMember := func(stack string) bool {
		for BubbleID(stack) == "" && activeState.MatchString(stack) {
			_, creator := creatorOf(stack)
			stack = byID[creator] // or "" if the creator has ended
		}
		return stack == "" || BubbleID(stack) == bubble
	}
	blockers := []string{}
	for _, stack := range all {
		isActive := activeState.MatchString(stack) && mayBeMember(stack)
		if isActive || isInBubble(stack, bubble) && !IsDurablyBlocked(stack) {
			blockers = append(blockers, stack)
		}
	}
	return blockers
}

// HasCaller reports whether the calling goroutine's stack trace contains name, which is part of a function's full name.
func HasCaller(name string) bool { return strings.Contains(string(debug.Stack()), name) }

// Header returns the first line of a stack trace, such as "goroutine 7 [sleep (durable), synctest bubble 2]:".
func Header(stack string) string {
	line, _, _ := strings.Cut(stack, "\n")
	return line
}

// IsDurablyBlocked reports whether a stack trace shows a goroutine that is durably blocked, as package
// synctest defines it: only the fake clock or another goroutine of its bubble can wake it.
func IsDurablyBlocked(stack string) bool { return strings.Contains(Header(stack), "(durable)") }

// IsWaitingForMutex reports whether a stack trace shows a goroutine that waits for a Mutex or an RWMutex.
func IsWaitingForMutex(stack string) bool { return strings.Contains(Header(stack), "Mutex.") }

// BubbleID returns the ID of the synctest bubble in a goroutine's stack trace, or "" if there is none.
// For "goroutine 7 [running, synctest bubble 2]:", it returns "2".
func BubbleID(stack string) string {
	_, rest, _ := strings.Cut(Header(stack), "synctest bubble ")
	afterNumber := strings.TrimLeft(rest, "0123456789") // "]:" in the example
	return strings.TrimSuffix(rest, afterNumber)
}

// CurrentBubbleID returns the ID of the calling goroutine's synctest bubble, or "" if it is in no bubble.
func CurrentBubbleID() string { return BubbleID(currentHeader()) }

// GoroutineID returns the start of a stack trace, such as "goroutine 7".
func GoroutineID(stack string) string {
	id, _, _ := strings.Cut(stack, " [")
	return id
}

// Creator returns the function and the ID of the goroutine that started the calling goroutine.
func Creator() (function, id string) { return creatorOf(string(debug.Stack())) }

func creatorOf(stack string) (function, id string) {
	_, origin, _ := strings.Cut(stack, "\ncreated by ")
	function, id, _ = strings.Cut(Header(origin), " in ")
	return function, id
}

// CurrentID returns the ID of the calling goroutine, as [GoroutineID] does.
func CurrentID() string { return GoroutineID(currentHeader()) }

// currentHeader returns the first line of the calling goroutine's stack trace.
func currentHeader() string {
	const headerSize = 128 // enough for the first line of a stack trace
	buf := make([]byte, headerSize)
	n := runtime.Stack(buf, false)
	return Header(string(buf[:n]))
}
