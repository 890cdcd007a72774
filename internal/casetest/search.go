package casetest

import (
	"errors"
	"flag"
	"fmt"
	"regexp"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/jobsim/jobsim/sim/explore"
)

var caseFlag = flag.String("jobsim.case", "", "run only this `case` of each jobsim search, such as simtest.Explore")

// replayed is the latest value of the flag for which some search had the case.
var replayed atomic.Value

// ErrNoJob means that the undisturbed run had no Job.
var ErrNoJob = errors.New("nothing could be disrupted")

// Explore runs the search s for the test t, or only the case that the flag -jobsim.case names. It
// returns an error if the search could disrupt nothing, and skips the test if the search's cases were
// skipped. skipReason is then called for the message.
//
// A test may hold several searches, and only one of them needs to have the flag's case. For the
// others, the report and the error are both nil.
func Explore(t testing.TB, s explore.Search, skipReason func() string) (*explore.Report, error) {
	t.Helper()
	flaggedCase := *caseFlag
	if flaggedCase != "" {
		s.Case = flaggedCase
	}
	report, err := s.Explore(t.Context())
	if err != nil && flaggedCase != "" {
		failUnlessReplayed(t, flaggedCase, err)
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	replayed.Store(flaggedCase)

	if len(report.Results) == 0 { // the first case was skipped
		t.Skip(skipReason())
	}
	if !disruptedNothing(s, report) {
		return report, nil
	}
	if len(report.Skipped) > 0 {
		t.Skip(skipReason())
	}
	return nil, whyNothingWasDisrupted(s, report)
}

// failUnlessReplayed fails the test with err when it ends, unless another search has had the named
// case by then.
func failUnlessReplayed(t testing.TB, name string, err error) {
	t.Helper()
	t.Cleanup(func() {
		if replayed.Load() != name {
			t.Error("jobsim: -jobsim.case:", err)
		}
	})
}

// disruptedNothing reports whether a search of all cases has no result but the undisturbed run, which passed.
func disruptedNothing(s explore.Search, report *explore.Report) bool {
	if s.Case != "" { // only one case was asked for
		return false
	}
	passed := report.Smallest == nil
	return passed && len(report.Results) == 1
}

// whyNothingWasDisrupted returns the error for a search that tried only the undisturbed run.
func whyNothingWasDisrupted(s explore.Search, report *explore.Report) error {
	switch {
	case s.Budget == 1:
		return errors.New("nothing was disrupted, because the undisturbed run uses up a Search.Budget of 1: raise it, or leave it 0")
	case len(report.Undisrupted) == 0: // any Job would be listed there
		return ErrNoJob
	}
	return fmt.Errorf("nothing could be disrupted: the search selects no failure that applies to its Jobs. %v", report)
}

// ReplayCommand returns a shell command that runs one case of the test t. It works in any folder of
// the test's module.
func ReplayCommand(t testing.TB, name string) string {
	pattern := regexp.QuoteMeta(t.Name())
	pattern = strings.ReplaceAll(pattern, "/", "$/^")  // -run matches each level of subtests by itself
	pattern = strings.ReplaceAll(pattern, "'", `'\''`) // the pattern stands in single quotes
	return fmt.Sprintf("%s -run '^%s$' -args -jobsim.case=%s", goTestCommand(), pattern, name)
}

// goTestCommand returns "go test" with the build tags and the package of the running test binary, as
// far as they are known.
func goTestCommand() string {
	command := "go test"
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return command
	}
	for _, setting := range info.Settings {
		if setting.Key == "-tags" {
			command += " -tags " + setting.Value
		}
	}
	path, isTest := strings.CutSuffix(info.Path, ".test")
	hasImportPath := path != "command-line-arguments" // go test was given a package, and not a list of files
	if isTest && hasImportPath {
		command += " " + path
	}
	return command
}
