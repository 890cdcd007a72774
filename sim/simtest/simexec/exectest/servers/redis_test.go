//go:build linux && (amd64 || arm64)

package servers

import (
	"bufio"
	"bytes"
	"context"
	"net"
	"testing"
	"time"

	"github.com/alicebob/miniredis/v2"
	"github.com/alicebob/miniredis/v2/proto"
	"github.com/redis/go-redis/v9"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/adapter"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
	"github.com/jobsim/jobsim/sim/simtest/simexec/exectest/bench"
)

// onSocket returns the recipe for a Redis server outside the cases, whose clock is real.
func onSocket(t testing.TB, waiting func(adapter.Session) (bool, error)) recipe {
	address := miniredis.RunT(t).Addr()
	return func(t testing.TB, w *simexec.World, orders ...string) {
		admin, err := net.Dial("tcp", address)
		require.NoError(t, err)
		defer admin.Close()
		replies := bufio.NewScanner(admin)
		for _, command := range [][]string{{"FLUSHALL"}, append([]string{"RPUSH", "orders"}, orders...)} {
			require.NoError(t, proto.Write(admin, command))
			require.True(t, replies.Scan())
		}
		w.Servers["redis:6379"] = adapter.Server{Address: address, Waiting: waiting}
	}
}

// isThirdPop is a Server.Waiting for a list of two orders.
func isThirdPop(s adapter.Session) (bool, error) {
	hasBothOrders := bytes.Contains(s.Greeting, []byte("lamp"))
	return hasBothOrders && bytes.Contains(s.Request, []byte("blmove")), nil
}

func TestBlockingPopTakesVirtualTime(t *testing.T) {
	app := simexec.Build(t, "./cmd/redis")
	for _, wait := range []time.Duration{2 * time.Second, 5 * time.Second, 30 * time.Second} {
		simtest.ExploreProgram(t, oneCase("none"), func(t testing.TB) simtest.Program {
			main := worker(app, serveRedis, "late", "-wait", wait.String())(t).Main
			return simtest.Program{Main: func(ctx context.Context) error {
				began := time.Now()
				assert.NoError(t, main(ctx))
				const work = 2 * time.Second
				assert.Equal(t, work+wait, time.Since(began).Round(time.Second))
				return nil
			}}
		})
	}
}

func TestShortPopWorksOnASocket(t *testing.T) {
	simtest.ExploreProgram(t, oneCase("none"), worker(simexec.Build(t, "./cmd/redis"), onSocket(t, nil), "late", "-wait=2s"))
}

func TestKeysExpire(t *testing.T) {
	simtest.ExploreProgram(t, oneCase("none"), func(t testing.TB) simtest.Program {
		server := serverOf(t, serveRedis)
		return simtest.Program{Main: func(ctx context.Context) error {
			client := redis.NewClient(&redis.Options{Dialer: server.Dialer(ctx)})
			defer client.Close()
			for _, isFree := range []bool{true, false, true} {
				assert.Equal(t, isFree, client.SetNX(ctx, "lease", "", time.Minute).Val())
				time.Sleep(40 * time.Second)
			}
			return nil
		}}
	})
}

// go-redis repeats a command whose reply is late, unless its retries are off.
func TestSlowReply(t *testing.T) {
	for maxRetries, want := range map[int]string{0: "The counter is 2", -1: ""} {
		scenario := simtest.Scenario{Job: job.New("count", "count:1").WithBackoffLimit(0), Outage: time.Minute, WantFailure: want}
		scenario.Search.Disruptions = explore.Named("slow-reply")
		simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
			store := miniredis.NewMiniRedis()
			t.Cleanup(store.Close)
			server := adapter.InMemory(t, store.Dial)
			main := func(ctx context.Context) error {
				client := redis.NewClient(&redis.Options{Dialer: server.Dialer(ctx), MaxRetries: maxRetries})
				defer client.Close()
				return client.Incr(ctx, "visits").Err()
			}
			return simtest.Program{Main: main, Check: func(sim.Result) {
				if visits, _ := store.Get("visits"); visits > "1" {
					t.Errorf("The counter is %s.", visits)
				}
			}}
		})
	}
}

// BenchmarkRedis reports how many times as much processor time a search takes in memory as through a socket.
func BenchmarkRedis(b *testing.B) {
	app, socket := simexec.Build(b, "./cmd/redis"), onSocket(b, nil)
	search := func(serve recipe) (used time.Duration) {
		bench.WithTest(b, func(t *testing.T) {
			used = bench.ProcessorTime(func() { simtest.ExploreProgram(t, sample(), worker(app, serve, "late", "-wait=-1s")) })
		})
		return used
	}
	var inMemory, throughSocket time.Duration
	for b.Loop() {
		inMemory += search(serveRedis)
		throughSocket += search(socket)
	}
	b.ReportMetric(float64(inMemory)/float64(throughSocket), "times")
	b.ReportMetric(float64(inMemory.Milliseconds())/float64(b.N)/float64(*budget), "ms/case")
}
