package simtest

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/search/casetest"
	"github.com/jobsim/jobsim/internal/text/legible"
)

// This file shortens and compares the messages of failed assertions.

var (
	// testifyTrace matches the start of a message of testify. It captures the file and line of the assertion, and
	// the rest of the stack.
	testifyTrace = regexp.MustCompile(`(?s)^\s*Error Trace:\s*(?:[^\n]*/)?([^\n/]+)(.*?)\n\s*Error:`)
	// testifyExtras matches the diff and the test's name in such a message.
	testifyExtras = regexp.MustCompile(`(?s)(\n\s*Diff:\n.*?)?\n\tTest: [^\n]*`)
	lineOfTest    = regexp.MustCompile(`[^\s/]+_test\.go:\d+`)
	lineOrNumber  = regexp.MustCompile(`(\.go:\d+)|\d+`)
)

// oneLine returns a message in one line, without testify's stack and diff.
func oneLine(message string) string {
	message = testifyTrace.ReplaceAllString(message, "$1:")
	message = testifyExtras.ReplaceAllString(message, "")
	return strings.Join(strings.Fields(message), " ")
}

// shortLine is like oneLine, but makes the line fit for a report.
func shortLine(message string) string {
	const maxMessage = 300
	return legible.Line(legible.Short(cmp.Or(oneLine(message), "The test gave no message."), maxMessage))
}

// callersOf returns a suffix that says where the test called the helper in which an assertion of testify failed.
// It returns "" for any other message.
func callersOf(message string) string {
	trace := testifyTrace.FindStringSubmatch(message)
	if trace == nil || !lineOfTest.MatchString(trace[2]) {
		return ""
	}
	return " (called from " + legible.Line(strings.Join(lineOfTest.FindAllString(trace[2], -1), ", ")) + ")"
}

// withoutNumbers removes all numbers from a message, except line numbers.
func withoutNumbers(message string) string { return lineOrNumber.ReplaceAllString(message, "$1") }

// patternsOf returns each message without the words that seem to name an item. Among similar messages about other
// customers, "Ann got 2 mails" has the pattern "* got 2 mails".
func patternsOf(messages []string) []string {
	words := make([][]string, len(messages))
	for i, message := range messages {
		words[i] = strings.Fields(casetest.Gist(oneLine(message) + callersOf(message)))
	}
	maskItems(words)
	patterns := make([]string, len(messages))
	for i := range messages {
		patterns[i] = strings.Join(slices.Compact(words[i]), " ") // a name may have several words
		if patterns[i] == itemMask {
			patterns[i] = messages[i] // it has nothing in common with the others
		}
	}
	return patterns
}

const itemMask = "*"

// maskItems replaces the words that seem to name an item with itemMask. tails holds the remaining words of messages
// that are alike so far. A word names an item if many words occur in its place, and fewer messages than that share it.
func maskItems(tails [][]string) {
	const fewestItems = 4
	uses := map[string]int{}
	tails = slices.DeleteFunc(slices.Clone(tails), func(tail []string) bool { return len(tail) == 0 })
	for _, tail := range tails {
		uses[tail[0]]++
	}
	byWord := map[string][][]string{}
	for _, tail := range tails {
		namesAssertion := strings.Contains(tail[0], ".go:") && strings.HasSuffix(tail[0], ":")
		if len(uses) >= fewestItems && uses[tail[0]] < len(uses) && !namesAssertion {
			tail[0] = itemMask
		}
		byWord[tail[0]] = append(byWord[tail[0]], tail[1:])
	}
	for _, alike := range byWord {
		maskItems(alike)
	}
}
