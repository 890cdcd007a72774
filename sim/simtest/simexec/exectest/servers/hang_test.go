//go:build linux && (amd64 || arm64)

package servers

import (
	"context"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/simtest"
)

// The worker waits for ever if a killed pod has taken one of its two orders, and it ignores a failed receipt.
func TestHangBesideAServer(t *testing.T) {
	for name, wait := range map[string]time.Duration{"pop": 0, "timed pop": 10 * time.Minute} {
		t.Run(name, func(t *testing.T) {
			if !isChild {
				report, _ := runChild(t)
				assert.Regexp(t, `(?s)jobsim: case \S+ cannot[^\n]* is at hang_test\.go.*gave up on \d long case.*receipt is missing.*"receipt" at hang_test\.go`, report)
				return
			}
			scenario := sample()
			scenario.Search.Disruptions = explore.Named("oom", "error")
			simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
				server, hasReceipt := serverOf(t, serveRedis), false
				main := func(ctx context.Context) error {
					client := redis.NewClient(&redis.Options{Dialer: server.Dialer(ctx)})
					defer client.Close()
					for orders := 0; orders < 2; {
						if err := client.BLPop(ctx, wait, "orders").Err(); err == nil {
							orders++
						} else if err != redis.Nil {
							return err
						}
					}
					_ = simtest.Call(ctx, "receipt", func() error { hasReceipt = true; return nil })
					return nil
				}
				return simtest.Program{Main: main, Check: func(sim.Result) { assert.True(t, hasReceipt, "The receipt is missing.") }}
			})
		})
	}
}

func TestHangIsPrintedBeforeACrash(t *testing.T) {
	if !isChild {
		report, _ := runChild(t, "-test.v=false")
		assert.Regexp(t, `(?s)after a week.*-jobsim\.case=error@step1\npanic: a worker crashes`, report)
		return
	}
	scenario := sample()
	scenario.Search.Disruptions = explore.Named("error")
	simtest.ExploreProgram(t, scenario, func(testing.TB) simtest.Program {
		return simtest.Program{Main: func(ctx context.Context) error {
			if simtest.Call(ctx, "lock", func() error { return nil }) != nil {
				select {}
			}
			if simtest.Call(ctx, "pay", func() error { return nil }) != nil {
				go func() { panic("a worker crashes") }()
			}
			return nil
		}}
	})
}
