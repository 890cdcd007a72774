package simtest

import (
	"context"
	"errors"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
)

const week = 7 * 24 * time.Hour

// sleeps returns a program that sleeps for d, whatever happens, and then takes a step.
func sleeps(d time.Duration) func(context.Context) error {
	return func(ctx context.Context) error {
		time.Sleep(d)
		Step(ctx, "work")
		return nil
	}
}

// takesSteps returns a program that takes n steps.
func takesSteps(n int) func(context.Context) error {
	return func(ctx context.Context) error {
		for range n {
			Step(ctx, "work")
		}
		return nil
	}
}

func TestPhasesOfCase(t *testing.T) {
	fatal := func(t testing.TB) { t.Fatal("stop") }
	fail := func(t testing.TB) { t.Error("stop") }
	skip := func(t testing.TB) { t.Skip("stop") }
	for _, c := range []struct {
		name, phase     string
		do              func(testing.TB)
		want            string
		failed, skipped bool
	}{
		{"all pass", "", nil, "setup main check cleanup", false, false},
		{"the setup fails", "setup", fail, "setup cleanup", true, false},
		{"the setup stops", "setup", fatal, "setup cleanup", true, false},
		{"the setup skips", "setup", skip, "setup cleanup", false, true},
		{"the program fails", "main", fail, "setup main check cleanup", true, false},
		{"the program stops", "main", fatal, "setup main check cleanup", true, false},
		{"the program skips", "main", skip, "setup main cleanup", false, true},
		{"the check stops", "check", fatal, "setup main check cleanup", true, false},
		{"the check skips", "check", skip, "setup main check cleanup", false, true},
		{"a cleanup fails", "cleanup", fail, "setup main check cleanup", true, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			var phases []string // of the latest run
			r := record(t, oneCase(payJob().WithBackoffLimit(0), "none"), func(t testing.TB) Program {
				phases = nil
				enter := func(phase string) {
					phases = append(phases, phase)
					assert.Equal(t, phase == "cleanup", t.Context().Err() != nil, "the context is canceled just before the cleanup")
					if phase == c.phase {
						c.do(t)
					}
				}
				t.Cleanup(func() { enter("cleanup") })
				enter("setup")
				return Program{func(context.Context) error { enter("main"); return nil }, func(sim.Result) { enter("check") }}
			})
			assert.Equal(t, c.want, strings.Join(phases, " "))
			assert.Equal(t, c.failed, r.Failed())
			assert.Equal(t, c.skipped, r.Skipped())
			if c.failed {
				assert.Regexp(t, `(?s)^jobsim: Case none fails.*\nstop\n`, r.Messages())
			}
			if c.skipped {
				assert.Equal(t, "stop", r.Messages())
			}
		})
	}
}

func TestLimitsOfCase(t *testing.T) {
	assert.Equal(t, 1_000_000, maxSteps)
	defer func(limit int) { maxSteps = limit }(maxSteps)
	maxSteps = 3
	leaves := func(d time.Duration) func(context.Context) error {
		return func(context.Context) error {
			go time.Sleep(d)
			return nil
		}
	}
	waitsForCancel := func(ctx context.Context) error {
		go func() { <-ctx.Done() }()
		return nil
	}
	ignoresRefusal := func(ctx context.Context) error {
		for range 3 {
			Step(ctx, "work")
		}
		assert.Equal(t, errEnded, ProcessOf(ctx).TryStep("one too many"))
		return nil
	}
	const passes = `^jobsim: Ran only case \S+, which passes.$`
	const aborted = `^jobsim: case \S+ cannot be completed: `
	for _, c := range []struct {
		name, caseName string
		main           func(context.Context) error
		want           string
	}{
		{"the last step", "none", takesSteps(3), passes},
		{"one step more", "none", ignoresRefusal, aborted + `the program has taken 3 steps.*\n\n  0s  pay-00001  starts, work, work, work\n\nReplay`},
		{"less than a week", "none", sleeps(week - time.Second), passes},
		{"more than a week", "none", sleeps(week + time.Second), aborted + `the program in pod pay-00001 is still running after a week of virtual time. Program.Main must return`},
		{"a week after a kill", "oom@1s", sleeps(week + time.Second), aborted + `the program in pod pay-00002 .* it needs a timeout`},
		{"a goroutine that ends within an hour", "none", leaves(59 * time.Minute), passes},
		{"a goroutine that stays longer", "none", leaves(61 * time.Minute), `which passes.\nIn 1 case, such as none, a goroutine outlived its process`},
		{"a goroutine that waits for the context", "none", waitsForCancel, passes},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := record(t, oneCase(payJob(), c.caseName), unchecked(c.main))
			assert.Regexp(t, c.want, r.Messages())
		})
	}
}

func TestGoroutinesOfStoppedProcess(t *testing.T) {
	leaksOnSIGTERM := func(ctx context.Context) error {
		go time.Sleep(2 * time.Hour)
		<-ctx.Done()
		return nil
	}
	for _, c := range []struct {
		name, caseName string
		main           func(context.Context) error
		leaks          bool
	}{
		{"a killed process sleeps for a week", "oom@1s", sleeps(week), false},
		{"a killed process sleeps for two weeks", "oom@1s", sleeps(2 * week), true},
		{"a terminated process leaves a goroutine", "delete@1s", leaksOnSIGTERM, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			want := "jobsim: Ran only case " + c.caseName + ", which passes."
			if c.leaks {
				want += "\nIn 1 case, such as " + c.caseName + ", a goroutine outlived its process and was left blocked. That affects no result."
			}
			r := record(t, oneCase(payJob().WithBackoffLimit(0), c.caseName), unchecked(c.main))
			assert.Equal(t, want, r.Messages())
		})
	}
}

var ranOnNote = regexp.MustCompile(`\n.*a killed process ran on.*`)

func TestKilledProcessThatRunsOnIsReported(t *testing.T) {
	for _, c := range []struct {
		name  string
		main  func(context.Context) error
		ranOn bool
	}{
		{"no step follows the kill", func(context.Context) error { time.Sleep(time.Minute); return nil }, true},
		{"a step follows", func(ctx context.Context) error { time.Sleep(time.Minute); return oneStep(ctx) }, false},
		{"it notices the kill later", func(ctx context.Context) error { time.Sleep(time.Minute); return ctx.Err() }, false},
		{"it returns at once", func(ctx context.Context) error { return sleep(ctx, time.Minute) }, false},
		{"it is in a call", func(ctx context.Context) error {
			return Call(ctx, "slow", func() error { time.Sleep(time.Minute); return nil })
		}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := record(t, oneCase(payJob(), "oom@1s"), unchecked(c.main))
			assert.False(t, r.Failed())
			assert.Equal(t, c.ranOn, ranOnNote.MatchString(r.Messages()), r.Messages())
		})
	}
}

func TestOnExitRunsInAbortedCase(t *testing.T) {
	exits := 0
	r := record(t, oneCase(payJob(), "none"), unchecked(func(ctx context.Context) error {
		ProcessOf(ctx).OnExit(func() { exits++ })
		<-ctx.Done()
		return nil
	}))
	assert.Contains(t, r.Messages(), "still running after a week")
	assert.Equal(t, 1, exits)
}

func TestClusterStopsCase(t *testing.T) {
	broken := errors.New("broken")
	failsAt := func(at time.Duration) sim.Config {
		return sim.Config{Steps: []sim.Step{{At: at, Do: func(*sim.Cluster) error { return broken }}}}
	}
	breaks := explore.Disruption{Name: "break", Text: "it breaks", On: explore.EachPod, Do: func(*sim.Cluster, explore.Target) error { return broken }}
	undisturbed := explore.Search{Case: "none"}
	// The program fails after a minute, and its replacement starts 10s later.
	for _, c := range []struct {
		name    string
		config  sim.Config
		search  explore.Search
		checked bool
		want    string
	}{
		{"a limit between two processes", sim.Config{MaxTime: 65 * time.Second}, undisturbed, true, `^jobsim: Ran only case none, which passes.\n1 case, such as none, stopped while`},
		{"a limit in a process", sim.Config{MaxTime: 30 * time.Second}, undisturbed, false, `^jobsim: case none cannot be completed: .*the limit of 30s of virtual time was reached`},
		{"an error between two processes", failsAt(65 * time.Second), undisturbed, false, `^jobsim: case none cannot be completed: .*broken`},
		{"an error in a process", failsAt(30 * time.Second), undisturbed, false, `^jobsim: case none cannot be completed: .*broken`},
		{"an error of a disruption", sim.Config{}, explore.Search{Case: "break@step1", Disruptions: []explore.Disruption{breaks}}, false,
			`^jobsim: case break@step1 cannot be completed: broken\n\n  0s  pay-00001  starts\n\nReplay it with: .*=break@step1$`},
	} {
		t.Run(c.name, func(t *testing.T) {
			var checked, canceled bool
			r := record(t, Scenario{Job: payJob(), Config: c.config, Search: c.search}, func(t testing.TB) Program {
				var running context.Context
				t.Cleanup(func() { canceled = running.Err() != nil })
				main := func(ctx context.Context) error {
					running = ctx
					Step(ctx, "work")
					_ = sleep(ctx, time.Minute)
					return errors.New("failed")
				}
				return Program{main, func(sim.Result) { checked = true }}
			})
			assert.Regexp(t, c.want, r.Messages())
			assert.Equal(t, c.checked, checked)
			assert.True(t, canceled, "the program's context is canceled")
		})
	}
}

func TestProcessJournal(t *testing.T) {
	noRetry := payJob().WithBackoffLimit(0)
	stepsThenSleeps := func(ctx context.Context) error {
		time.Sleep(time.Minute)
		Step(ctx, "a")
		time.Sleep(time.Hour)
		Step(ctx, "b")
		return nil
	}
	details := func(ctx context.Context) error {
		Step(ctx, "put", "key", "value", 1)
		return nil
	}
	for _, c := range []struct {
		name     string
		job      *job.Job
		caseName string
		main     func(context.Context) error
		want     string
	}{
		{"details", noRetry, "none", details, "0s #1 starts, put key value 1, exits with 0"},
		{"a panic", noRetry, "none", func(context.Context) error { panic("oops") }, "0s #1 starts, exits with 2: panic: oops"},
		{"SIGTERM at a step", noRetry, "delete@step1", stepsThenSleeps, "0s #1 starts 1m #1 gets SIGTERM, a 1m30s #1 is killed"},
		{"a retry", payJob(), "oom@step1", sleeps(time.Minute), "0s #1 starts 1m #1 is killed 1m10s #2 starts 2m10s #2 work, exits with 0"},
		{"a kill at the second exit", payJob().WithRestartPolicy(pod.RestartOnFailure), "oom@exit+oom@exit2", oneStep,
			"0s #1 starts, work, is killed, starts, work, is killed 10s #1 starts, work, exits with 0"},
		{"a stall at a step", payJob(), "stall@step2", takesSteps(3),
			"0s #1 starts, work, stalls before work 5m51s #2 starts, work, work, work, exits with 0 9m #1 work, work, exits with 0"},
		{"a stall before a step", noRetry, "stall@1s", sleeps(time.Minute), "0s #1 starts 1m #1 stalls before work 9m1s #1 work, exits with 0"},
		{"a stall that ends at a step", noRetry, "stall@1s", sleeps(9*time.Minute + time.Second), "0s #1 starts 9m1s #1 work, exits with 0"},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, journal := runCase(t, oneCase(c.job, c.caseName), c.main)
			assert.Equal(t, c.want, journal)
		})
	}
}

func TestGoexitIsLikeCrash(t *testing.T) {
	code, text := mainResult{}.exitCode()
	assert.Equal(t, int32(2), code)
	assert.Equal(t, "exits with 2", text)

	r := record(t, oneCase(payJob(), "none"), unchecked(func(context.Context) error {
		runtime.Goexit()
		return nil
	}))
	assert.Contains(t, r.Messages(), "the program in pod pay-00001 took a step of a process that has ended, or called runtime.Goexit.")
}

func TestOnlyFirstPanicIsLogged(t *testing.T) {
	var log string
	ExploreProgram(t, oneCase(payJob().WithBackoffLimit(1), "none"), func(testing.TB) Program {
		return Program{func(context.Context) error { panic("oops") }, func(sim.Result) { log = currentCaseRun().t.Messages() }}
	})
	assert.Regexp(t, `(?s)^panic: oops\ngoroutine .*caserun_test.go`, log)
	assert.Equal(t, 1, strings.Count(log, "panic: oops"))
}

func TestOnExitAfterKill(t *testing.T) {
	var calls []string
	runCase(t, oneCase(payJob().WithBackoffLimit(0), "oom@1s"), func(ctx context.Context) error {
		p := ProcessOf(ctx)
		p.OnExit(func() { calls = append(calls, "early") })
		<-ctx.Done()
		p.OnExit(func() { calls = append(calls, "late") })
		return nil
	})
	assert.Equal(t, []string{"early", "late"}, calls)
}

func TestMethodsNeedProcess(t *testing.T) {
	const want = "jobsim: simtest.Step and simtest.ProcessOf need the context that simtest.ExploreProgram passes to Program.Main"
	var none *Process
	var noContext context.Context
	for name, call := range map[string]func(){
		"ProcessOf without a context": func() { ProcessOf(noContext) },
		"Step of nil":                 func() { none.Step("work") },
		"Step of the zero value":      func() { new(Process).Step("work") },
		"OnExit of nil":               func() { none.OnExit(func() {}) },
		"OnExit of the zero value":    func() { new(Process).OnExit(func() {}) },
	} {
		t.Run(name, func(t *testing.T) {
			assert.PanicsWithValue(t, want, call)
		})
	}
}

func TestRefusedStepsDoNotCount(t *testing.T) {
	defer func(limit int) { maxSteps = limit }(maxSteps)
	maxSteps = 1
	_, journal := runCase(t, oneCase(payJob().WithBackoffLimit(0), "oom@step1"), func(ctx context.Context) error {
		defer Step(ctx, "unlock")
		return oneStep(ctx)
	})
	assert.Equal(t, "0s #1 starts, is killed", journal)
}

func TestNoStepAfterTheCase(t *testing.T) {
	s := Scenario{Job: payJob(), Config: sim.Config{MaxTime: time.Minute}, Search: explore.Search{Case: "none"}}
	var late error
	record(t, s, unchecked(func(ctx context.Context) error {
		time.Sleep(time.Hour)
		late = ProcessOf(ctx).TryStep("work")
		return nil
	}))
	assert.Equal(t, errEnded, late)
}

func TestAbandonedCaseIsNotChecked(t *testing.T) {
	x := &programSearch{realT: t, t: t, setup: unchecked(oneStep), loadedScenario: (&Scenario{Job: payJob()}).load(t)}
	_, _, err := x.explore(explore.Search{Case: "none"})
	assert.NoError(t, err)
	// A goroutine of a stuck case may get this far after the search has gone on.
	assert.False(t, x.current.finish())
	assert.NoError(t, x.current.abortErr)
}

func TestProcessWakesDriver(t *testing.T) {
	cluster, err := sim.New(sim.Config{})
	require.NoError(t, err)
	cluster.At(time.Minute, func(*sim.Cluster) error { return nil })
	require.NoError(t, cluster.RunFor(30*time.Second))
	for _, c := range []struct {
		name    string
		caseRun *caseRun
		wakes   int
	}{
		{"nothing has changed", &caseRun{awaitedTaskTime: time.Minute}, 0},
		{"there is an earlier task", &caseRun{awaitedTaskTime: time.Hour}, 1},
		{"a function is queued", &caseRun{awaitedTaskTime: time.Minute, queuedFuncs: []func(){func() {}}}, 1},
		{"the case is over", &caseRun{awaitedTaskTime: time.Minute, over: true}, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			cr := c.caseRun
			cr.cluster = cluster
			cr.wake = make(chan struct{}, 1)
			cr.mu.Lock()
			cr.unlockAndWakeDriver()
			assert.Len(t, cr.wake, c.wakes)
		})
	}
}

func TestNoClusterRunsAfterTheCase(t *testing.T) {
	var cr *caseRun
	runCase(t, oneCase(payJob(), "none"), func(context.Context) error {
		cr = currentCaseRun()
		return nil
	})
	ended := cr.cluster.Elapsed()
	cr.cluster.At(ended, func(*sim.Cluster) error { return errors.New("too late") })
	cr.advanceCluster()
	assert.NoError(t, cr.abortErr)
	assert.Equal(t, ended, cr.cluster.Elapsed())
}
