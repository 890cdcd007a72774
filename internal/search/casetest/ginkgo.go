package casetest

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/jobsim/jobsim/internal/util/traceback"
)

// IsSpec reports whether t comes from Ginkgo's GinkgoTB.
func IsSpec(t testing.TB) bool { return strings.HasPrefix(fmt.Sprintf("%T", t), "*ginkgo.") }

// Context is like t.Context, but also works in a spec of Ginkgo before 2.23.3, where that method panics.
func Context(t testing.TB) context.Context {
	if !IsSpec(t) {
		return t.Context()
	}
	ctx, cancel := context.WithCancel(context.Background())
	t.Cleanup(cancel)
	return ctx
}

// suiteFrames matches the stack trace of a test that runs a Ginkgo suite, and captures the test's function.
var suiteFrames = regexp.MustCompile(`ginkgo/v2\.RunSpecs\((?s:.*)\.(Test\w*)[.(].*\n.*\ntesting\.tRunner\(`)

// unreliableSpace matches white space in a spec's name that a replay command cannot repeat literally. Ginkgo
// indents each line that it prints, and its older versions add a space for a container without a name.
var unreliableSpace = regexp.MustCompile(`\s{2,}|[\t\n\r]`)

// specFlags returns the flags of go test that select the spec t, including -args.
func specFlags(t testing.TB) string {
	name := unreliableSpace.ReplaceAllString(regexp.QuoteMeta(t.Name()), `\s+`)
	flags := "-args -ginkgo.focus=" + shellQuote(name+"$")
	// Without -run, the tests beside the suite would run too, and their searches may lack the case. Ginkgo does
	// not tell a spec which test runs it.
	for _, stack := range traceback.All() {
		if match := suiteFrames.FindStringSubmatch(stack); match != nil {
			return runFlag(match[1]) + " " + flags
		}
	}
	return flags
}
