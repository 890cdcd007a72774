package casetest

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/jobsim/jobsim/internal/traceback"
)

// IsSpec reports whether t comes from Ginkgo's GinkgoTB.
func IsSpec(t testing.TB) bool { return strings.HasPrefix(fmt.Sprintf("%T", t), "*ginkgo.") }

// suiteFrames matches the stack trace of a test that runs a Ginkgo suite, and captures the test's function.
var suiteFrames = regexp.MustCompile(`ginkgo/v2\.RunSpecs\((?s:.*)\.(Test\w*)[.(].*\n.*\ntesting\.tRunner\(`)

// specFlags returns the flags of go test that select the spec t, including -args.
func specFlags(t testing.TB) string {
	flags := "-args -ginkgo.focus=" + shellQuote(regexp.QuoteMeta(t.Name())+"$")
	// Without -run, the tests beside the suite would run too, and their searches may lack the case. Ginkgo does
	// not tell a spec which test runs it.
	for _, stack := range traceback.All() {
		if match := suiteFrames.FindStringSubmatch(stack); match != nil {
			return runFlag(match[1]) + " " + flags
		}
	}
	return flags
}
