package simtest

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jobsim/jobsim/internal/casetest"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
)

// A Program is the code that [ExploreProgram] runs as a container, and the check of one case. Both
// fields are required.
type Program struct {
	// Main is called for each run of the container, and several calls may overlap. SIGTERM cancels its
	// context. The exit code is 0 for nil, the result of the error's method ExitCode() int if it has
	// one, 1 for any other error, and 2 for a panic on Main's own goroutine.
	Main func(ctx context.Context) error
	// Check makes assertions after the case is over and all processes have ended. It receives the
	// result of the Job, or of the CronJob's first Job. It may call [Outcome].
	Check func(r sim.Result)
}

// reruns is how often the smallest failing case is repeated, to see whether it always fails.
const reruns = 10

var errOuterTest = errors.New("an assertion failed on the enclosing test's t, or the race detector found a race. " +
	"Assertions must use the t that the setup function receives")

// ExploreProgram runs Go code as the container of a Job or CronJob: first undisturbed, and then with
// each disruption at each moment, including each [Step]. If a case fails, the test fails with the
// smallest failing case, the steps of its processes and the command that replays it.
//
// The cases run one at a time, each in a testing/synctest bubble whose clock shows the cluster's
// virtual time. For each case, setup must create fresh fakes and return the program that uses them.
// Assertions must use the t that setup receives. Do not call ExploreProgram inside a bubble.
//
// The search stops with an error if a case cannot end: if it takes a million steps, if a process runs
// for a week of virtual time, or if real I/O or a mutex stops the clock. Go cannot intercept os.Exit
// or a panic on another goroutine, so they end the test binary.
func ExploreProgram(t *testing.T, s Scenario, setup func(t testing.TB) Program) {
	t.Helper()
	exploreProgram(t, t, s, setup)
}

// exploreProgram implements [ExploreProgram]. It reports the result to t, and creates the bubbles in
// the test parent. The two differ only in this package's own tests.
func exploreProgram(parent *testing.T, t testing.TB, s Scenario, setup func(testing.TB) Program) {
	t.Helper()
	const dotMatchesNewline = "(?s)"
	wanted, err := regexp.Compile(dotMatchesNewline + s.WantFailure)
	if err != nil {
		t.Fatal("jobsim: Scenario.WantFailure:", err)
	}
	if setup == nil {
		t.Fatal("jobsim: ExploreProgram: the setup function is nil")
	}
	x := &programSearch{parent: parent, t: t, setup: setup, stage: s.stage(t)}
	text, failed, err := x.explore(s.Search)
	if err != nil {
		t.Fatal("jobsim:", err)
	}
	if text == "" { // the case to replay belongs to another search
		return
	}
	wantsFailure := s.WantFailure != ""
	failedAsWanted := failed && wanted.MatchString(text)
	switch {
	case !wantsFailure && failed:
		t.Error("jobsim:", text)
	case wantsFailure && !failedAsWanted:
		t.Errorf("jobsim: Scenario.WantFailure asks for a failure that matches `%s`, but this is the result:\n%s", s.WantFailure, text)
	default:
		t.Log("jobsim:", text)
	}
}

// A programSearch holds the state of one call of ExploreProgram.
type programSearch struct {
	parent *testing.T
	t      testing.TB
	setup  func(testing.TB) Program
	stage

	cases      int                // how many have been run
	world      *world             // of the current case
	stop       context.CancelFunc // ends the search
	misuse     error              // why the search was stopped, or nil
	skipReason string
	// first and latest describe the first and the most recent case.
	first, latest behavior
	// started and stepped are set once the program has started, and has taken a step, in any case.
	started, stepped bool
	// leaky names the cases that left goroutines of killed or terminated processes behind.
	leaky []string
	// blockedStall names the case in which a stall stopped the clock. No further stall is tried then.
	blockedStall string
}

// explore runs the search. It returns the text of its report, and whether a case has failed. The text
// is empty if the flag -jobsim.case names a case of another search. An error means that there is no
// result that can be trusted.
func (x *programSearch) explore(s explore.Search) (text string, failed bool, err error) {
	ctx, stop := context.WithCancel(x.t.Context())
	defer stop()
	x.stop = stop
	s.Run = x.run
	s.Workers = 1
	s.Disruptions = x.withStall(s.Disruptions)
	skipReason := func() string { return x.skipReason }
	report, err := casetest.Explore(contextT{TB: x.t, ctx: ctx}, s, skipReason)
	switch {
	case x.misuse != nil:
		return "", false, x.misuse
	case err != nil && slices.ContainsFunc(s.Disruptions, isPlaceholder): // err lists the known disruptions
		return "", false, fmt.Errorf("%w; for programs, also %s", err, stallName)
	case err != nil || report == nil:
		return "", false, err
	}
	if report.Smallest == nil {
		if err := x.checkPass(s, report); err != nil {
			return "", false, err
		}
	}
	text = x.summary(report)
	if len(report.Results) > 1 && x.keepsState(s) {
		return "", false, fmt.Errorf("the cases seem to share state, so their results cannot be trusted. "+
			"Without a disruption, the program %v at first, but %v in every repetition. "+
			"Create all fakes inside the setup function, and keep no state in package variables", x.first, x.latest)
	}
	if report.Smallest == nil {
		return text, false, nil
	}
	return text + "\n\n" + x.describeFailure(s, report.Smallest), true, nil
}

// checkPass returns an error if a search without a failing case says nothing about the program.
func (x *programSearch) checkPass(s explore.Search, report *explore.Report) error {
	isFullSearch := s.Case == ""
	if isFullSearch && !x.started {
		return fmt.Errorf("the program did not start in any case.\n%v", x.world.outcome.Result)
	}
	triedDisruptions := len(report.Results) > 1
	if triedDisruptions && !x.stepped {
		return errors.New("the program took no step, so a kill could stop none of its effects; call simtest.Step in each method of its fakes")
	}
	for _, missed := range report.Missed {
		if missed.Err != nil {
			return fmt.Errorf("case %s failed although its disruption did not happen, "+
				"so the program does not behave the same in every run.\n%w", missed.Case, missed.Err)
		}
	}
	return nil
}

// describeFailure returns what happened in a failing case, whether it fails in every run, and the
// command that replays it.
func (x *programSearch) describeFailure(s explore.Search, failure *explore.Result) string {
	s.Case = failure.Case
	flakiness := x.rerun(s)
	return fmt.Sprintf("%v\n\n%s%s", failure.Err, flakiness, x.replayLine(failure.Case))
}

// replayLine returns the line of a report that says how to replay the named case.
func (x *programSearch) replayLine(name string) string {
	return "Replay it with: " + casetest.ReplayCommand(x.t, name)
}

// summary returns the verdict of the search, and says what it did not cover.
func (x *programSearch) summary(report *explore.Report) string {
	var notes []string
	if x.blockedStall != "" {
		// The report would otherwise claim that all cases ran, and that the test skipped the blocked one.
		report.Exhaustive = false
		report.Skipped = slices.DeleteFunc(report.Skipped, func(r explore.Result) bool { return r.Case == x.blockedStall })
		notes = append(notes, fmt.Sprintf("No further stall was tried after case %s, whose goroutines are left blocked. "+
			"One of them waited for a mutex during the stall, which stops virtual time. To cover stalls, use a channel as the lock.", x.blockedStall))
	}
	if len(x.leaky) > 0 {
		notes = append(notes, fmt.Sprintf("In %s, such as %s, a process that was stopped left a goroutine blocked. That affects no result.",
			legible.Count(len(x.leaky), "case"), x.leaky[0]))
	}
	lines := append([]string{report.String()}, notes...)
	return strings.Join(lines, "\n")
}

// rerun repeats the failing case s.Case. It returns "" if the case fails every time, and otherwise a
// line that says how often it fails.
func (x *programSearch) rerun(s explore.Search) string {
	s.Progress = nil
	failures := 0
	for range reruns {
		report, err := s.Explore(x.t.Context())
		if err == nil && report.Smallest != nil {
			failures++
		}
	}
	if failures == reruns {
		return ""
	}
	return fmt.Sprintf("The case fails only sometimes: in %d of %d further runs. Goroutines that run in the same instant have no fixed order.\n", failures, reruns)
}

// run runs one case in a bubble of its own, and returns its description as an error if it fails.
func (x *programSearch) run(trial *explore.Trial) error {
	if x.misuse != nil { // the search has not noticed yet that it was stopped
		return x.misuse
	}
	w := &world{stage: &x.stage, trial: trial}
	x.world = w
	x.cases++
	testFailedBefore := x.t.Failed()
	stuck := w.runInBubble(x.parent, func(ctx context.Context) { w.play(ctx, x.t, x.setup) })

	// Goroutines of a stuck case may still be running.
	w.mu.Lock()
	defer w.mu.Unlock()
	w.over = true
	w.abandoned = true
	x.started = x.started || len(w.processes) > 0
	x.stepped = x.stepped || w.steps > 0
	switch {
	case stuck == nil:
	case stuck.cause == leftGoroutines && w.hasStopped: // a real kill would have ended the goroutines
		x.leaky = append(x.leaky, trial.Case())
	case x.isBlockedStall(w, stuck):
		x.blockedStall = trial.Case()
		trial.Skip()
		return nil
	default:
		w.abort(stuck)
	}
	if x.t.Failed() && !testFailedBefore {
		w.misuse = errOuterTest // it overrides the error about the Goexit of t.Fatal
	}
	if w.misuse != nil {
		return x.stopForMisuse(w)
	}
	return x.recordResult(w)
}

// isBlockedStall reports whether the case w is stuck at a mutex after a stall, so that the search can
// go on without stalls. The first case never counts: if it stalls, it is the only case to be run.
func (x *programSearch) isBlockedStall(w *world, stuck *stuckError) bool {
	if x.cases == 1 {
		return false
	}
	return w.hasStalled && stuck.cause == waitsForMutex
}

// stopForMisuse stops the search because the case w cannot be completed, and returns the error to report.
func (x *programSearch) stopForMisuse(w *world) error {
	name := w.trial.Case()
	details := paragraphs(w.journal.String(), x.replayLine(name))
	x.misuse = fmt.Errorf("case %s cannot be completed: %w\n\n%s", name, w.misuse, details)
	x.stop()
	return x.misuse
}

// recordResult notes how the completed case w behaved, and whether it was skipped. If the case failed,
// recordResult returns its description as an error.
func (x *programSearch) recordResult(w *world) error {
	x.latest = behavior{steps: w.steps, failed: w.t.Failed()}
	if x.cases == 1 {
		x.first = x.latest
	}
	if w.t.Skipped() {
		w.trial.Skip()
		x.skipReason = w.t.Messages()
	}
	if w.t.Failed() {
		return errors.New(paragraphs(w.journal.String(), w.t.Messages(), w.outcome.Result.String()))
	}
	return nil
}

// paragraphs joins the texts that are not empty with blank lines.
func paragraphs(texts ...string) string {
	var kept []string
	for _, text := range texts {
		if text != "" {
			kept = append(kept, text)
		}
	}
	return strings.Join(kept, "\n\n")
}
