package simtest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/kubelets"
	"github.com/jobsim/jobsim/sim/workload"
)

// A process connects one call of Program.Main to the kubelet. The kubelet calls the exported methods,
// while the world's lock is held.
type process struct {
	world   *world
	attempt workload.Attempt
	// These fields are nil until the process has started.
	exit   func(code int32)
	cancel context.CancelFunc

	ended     bool
	exitFuncs []func()
	refusals  atomic.Int64 // the steps that were tried after the end
}

var _ kubelets.Process = (*process)(nil)

// newProcess is the workload of the program's container. It tells the kubelet that the run lasts for
// maxRunTime and ignores SIGTERM, because the new process itself decides when the run ends.
func (w *world) newProcess(a workload.Attempt) workload.Outcome {
	return workload.Outcome{
		After: maxRunTime,
		Term:  &workload.Termination{Ignore: true},
		Next:  &process{world: w, attempt: a},
	}
}

// Started is called by the kubelet when the container starts. It queues the call of Program.Main.
// The process later calls exit to end the container's run.
func (p *process) Started(spec *pod.Container, exit func(code int32)) {
	w := p.world
	if w.decided { // a later run of a CronJob, which the check would see half done
		return
	}
	ctx := context.WithValue(context.Background(), processKey{}, p.describe(spec))
	ctx, p.cancel = context.WithCancel(ctx)
	p.exit = exit
	p.note("starts")
	w.processes = append(w.processes, p)
	w.running++
	w.launches = append(w.launches, func() { p.callMain(ctx) })
}

// describe returns the Process that the program gets from [ProcessOf].
func (p *process) describe(spec *pod.Container) *Process {
	a := &p.attempt
	env := map[string]string{}
	if a.Index >= 0 {
		env["JOB_COMPLETION_INDEX"] = strconv.Itoa(a.Index)
	}
	for _, v := range spec.Env {
		if v.ValueFrom == nil {
			env[v.Name] = v.Value
		}
	}
	return &Process{
		Namespace: a.Namespace,
		Pod:       a.Pod,
		Container: a.Container,
		Index:     a.Index,
		Command:   slices.Clone(spec.Command),
		Args:      slices.Clone(spec.Args),
		Env:       env,
		run:       p,
	}
}

// Run is called by the kubelet once the container has run for maxRunTime. If the program is still
// running, Run aborts the case with advice. The container then stays as it is.
func (p *process) Run(workload.Attempt) workload.Outcome {
	if p.isRunning() {
		advice := "Program.Main must return when its work is done"
		if p.world.hasStopped {
			advice = "If it waits for something that a killed process left behind, it needs a timeout, or the Job needs activeDeadlineSeconds"
		}
		p.world.abort(fmt.Errorf("the program in pod %s is still running after a week of virtual time. %s", p.attempt.Pod, advice))
	}
	return workload.Outcome{Hang: true}
}

// Terminate is called by the kubelet to send SIGTERM. It cancels the program's context.
func (p *process) Terminate() {
	if p.isRunning() {
		p.world.hasStopped = true
		p.note("gets SIGTERM")
		p.cancel()
	}
}

// Interrupted is called by the kubelet when the container is killed. It ends the process.
func (p *process) Interrupted(workload.Attempt) {
	if p.isRunning() {
		p.world.hasStopped = true
		p.end("is killed")
	}
}

// isRunning reports whether the process has started and has not ended, in a case that is not over.
func (p *process) isRunning() bool {
	hasStarted := p.exit != nil
	hasEnded := p.ended || p.world.over
	return hasStarted && !hasEnded
}

// note adds an event of the process to the journal.
func (p *process) note(text string) {
	p.world.journal.add(entry{at: p.world.cluster.Elapsed(), pod: p.attempt.Pod, text: text})
}

// end marks the process as ended, which makes all its further steps fail, and adds text to the journal.
// It cancels the context, so that the remaining goroutines end.
func (p *process) end(text string) {
	p.note(text)
	p.ended = true
	p.world.running--
	p.cancel()
	p.launchExitFuncs()
}

// onExit registers f to be called when the process ends. If it has already ended, the call is queued now.
func (p *process) onExit(f func()) {
	p.world.mu.Lock()
	defer p.world.unlock()
	p.exitFuncs = append(p.exitFuncs, f)
	if p.ended {
		p.launchExitFuncs()
	}
}

// launchExitFuncs queues the calls of the functions that were passed to OnExit, the latest first. They
// are not called right away, because the goroutines of the process may still hold the lock of a fake.
func (p *process) launchExitFuncs() {
	w := p.world
	funcs := p.exitFuncs
	p.exitFuncs = nil
	w.launches = append(w.launches, func() {
		for _, f := range slices.Backward(funcs) {
			w.call("a function passed to OnExit", f)
		}
	})
}

// step is called before the named effect of the program. It lets the search disrupt the process, and
// reports whether the process is still running and may go on with the effect.
func (p *process) step(name string) bool {
	w := p.world
	w.mu.Lock()
	defer w.unlock()
	w.catchUp()
	if !p.isRunning() {
		return false
	}
	w.progress.Add(1)
	w.steps++
	if w.steps > maxSteps {
		w.abort(fmt.Errorf("the program has taken %d steps, and may never end. If its loop does end, give it less work in the test", maxSteps))
		return false
	}
	state := w.podState(p.attempt.Pod)
	state.steps++
	number := strconv.Itoa(state.steps)
	w.reach(p, "step"+number, "before step "+number+`, "`+name+`"`)
	p.waitOutStall(state.stalledUntil, name)
	if !p.isRunning() { // a disruption has killed the process
		return false
	}
	w.journal.add(entry{at: w.cluster.Elapsed(), pod: p.attempt.Pod, text: name, isStep: true})
	return true
}

// waitOutStall delays the named step until the end of a stall, if that time is still to come. The caller
// must hold the world's lock, which is released during the wait.
func (p *process) waitOutStall(end time.Time, stepName string) {
	wait := time.Until(end)
	if wait <= 0 || !p.isRunning() {
		return
	}
	w := p.world
	w.hasStalled = true
	p.note("stalls before " + stepName)
	w.unlock()
	time.Sleep(wait)
	w.mu.Lock()
	w.catchUp()
}

// An ending says how a call of Program.Main ended.
type ending struct {
	// returned is false after a panic or runtime.Goexit. Otherwise err is the result.
	returned bool
	err      error
	// panicked is the value of a panic, and stack says where it happened.
	panicked any
	stack    string
}

// callMain calls Program.Main, and tells mainEnded whether it returned, panicked or called runtime.Goexit.
func (p *process) callMain(ctx context.Context) {
	p.world.mains.Add(1)
	defer p.world.mains.Add(-1)
	var e ending
	defer func() {
		e.panicked = recover()
		if e.panicked != nil {
			e.stack = programStack()
		}
		p.mainEnded(e)
	}()
	e.err = p.world.main(ctx)
	e.returned = true
}

// mainEnded ends the container's run. The search may still kill the process first, as it may after
// any other step.
func (p *process) mainEnded(e ending) {
	code, text := e.exitCode()
	w := p.world
	w.mu.Lock()
	defer w.unlock()
	w.catchUp()
	if !p.isRunning() {
		return
	}
	p.reportAbnormalEnd(e)
	moment := "exit"
	if p.attempt.Run > 1 { // each restart of the container needs a moment with a name of its own
		moment += strconv.Itoa(p.attempt.Run)
	}
	w.reach(p, moment, "just before the program exits")
	if p.isRunning() {
		p.end(text)
		p.exit(code)
	}
}

// reportAbnormalEnd logs a panic of Program.Main, or checks why it called runtime.Goexit. It does
// nothing if Main returned.
func (p *process) reportAbnormalEnd(e ending) {
	w := p.world
	switch {
	case e.panicked != nil:
		if !w.hasPanicked { // one stack trace for each case is enough
			w.hasPanicked = true
			w.t.Logf("panic: %v\n%s", e.panicked, e.stack)
		}
	case !e.returned:
		w.checkGoexit("the program in pod " + p.attempt.Pod)
	}
}

// exitCode returns the exit code of the process, and the text for the journal. As in a real Go
// program, a crash results in code 2.
func (e ending) exitCode() (code int32, text string) {
	type exitCoder interface {
		error
		ExitCode() int
	}
	switch {
	case e.panicked != nil:
		return 2, fmt.Sprint("exits with 2: panic: ", e.panicked)
	case !e.returned: // Main called runtime.Goexit
		return 2, "exits with 2"
	case e.err == nil:
		return 0, "exits with 0"
	}
	code = 1
	if coder, ok := errors.AsType[exitCoder](e.err); ok {
		code = int32(uint8(coder.ExitCode())) // as with os.Exit, only the low 8 bits count
	}
	return code, fmt.Sprintf("exits with %d: %v", code, e.err)
}
