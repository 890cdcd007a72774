package simenv

import (
	"context"
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/kube"
)

// A Case is one run of a [Scenario].
type Case struct {
	// Cluster is the case's own cluster, and Client is an uncached client for the test.
	Cluster *kube.Cluster
	Client  client.Client
	// Config connects the operator. Only clients that use it are checked for write loops.
	Config *rest.Config
}

// run runs the scenario once in a new synctest bubble, with the faults that trial injects. It returns a *failure if the
// run fails.
func (s *Scenario) run(t *testing.T, m *monitor, trial *explore.Trial, crds envtest.CRDInstallOptions) (err error) {
	defer func(handlers []func(context.Context, any)) { utilruntime.PanicHandlers = handlers }(utilruntime.PanicHandlers)
	ended := false
	defer func() {
		if ended {
			_ = recover() // synctest panics if the operator has left a goroutine blocked
		}
	}()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		r := &recorder{TB: t, ctx: ctx}
		m.stop = cancel
		utilruntime.PanicHandlers = []func(context.Context, any){
			func(_ context.Context, p any) { m.fail("panic", "The operator panicked: %v\n%s", p, debug.Stack()) },
		}
		t.Cleanup(func() { // runs after the cleanup functions that the case registers
			if r.Failed() {
				m.fail("the test fails", "%s", strings.Join(r.lines, "\n"))
			}
			if f := m.found.Load(); f != nil {
				err = &failure{f.verdict, f.text + m.outcomes}
			}
			ended = true
		})
		r.call(func() { s.play(r, m, trial.Config(s.Config), crds) })
		cancel()
		time.Sleep(time.Minute) // lets the operator shut down
	})
	return err
}

// play performs one run of the scenario. It creates a cluster, starts the operator under test, advances virtual time
// until the run ends, and checks the end state.
func (s *Scenario) play(t *recorder, m *monitor, cfg sim.Config, crds envtest.CRDInstallOptions) {
	env := new(envtest.Environment)
	cfg.NumberedPods, cfg.RecordRuns, cfg.DetectEndlessRetries = true, true, true
	k, err := Attach(env, cfg)
	t.must(err)
	t.must(k.Do(m.watch))
	c := &Case{Cluster: k, Config: k.RESTConfig()}
	c.Config.Wrap(m.wrap)
	c.Client, err = client.New(env.Config, client.Options{Scheme: s.Env.Scheme})
	t.must(err)
	for _, crd := range crds.CRDs {
		crd = crd.DeepCopy()
		crd.ResourceVersion = "" // envtest has set a resourceVersion if the user's environment has been started
		env.CRDs = append(env.CRDs, crd)
	}
	t.must(envtest.CreateCRDs(env.Config, env.CRDs))

	blocked := time.AfterFunc(time.Hour, func() { m.fail("the test fails", "Start has not returned: start the operator in a goroutine.") })
	m.inStart = true
	s.Start(t, c)
	blocked.Stop()
	m.inStart = t.Failed()
	t.must(k.RunFor(s.For))
	for s.For == 0 && !m.over && t.ctx.Err() == nil {
		t.must(k.RunFor(quietPeriod / 3))
		t.must(k.Do(m.checkOver))
	}
	if m.found.Load() == nil {
		t.must(k.Do(m.finish))
	}
	if m.found.Load() == nil && s.Check != nil {
		s.Check(t, c)
	}
}

// recorder is the testing.TB that Scenario.Start and Scenario.Check receive. It records failures and messages instead
// of passing them to the real test.
type recorder struct {
	testing.TB
	ctx    context.Context
	failed atomic.Bool

	mu    sync.Mutex
	lines []string
}

// call calls f and waits for it to return. It uses a new goroutine, because FailNow ends the goroutine that calls it. A
// panic in f is recorded as a failure.
func (r *recorder) call(f func()) {
	var done sync.WaitGroup
	done.Go(func() {
		defer func() {
			if p := recover(); p != nil {
				r.Errorf("panic: %v\n%s", p, debug.Stack())
			}
		}()
		f()
	})
	done.Wait()
}

func (r *recorder) must(err error) {
	if err != nil {
		r.Fatal(err)
	}
}

func (r *recorder) Log(args ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lines = append(r.lines, strings.Trim(fmt.Sprintln(args...), "\n"))
}

func (r *recorder) Cleanup(f func())                  { r.TB.Cleanup(func() { r.call(f) }) }
func (r *recorder) Context() context.Context          { return r.ctx }
func (r *recorder) Logf(format string, args ...any)   { r.Log(fmt.Sprintf(format, args...)) }
func (r *recorder) Fail()                             { r.failed.Store(true) }
func (r *recorder) Failed() bool                      { return r.failed.Load() }
func (r *recorder) FailNow()                          { r.Fail(); runtime.Goexit() }
func (r *recorder) Error(args ...any)                 { r.Log(args...); r.Fail() }
func (r *recorder) Errorf(format string, args ...any) { r.Logf(format, args...); r.Fail() }
func (r *recorder) Fatal(args ...any)                 { r.Log(args...); r.FailNow() }
func (r *recorder) Fatalf(format string, args ...any) { r.Logf(format, args...); r.FailNow() }
