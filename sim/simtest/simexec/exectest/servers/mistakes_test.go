//go:build linux && (amd64 || arm64)

package servers

import (
	"context"
	"net"
	"os"
	"testing"

	"github.com/alicebob/miniredis/v2"
	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/redis/go-redis/v9"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/adapter"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
)

// runWorker runs the undisturbed case of a correct worker.
func runWorker(t *testing.T, name string, serve recipe, args ...string) {
	scenario := oneCase("none")
	scenario.Job = job.New("ship", "ship:1").WithBackoffLimit(0)
	simtest.ExploreProgram(t, scenario, worker(simexec.Build(t, "./cmd/"+name), serve, "late", args...))
}

// waitInCheck has a check that waits for a message that the program has never sent.
func waitInCheck(t testing.TB) simtest.Program {
	store := miniredis.NewMiniRedis()
	t.Cleanup(store.Close)
	adapter.InMemory(t, store.Dial)
	admin := redis.NewClient(&redis.Options{Dialer: func(context.Context, string, string) (net.Conn, error) { return store.Dial() }})
	return simtest.Program{
		Main:  func(context.Context) error { return nil },
		Check: func(sim.Result) { admin.BLPop(t.Context(), 0, "receipts") },
	}
}

// misspellStream fails before it can call InMemory, and leaves a timer in the pool of nats.go.
func misspellStream(t testing.TB) simtest.Program {
	broker, err := server.NewServer(&server.Options{DontListen: true, NoSigs: true, JetStream: true, StoreDir: t.TempDir()})
	require.NoError(t, err)
	broker.Start()
	t.Cleanup(broker.Shutdown)
	admin, err := nats.Connect("", nats.InProcessServer(broker))
	require.NoError(t, err)
	defer admin.Close()
	require.NoError(t, admin.Flush())
	js, _ := admin.JetStream()
	_, err = js.AddConsumer("odrers", &nats.ConsumerConfig{Durable: "worker"})
	require.NoError(t, err)
	return simtest.Program{}
}

func awaitShutdown(done <-chan struct{}) { <-done }

var mistakes = map[string]struct {
	search  func(*testing.T)
	want    string
	crashes bool // Go ends the test binary, so the manual must quote want
}{
	"waiting check": {
		search: func(t *testing.T) { simtest.ExploreProgram(t, sample(), waitInCheck) },
		want:   `cannot be completed.*Program\.Check`,
	},
	"waiting check beside tickers": {
		search: func(t *testing.T) {
			simtest.ExploreProgram(t, sample(), func(t testing.TB) simtest.Program {
				serverOf(t, serveJetStream)
				return waitInCheck(t)
			})
		},
		want: `Program\.Check waits for ever.*BLPop`,
	},
	"failing setup": {
		search: func(t *testing.T) { simtest.ExploreProgram(t, sample(), misspellStream) },
		want:   "stream not found.*Replay it with",
	},
	"listening server": {
		search: func(t *testing.T) {
			runWorker(t, "redis", func(t testing.TB, w *simexec.World, _ ...string) {
				w.Servers["redis:6379"] = adapter.InMemory(t, miniredis.RunT(t).Dial)
			})
		},
		want: "must not listen on a socket.*Accept",
	},
	"channel from outside the case": {
		search: func(t *testing.T) {
			outside := make(chan struct{})
			runWorker(t, "redis", func(t testing.TB, w *simexec.World, orders ...string) {
				serveRedis(t, w, orders...)
				go awaitShutdown(outside)
			})
		},
		want: `wait for something outside the case.*awaitShutdown`,
	},
	"one server for all cases": {
		search: func(t *testing.T) {
			store := miniredis.NewMiniRedis()
			serve := func(t testing.TB, w *simexec.World, orders ...string) {
				store.RPush("orders", orders...)
				w.Servers["redis:6379"] = adapter.InMemory(t, store.Dial)
			}
			simtest.ExploreProgram(t, sample(), worker(simexec.Build(t, "./cmd/redis"), serve, "late"))
		},
		want: "WaitGroup.Add called from multiple synctest bubbles", crashes: true,
	},
	"unlisted gRPC": {
		search: func(t *testing.T) { runWorker(t, "grpc", serveRedis) },
		want:   `cannot be completed.*connection to queue:9000.*adapter\.InMemory`,
	},
	"unlisted WebSocket": {
		search: func(t *testing.T) { runWorker(t, "websocket", serveRedis) },
		want:   `WebSocket to queue:80.*adapter\.InMemory.*World\.Servers`,
	},
	"gRPC on a socket": {
		search: func(t *testing.T) {
			address := miniredis.RunT(t).Addr()
			runWorker(t, "grpc", func(_ testing.TB, w *simexec.World, _ ...string) {
				w.Servers["queue:9000"] = adapter.Server{Address: address}
			})
		},
		want: `cannot be completed.*connection to queue:9000.*adapter\.InMemory`,
	},
	"long pop on a socket": {
		search: func(t *testing.T) { runWorker(t, "redis", onSocket(t, nil), "-wait=10m") },
		want:   `silent for 10s of real time after "blmove".*adapter\.InMemory`,
	},
	"timed pop with Waiting": {
		search: func(t *testing.T) { runWorker(t, "redis", onSocket(t, isThirdPop), "-wait=30s") },
		want:   `adapter\.InMemory.*i/o timeout`,
	},
	"endless pop with Waiting": {
		search: func(t *testing.T) { runWorker(t, "redis", onSocket(t, isThirdPop), "-wait=0") },
		want:   "still running after a week",
	},
}

func TestMistakesAreExplained(t *testing.T) {
	manual, err := os.ReadFile("../../../../../docs/servers.md")
	require.NoError(t, err)
	for name, mistake := range mistakes {
		t.Run(name, func(t *testing.T) {
			if isChild {
				mistake.search(t)
				return
			}
			t.Parallel()
			report, err := runChild(t)
			assert.Error(t, err)
			assert.Regexp(t, "(?s)"+mistake.want, report)
			if mistake.crashes {
				assert.Contains(t, string(manual), mistake.want)
			} else {
				assert.NotContains(t, report, "fatal error")
			}
		})
	}
}
