package demo

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

// fakeServer has a lock that lasts as long as the connection that took it.
type fakeServer struct {
	mu     sync.Mutex
	holder *fakeConn
}

type fakeConn struct {
	server  *fakeServer
	process *simtest.Process
}

func (s *fakeServer) Connect(ctx context.Context) *fakeConn {
	conn := &fakeConn{s, simtest.ProcessOf(ctx)}
	conn.process.OnExit(conn.drop)
	return conn
}

func (c *fakeConn) Close() error {
	if err := c.process.TryStep("close"); err != nil {
		return err
	}
	c.drop()
	return nil
}

// drop takes no step, because OnExit calls it too.
func (c *fakeConn) drop() {
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	if c.server.holder == c {
		c.server.holder = nil
	}
}

func (c *fakeConn) TryLock() bool {
	c.process.Step("try-lock")
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	if c.server.holder == nil {
		c.server.holder = c
	}
	return c.server.holder == c
}

func TestConnectionLock(t *testing.T) {
	simtest.ExploreProgram(t, simtest.Scenario{Job: job.New("lock", "lock:1")}, func(t testing.TB) simtest.Program {
		server := new(fakeServer)
		main := func(ctx context.Context) error {
			conn := server.Connect(ctx)
			for !conn.TryLock() {
				time.Sleep(time.Minute)
			}
			return conn.Close()
		}
		return simtest.Program{Main: main, Check: func(r sim.Result) {
			assert.Equal(t, job.Complete, r.Status)
			assert.Nil(t, server.holder)
		}}
	})
}

func TestProgramInManifest(t *testing.T) {
	scenario := simtest.Scenario{
		Manifest: "../manifests/indexed-job.yaml",
		Search:   explore.Search{Disruptions: explore.Named("oom", "drain", "stall"), Depth: 2, Budget: 100},
	}
	simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
		var done sync.Map
		main := func(ctx context.Context) error {
			simtest.Step(ctx, "write")
			done.Store(simtest.ProcessOf(ctx).Index, true)
			return nil
		}
		return simtest.Program{Main: main, Check: func(r sim.Result) {
			assert.Equal(t, job.Complete, r.Status)
			for index := range r.Succeeded {
				_, ok := done.Load(index)
				assert.True(t, ok, "index %d", index)
			}
		}}
	})
}

func TestWorkloadFunc(t *testing.T) {
	w := workload.Func(func(a workload.Attempt) workload.Outcome {
		if a.Number() < 3 {
			return workload.Outcome{After: time.Second, ExitCode: 1, Log: []string{"database not ready"}}
		}
		return workload.Outcome{After: time.Minute}
	})
	r := simtest.RunJob(t, job.New("migrate", "migrate:1"), w)
	assert.Equal(t, 3, r.Pods)
}
