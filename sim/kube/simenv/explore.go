package simenv

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/jobsim/jobsim/internal/casetest"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/kube/internal/apiserver"
)

// A Scenario describes a test for [Explore]. It needs Run for a function that runs a Job, and either
// Operator or Start for an operator.
type Scenario struct {
	// Env supplies the CustomResourceDefinitions and the Scheme, and may be nil. It is neither started nor changed.
	// Its webhooks are not installed, because a bubble cannot serve them.
	Env *envtest.Environment
	// Config configures each case's cluster, including what its containers do.
	Config sim.Config
	// Operator runs the operator with c.Config until t.Context is canceled. It is called in a goroutine
	// of its own, so it may block. The operator must not open a port, as for metrics, because that would
	// stop the bubble's time.
	//
	// In a crash, all further requests fail, t.Context is canceled and t's cleanup functions run. Operator
	// is called again 10 seconds later. It must then build all its state again, as a new process does.
	Operator func(t testing.TB, c *Case)
	// Create creates the operator's input, such as a custom resource, with c.Client. It is called once
	// in each case, as soon as Operator has blocked or returned, or before Run. It may be nil.
	Create func(t testing.TB, c *Case)
	// Start replaces Operator and Create for an operator that cannot be started twice. It starts the
	// operator with t.Context, creates the custom resource and returns.
	Start func(t testing.TB, c *Case)
	// Check makes assertions about the end state.
	Check func(t testing.TB, c *Case)
	// For is how much virtual time passes before Check. If it is zero, a case ends once no Job can
	// make progress and no Job or pod has changed for 30 minutes, which must happen within a day.
	// In either case the operator gets at least a minute to recover from a failed write or a crash.
	//
	// With Run, a case ends when Run returns, and For only replaces the limit of a day. With Result,
	// a case goes on after For until the operator has reported a result, or is overdue.
	For time.Duration
	// Search selects the cases. Its Run and Workers are ignored. Here [explore.Named] accepts
	// more names:
	//
	//	ttl            a Job gets ttlSecondsAfterFinished: 0; unless it has a finalizer, watches report only its deletion
	//	write-fails    a write of the operator is not applied, and gets the status 500
	//	write-timeout  a write is applied, but gets the status 504
	//	crash          a write is applied, and the operator crashes before it gets the answer
	//	stale-cache    watches report a write, and later changes of the same resource, 2 seconds after the write
	//	read-fails     a get, a list or the start of a watch gets the status 500
	//	watch-ends     the API server ends all open watches
	//	watch-expires  a watch of Jobs or pods ends, and gets the status 410 if it is resumed
	//	late-watch     a watch of Jobs or pods starts only after the Job has finished
	//	retries-fail   a container always fails, also in the next 10 Jobs with the same pod spec
	//	jobs-fail      a container always fails in each of the first 11 Jobs; needs Run or Result
	//
	// The default disruptions are the [explore.Transient] ones and ttl. A scenario with Operator also
	// gets write-fails, write-timeout and crash. Result adds fail-always, jobs-fail, bad-image and stale-cache.
	// A scenario with Run gets fail-always and all of the above except crash and stale-cache. Only a scenario
	// with Operator can select crash.
	Search explore.Search

	// Run calls a function that creates a Job with c.Config and waits for it, and returns the function's
	// error. It replaces Operator. It is called once in each case, and never restarted.
	//
	// Undisturbed, Run must create a Job. Its error is judged like a report that Result reads, with these
	// differences:
	//
	//   - If Run retries a single Job with the same pod spec, only the last Job counts.
	//   - If Run returns nil after only a Job with other images has succeeded, the case gets a warning.
	//   - An error is also excused if a request was made to fail, if the cluster has removed a pod whose log
	//     Run needs, or if the error wraps [context.DeadlineExceeded].
	//   - A timeout or an accepted error fails the case if the last Job ended over ten minutes earlier, unless
	//     Run was pausing before a retry.
	//   - DeadlineExceeded fails the undisturbed case if the Job has succeeded, or if neither Check nor
	//     AcceptError is set.
	//
	// A case gets a warning if Run gives up after one failed read or an expired watch, leaves a Job running
	// after a create that only seemed to fail, or leaves the pods of a deleted Job behind.
	//
	// A pod takes 3 seconds to start, unless Config sets a latency. The newest pod sorts first by name in
	// some cases, and last in the others. A watch without a timeout ends after 31 minutes.
	Run func(t testing.TB, c *Case) error
	// AcceptError, if not nil, reports whether Run or the operator reports the error on purpose although no
	// Job has failed, for example because a Job is too slow.
	AcceptError func(error) bool

	// Result, if not nil, reads what the operator reports, such as the status of its custom resource. If done
	// is true, err is the reported failure, or nil for success. Otherwise err is nil or the error of a failed
	// read. Result is called after each of the operator's writes, and at the end. A case then also fails in
	// these situations:
	//
	//   - Success is reported before a Job has succeeded that has the images of a Job of the undisturbed run.
	//   - A failure is reported that AcceptError does not accept, although no Job has failed, is stuck or was
	//     removed by the cluster.
	//   - Nothing is reported two hours after the last Job has ended or gone. If a Job is stuck instead, the
	//     case ends with a warning.
	//   - A Job is created beside an equal, unfinished Job, unless that also happens in the undisturbed run.
	//   - A Job is deleted without a propagation policy, and its pods remain.
	Result func(context.Context, client.Client) (done bool, err error)
}

// Explore runs an operator undisturbed, and then with each disruption at each moment of each Job that
// it creates, and at each of its distinct writes. A write is distinct if no earlier one had the same
// verb, object and content, apart from times and messages. The writes of events and leases never fail.
//
// Set [Scenario.Result] to have Explore compare what the operator reports with the outcomes of its Jobs.
//
// Explore tests a function in the same way. [Scenario.Run] lists the verdicts on a function, which replace
// the checks on Jobs and the warnings below.
//
// The cases run one at a time, each with a new cluster in a testing/synctest bubble of its own. Up to
// two more undisturbed runs, without Check, show which names and values vary. Do not call Explore
// inside a bubble or in a parallel test. Until it returns, [wait.NeverStop] is nil.
//
// If the search includes failed writes or crashes, the operator's caches take in each write before the
// writer continues, so that the cases repeat. For this, Explore sets GOMAXPROCS to 1 until it returns.
//
// A case fails if an assertion fails, if the operator panics, or in any of these situations:
//
//   - A client writes one object 50 times, less than a second apart, while no pod changes.
//   - Within five minutes of a finished Job's deletion, a Job is created with the same spec, labels,
//     and name or generateName. A failed Job counts only if its TTL was 0.
//   - At the end, a Job is neither finished nor suspended, and nothing pending could let it progress.
//
// A case gets a warning, which does not fail the test, in these situations:
//
//   - The objects that the operator has written end differently than in the undisturbed run.
//   - A Job is deleted without a propagation policy, and its pods remain.
//   - The API server has refused the last attempt of a write.
//   - The operator has passed an error to apimachinery's HandleError.
//
// Explore logs a table of the results, and one case for each distinct message. An operator's
// goroutines are not deterministic, so it repeats one failing case of each row, and says if that
// case fails only sometimes. With "go test -args -jobsim.case=NAME", it runs only the named case.
// The report names the Jobs, pods and failures that were not tried. If the scenario skips the
// undisturbed case, or all the others, the test is skipped.
//
// If virtual time stands still for a minute of real time, the test fails at once. A panic in a
// goroutine that does not use apimachinery's HandleCrash ends the test binary; the first line of the
// goroutine's stack then names the case.
func Explore(t *testing.T, s Scenario) {
	t.Helper()
	report, failed, err := s.explore(t)
	switch {
	case err != nil:
		t.Fatal("simenv: Explore: ", err)
	case failed:
		t.Error(report)
	case report != "":
		t.Log(report)
	}
}

// An exploration holds the state of one call of Explore.
type exploration struct {
	Scenario
	t              *testing.T
	crds           []*apiserver.SharedCRD
	watchdog       watchdog
	currentMonitor atomic.Pointer[monitor] // of the latest run

	baseline baseline
	// undisturbed is the monitor of the case "none", or nil if another case is replayed.
	undisturbed *monitor
	// observed holds what the first run of each case has shown, by the name of the case.
	observed map[string]observation
	// casesLackingJob holds the names of the cases that have not created some Job of the undisturbed run.
	casesLackingJob []string
	// startErr is the first failure in starting the operator, which would otherwise count as the failure of one case.
	startErr error
	// undisturbedJobs holds the Jobs of the latest undisturbed run, if the scenario has Run or Result.
	undisturbedJobs []*jobRecord
}

// client returns the noun for the code under test.
func (s *Scenario) client() string {
	if s.Run != nil {
		return "function"
	}
	return "operator"
}

// explore runs the cases of s. It returns the text of the report, and whether a case has failed. It returns
// an error if it cannot tell whether the operator passes, for example because s is invalid.
//
// The text is empty if the flag -jobsim.case names a case that s does not have. Another call of Explore in
// the same test may have that case.
func (s *Scenario) explore(t *testing.T) (text string, failed bool, err error) {
	x, err := newExploration(t, *s)
	if err != nil {
		return "", false, err
	}
	restoreHandlers := x.catchErrors()
	defer restoreHandlers()
	restoreTracebacks := showLabelsInTracebacks()
	defer restoreTracebacks()
	// A channel from outside the bubble would stop virtual time. A nil channel also blocks forever, but does not.
	neverStop := wait.NeverStop
	wait.NeverStop = nil
	defer func() { wait.NeverStop = neverStop }()
	if x.injectsWriteFaults() {
		// yieldToInformers makes the operator's writes repeat from run to run, but it needs a single processor.
		previous := runtime.GOMAXPROCS(1)
		defer runtime.GOMAXPROCS(previous)
	}

	search := x.Search
	search.Progress = x.progressFunc()
	skipReason := func() string { return x.currentMonitor.Load().skipReason }
	report, searchErr := casetest.Explore(t, search, skipReason)
	if err := x.diagnose(report, searchErr); err != nil {
		return "", false, err
	}
	if report == nil {
		return "", false, nil
	}
	if len(s.Search.Disruptions) == 0 { // a function that never watches leaves no gap in the default search
		report.Untried = slices.DeleteFunc(report.Untried, isReadDisruption)
	}
	return x.describe(report), report.Smallest != nil, nil
}

// newExploration validates s, and returns an exploration with its defaults filled in.
func newExploration(t *testing.T, s Scenario) (*exploration, error) {
	if err := s.validate(); err != nil {
		return nil, err
	}
	if s.Env == nil {
		s.Env = new(envtest.Environment)
	}
	crds, err := readCRDs(s.Env)
	if err != nil {
		return nil, fmt.Errorf("reading the CustomResourceDefinitions: %w", err)
	}
	x := &exploration{Scenario: s, t: t, crds: crds, observed: map[string]observation{}}
	x.Search.Run = x.runCase
	x.Search.Workers = 1 // the cases share x and apimachinery's global error handlers
	x.Search.Disruptions = x.disruptions()
	return x, nil
}

// diagnose takes the report and the error of a search. If the search has not really tested the operator,
// diagnose returns an error that tells the user why. Otherwise it returns nil.
func (x *exploration) diagnose(report *explore.Report, err error) error {
	disruptedNothing := errors.Is(err, casetest.ErrNoJob)
	switch {
	case err != nil && slices.ContainsFunc(x.Search.Disruptions, isNameOnly):
		// A disruption has an unknown name, and err lists the built-in names. Add the names of this package.
		return fmt.Errorf("%w; for operators, also ttl, write-fails, write-timeout, crash and stale-cache; for reads, read-fails, watch-ends, watch-expires and late-watch; for several Jobs, retries-fail and jobs-fail", err)
	case x.startErr != nil:
		return x.startErr
	case disruptedNothing && !x.disruptsJobs(): // only write faults are selected, and no write was seen
		return fmt.Errorf("%w: the %s must write through the Config of its Case", err, x.client())
	case disruptedNothing:
		return x.noJobError()
	case err != nil:
		return err
	case report == nil: // the flag -jobsim.case names a case of another search
		return nil
	case x.passedWithoutJobs(report):
		return x.noJobError()
	}
	return flakyFailureError(report)
}

// noJobError returns the error for an operator that has created no Job in the undisturbed run. The message
// lists the operator's last writes, which may show why.
func (x *exploration) noJobError() error {
	advice := joinLines("the operator must create a Job that the API server accepts", x.undisturbed.outcomes)
	return fmt.Errorf("%w: %s\n%v", casetest.ErrNoJob, advice, x.undisturbed.journal)
}

// flakyFailureError returns an error if the report shows no failure although a run has failed. Otherwise it returns nil.
//
// The report ignores the failures in report.Missed, which holds the cases whose disruption never happened. Without its
// disruption, such a case repeats a run that has already passed. If it fails, the test is flaky.
func flakyFailureError(report *explore.Report) error {
	if report.Smallest != nil { // the report already has a failing case
		return nil
	}
	for _, missed := range report.Missed {
		if missed.Err != nil {
			return fmt.Errorf("a case that had passed failed in a later run:\n%w", missed.Err)
		}
	}
	return nil
}

// validate returns an error if s lacks a function, or has fields that contradict each other or are out of range.
func (s *Scenario) validate() error {
	selectsCrash := slices.ContainsFunc(s.Search.Disruptions, func(d explore.Disruption) bool { return faultNamedBy(d) == crash })
	selectsJobsFail := slices.ContainsFunc(s.Search.Disruptions, func(d explore.Disruption) bool { return d.Name == jobsFail && isNameOnly(d) })
	isJudged := s.Run != nil || s.Result != nil
	hasOperatorOrCreate := s.Operator != nil || s.Create != nil
	switch {
	case s.Start == nil && s.Operator == nil && s.Run == nil:
		return errors.New("the Scenario must have a Start function or an Operator function, or else a Run function")
	case s.Run != nil && (s.Start != nil || s.Operator != nil):
		return errors.New("the Scenario must not have Run together with Operator or Start")
	case s.Run != nil && selectsCrash:
		return errors.New("the failure crash restarts an operator, but Run is never restarted: leave crash out, or use Operator")
	case s.Run != nil && s.Result != nil:
		return errors.New("the Scenario must not have Run together with Result: the result of a function is the error that Run returns")
	case !isJudged && selectsJobsFail:
		return errors.New("the failure jobs-fail tests what is reported, so the Scenario must have Result or Run")
	case !isJudged && s.AcceptError != nil:
		return errors.New("Scenario.AcceptError applies only to the error of Run or Result")
	case s.Start != nil && hasOperatorOrCreate:
		return errors.New("the Scenario must not have Start together with Operator or Create: start the operator in Operator, and create its resources in Create")
	case s.Start != nil && selectsCrash:
		return errors.New("the failure crash restarts the operator, so the Scenario must have Operator and Create instead of Start")
	case s.For < 0:
		return errors.New("Scenario.For must not be negative")
	}
	return nil
}

// injectsWriteFaults reports whether the search has disruptions that act on single writes or reads. These
// disruptions have the target EachMoment, because each distinct request is an [explore.Moment].
func (x *exploration) injectsWriteFaults() bool {
	return slices.ContainsFunc(x.Search.Disruptions, func(d explore.Disruption) bool { return d.On == explore.EachMoment })
}

// disruptsJobs reports whether the search has a disruption that acts on a Job or its pods, and not on a write of the
// operator. The disruptions that act on writes have the target EachMoment.
func (x *exploration) disruptsJobs() bool {
	return slices.ContainsFunc(x.Search.Disruptions, func(d explore.Disruption) bool { return d.On != explore.EachMoment })
}

// passedWithoutJobs reports whether the search has passed without testing anything: it was meant to disrupt Jobs, but the
// operator created none. It returns false if only a single case was replayed.
func (x *exploration) passedWithoutJobs(report *explore.Report) bool {
	hasFailed := report.Smallest != nil
	isReplay := len(report.Results) <= 1
	if hasFailed || isReplay {
		return false
	}
	return x.disruptsJobs() && !x.undisturbed.hasJobs
}

// readCRDs parses the CustomResourceDefinitions of env. If several have the same name, it keeps the
// last definition, as envtest does.
func readCRDs(env *envtest.Environment) ([]*apiserver.SharedCRD, error) {
	options := envtest.CRDInstallOptions{
		Paths:              slices.Concat(env.CRDInstallOptions.Paths, env.CRDDirectoryPaths),
		CRDs:               slices.Concat(env.CRDInstallOptions.CRDs, env.CRDs),
		ErrorIfPathMissing: env.ErrorIfCRDPathMissing,
	}
	if err := envtest.ReadCRDFiles(&options); err != nil {
		return nil, err
	}
	var list []*apiserver.SharedCRD
	seen := map[string]bool{}
	for _, crd := range slices.Backward(options.CRDs) {
		if seen[crd.Name] {
			continue
		}
		seen[crd.Name] = true
		shared, err := apiserver.NewSharedCRD(crd)
		if err != nil {
			return nil, err
		}
		list = append(list, shared)
	}
	return list, nil
}

// disruptions returns the disruptions that the scenario selects, or the default ones if it selects none.
//
// [explore.Named] does not know this package's disruptions (ttl, watch-ends, retries-fail, jobs-fail and the faults), and
// returns placeholders that have only a name. disruptions replaces these placeholders with the real disruptions.
func (x *exploration) disruptions() []explore.Disruption {
	list := slices.Clone(x.Search.Disruptions)
	if len(list) == 0 {
		list = append(explore.Transient(), ttlDisruption)
		if x.Operator != nil {
			list = append(list, explore.Named(writeFails.name, writeTimeout.name, crash.name)...)
		}
		if x.Run != nil {
			list = append(list, explore.Named("fail-always", retriesFail, writeFails.name, writeTimeout.name, readFails.name, watchEnds, lateWatch.name, watchExpires.name, jobsFail)...)
		}
		if x.Result != nil {
			list = append(list, explore.Named("fail-always", jobsFail, "bad-image", staleCache.name)...)
		}
	}
	for i, d := range list {
		if f := faultNamedBy(d); f != nil {
			list[i] = x.disruptionFor(f)
		} else if d.Name == ttlDisruption.Name && isNameOnly(d) {
			list[i] = ttlDisruption
		} else if d.Name == watchEnds && isNameOnly(d) {
			list[i] = x.watchEndsDisruption()
		} else if d.Name == retriesFail && isNameOnly(d) {
			list[i] = retriesFailDisruption()
		} else if d.Name == jobsFail && isNameOnly(d) {
			list[i] = x.jobsFailDisruption()
		}
	}
	return list
}

// disruptionFor returns the disruption that injects f into a request. The disruption only
// stores f in the monitor of the running case. The code that is sending the request picks f up from there.
func (x *exploration) disruptionFor(f *fault) explore.Disruption {
	inject := func(*sim.Cluster, explore.Target) error {
		m := x.currentMonitor.Load()
		if f == lateWatch && m.stage() != duringJobs || f == watchExpires && m.stage() == afterJobs {
			return errNothingToDisrupt
		}
		m.pendingFault = f // read by monitor.faultAt
		return nil
	}
	return explore.Disruption{Name: f.name, Text: naming(x.client(), f.text), On: explore.EachMoment, Do: inject, AppliesAt: f.appliesAt}
}

// isNameOnly reports whether d is a placeholder with only a name. [explore.Named] returns such a placeholder
// for a name that is not built in.
func isNameOnly(d explore.Disruption) bool { return d.Do == nil }

// faultNamedBy returns the fault that d names, if d is a name-only placeholder such as
// explore.Named("crash") returns. Otherwise it returns nil.
func faultNamedBy(d explore.Disruption) *fault {
	if !isNameOnly(d) {
		return nil // d is a complete disruption, even if it has the name of a fault
	}
	for _, f := range faults {
		if f.name == d.Name {
			return f
		}
	}
	return nil
}

// ttlDisruption is the disruption that has a Job deleted as soon as it finishes.
var ttlDisruption = explore.Disruption{Name: "ttl", Text: "a Job gets ttlSecondsAfterFinished: 0", On: explore.BeforeEachPod, Do: expireAtOnce}

// expireAtOnce sets the TTL of the target's Job to 0.
func expireAtOnce(c *sim.Cluster, t explore.Target) error {
	return c.UpdateJob(t.Namespace, t.Job, func(j *job.Job) { j.Spec.TTLSecondsAfterFinished = new(int32(0)) })
}

// runCase runs one case, and saves its warnings and writes for the report. It returns a *failure if the case
// fails.
func (x *exploration) runCase(trial *explore.Trial) error {
	name := trial.Case()
	isUndisturbed := name == undisturbedCase
	// A disrupted run is compared with the baseline, which is built from several undisturbed runs. If write faults
	// are injected, even the undisturbed case needs the baseline. Its writes give the other cases their names, and
	// these names may contain only the object names that the baseline shows to be stable.
	needsBaseline := !isUndisturbed || x.injectsWriteFaults()
	if needsBaseline {
		x.completeBaseline()
	}

	m := x.runWithWatchdog(trial, x.Check)

	if isUndisturbed && x.undisturbed == nil {
		x.undisturbed = m
		if !needsBaseline { // the baseline is not built yet, so this run can serve as its first run
			x.baseline.add(m.journal, m.end)
		}
	}
	observed := x.observe(m, isUndisturbed)
	if _, isRerun := x.observed[name]; !isRerun {
		x.observed[name] = observed
		if m.end != nil && x.baseline.lacksJob(*m.end) {
			x.casesLackingJob = append(x.casesLackingJob, name)
		}
	}
	found := m.firstFailure.Load()
	if found == nil {
		return nil
	}
	err := &failure{verdict: found.verdict, text: trimTraces(found.text), outcomes: m.outcomes, observation: observed}
	// If the operator fails to start without an injected fault, the scenario is broken, not just this case.
	if m.startIncomplete && !m.hasHadFault() {
		x.setStartErr(err)
	}
	return err
}

// setStartErr records err as the reason why the operator could not be started. It keeps only the first
// error.
func (x *exploration) setStartErr(err error) {
	if x.startErr != nil {
		return
	}
	function := "the Start function"
	if x.Start == nil {
		function = "the Operator or Create function"
	}
	x.startErr = fmt.Errorf("%s, which is called once for each case, failed:\n%w", function, err)
}

// baselineRuns is the number of undisturbed runs that it takes to see which names and values vary.
const baselineRuns = 2

// completeBaseline adds undisturbed runs to the baseline until it holds baselineRuns runs. The baseline is the reference
// with which disrupted runs are compared. These runs skip Scenario.Check, and their failures are ignored, because the
// regular cases report the same failures.
func (x *exploration) completeBaseline() {
	// Only a Search can create a Trial, so each run is a search of the single undisturbed case.
	search := explore.Search{Case: undisturbedCase, Run: func(trial *explore.Trial) error {
		m := x.runWithWatchdog(trial, nil)
		x.baseline.add(m.journal, m.end)
		return nil
	}}
	for x.baseline.runs < baselineRuns {
		_, _ = search.Explore(x.t.Context()) // the search is valid, and its case cannot fail
	}
}

// runWithWatchdog runs a trial, and returns the monitor that holds the results. It ends the test if the trial's
// virtual time stands still.
func (x *exploration) runWithWatchdog(trial *explore.Trial, check func(testing.TB, *Case)) *monitor {
	m := newMonitor(trial)
	m.spec = parseCase(trial.Case())
	m.yieldAfterWrites = x.injectsWriteFaults()
	m.isFunction = x.Run != nil
	if m.isFunction || slices.ContainsFunc(x.Search.Disruptions, func(d explore.Disruption) bool { return isReadDisruption(d.Name) }) {
		m.reads = &readDisruptor{monitor: m}
	}
	name := trial.Case()
	err := x.watchdog.run(name, func() { x.run(m, check) })
	if err != nil && m.reads != nil && m.reads.hasEndedWatch() {
		err = fmt.Errorf("%w\nThe API server had ended a watch. Look for a loop that keeps receiving from its closed channel", err)
	}
	if err != nil {
		x.t.Fatalf("simenv: Explore: case %s hangs: %v\nReplay it with: %s", name, err, casetest.ReplayCommand(x.t, name))
	}
	return m
}

// progressEvery is the real time between two lines of progress. It is a variable for tests.
var progressEvery = 10 * time.Second

// progressFunc returns the scenario's own Progress function, if there is one. Otherwise it returns a
// function that prints the number of finished cases, at most once in progressEvery.
func (x *exploration) progressFunc() func(done int) {
	if x.Search.Progress != nil {
		return x.Search.Progress
	}
	began := time.Now()
	lastShown := began
	return func(done int) {
		if time.Since(lastShown) < progressEvery {
			return
		}
		lastShown = time.Now()
		elapsed := time.Since(began).Round(time.Second)
		// Unlike t.Log, standard error shows at once without -v.
		fmt.Fprintf(os.Stderr, "jobsim: %s has run %s in %s.\n", x.t.Name(), pluralize(done, "case"), elapsed)
	}
}
