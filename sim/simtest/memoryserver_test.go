package simtest

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/search/casetest"
	"github.com/jobsim/jobsim/sim"
)

// withServer returns a setup function that acts as if it had called adapter.InMemory.
func withServer(main func(context.Context) error) func(testing.TB) Program {
	return func(t testing.TB) Program {
		casetest.ProgramCaseOf(t.Context()).AddMemoryServer()
		return unchecked(main)(t)
	}
}

func TestPoolsAreEmptyBesideAServer(t *testing.T) {
	var pool sync.Pool
	pool.Put(new("a timer of an earlier test"))
	ExploreProgram(t, trying(0, "oom"), func(t testing.TB) Program {
		program := withServer(oneStep)(t)
		assert.Nil(t, pool.Get())
		for range 10 {
			pool.Put(new("a timer of an earlier case"))
		}
		return program
	})
}

func TestEachMinuteBesideAServerIsProgress(t *testing.T) {
	ExploreProgram(t, oneCase(payJob(), "none"), withServer(func(context.Context) error {
		time.Sleep(time.Hour)
		assert.GreaterOrEqual(t, currentCaseRun().progress.Load(), int64(60))
		return nil
	}))
}

func TestCheckThatWaitsBesideAServerIsShown(t *testing.T) {
	pollEvery(t, 4*time.Millisecond)
	var isOver atomic.Bool
	defer isOver.Store(true)
	r := record(t, oneCase(payJob(), "none"), func(t testing.TB) Program {
		return Program{withServer(oneStep)(t).Main, func(sim.Result) {
			receipt := make(chan struct{})
			go func() {
				defer close(receipt)
				for !isOver.Load() {
					time.Sleep(time.Nanosecond)
				}
			}()
			<-receipt
		}}
	})
	assert.Regexp(t, `(?s)Program.Check waits for ever.*\[chan receive.*memoryserver_test.go`, r.Messages())
}

func TestServerWithoutCleanupGetsANote(t *testing.T) {
	r := record(t, oneCase(payJob(), "none"), func(t testing.TB) Program {
		go func() { select {} }()
		return withServer(oneStep)(t)
	})
	assert.False(t, r.Failed())
	assert.Contains(t, r.Messages(), "which t.Cleanup should stop")
}

func TestMutexBesideAServer(t *testing.T) {
	const stop = "cannot be completed: a goroutine waits for a mutex"
	for name, test := range map[string]struct {
		setup func(func(context.Context) error) func(testing.TB) Program
		lock  func(*sync.Mutex)
		want  string
	}{
		"a library's mutex":  {withServer, lockInLibrary, "Skipped 1 case in which a library got stuck"},
		"a vendored library": {withServer, lockInVendor, "Skipped 1 case in which a library got stuck"},
		"the program's own":  {withServer, func(mu *sync.Mutex) { mu.Lock() }, stop},
		"no server":          {unchecked, lockInLibrary, stop},
	} {
		r := record(t, trying(0, "error"), test.setup(func(ctx context.Context) error {
			if callNamed(ctx, "put") == nil {
				return callNamed(ctx, "get")
			}
			var mu sync.Mutex
			mu.Lock()
			context.AfterFunc(ctx, mu.Unlock)
			test.lock(&mu)
			return nil
		}))
		assert.Contains(t, r.Messages(), test.want, name)
	}
}

//line example.com/client@v1.0.0/client.go:1
func lockInLibrary(mu *sync.Mutex) { mu.Lock() }

//line app/vendor/example.com/client/client.go:1
func lockInVendor(mu *sync.Mutex) { mu.Lock() }
