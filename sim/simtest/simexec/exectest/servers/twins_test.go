//go:build linux && (amd64 || arm64)

package servers

import (
	"flag"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
)

var budget = flag.Int("budget", 40, "the number of cases for each twin, or 0 for a search's default")

// A recipe adds a server with some orders to the world of a case.
type recipe func(t testing.TB, w *simexec.World, orders ...string)

const lostOrder = "Complete, and has shipped [01] of 2 orders"

// A shop records the shipped orders.
type shop struct {
	mu      sync.Mutex
	shipped map[string]bool
}

func newShop() *shop { return &shop{shipped: map[string]bool{}} }

func (s *shop) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.shipped[r.URL.Path] = true
}

func (s *shop) check(t testing.TB) func(sim.Result) {
	return func(r sim.Result) {
		if r.Status != job.Complete || len(s.shipped) != 2 {
			t.Errorf("The Job is %s, and has shipped %d of 2 orders.", r.Status, len(s.shipped))
		}
	}
}

func sample() simtest.Scenario {
	return simtest.Scenario{Job: job.New("ship", "ship:1"), Search: explore.Search{Budget: *budget}}
}

func oneCase(name string) simtest.Scenario {
	return simtest.Scenario{Job: job.New("ship", "ship:1"), Search: explore.Search{Case: name}}
}

// worker returns the setup function for a main package. ack is "early" or "late".
func worker(app *simexec.Binary, serve recipe, ack string, args ...string) func(testing.TB) simtest.Program {
	return func(t testing.TB) simtest.Program {
		w, shop := app.World(t), newShop()
		w.HTTP, w.Env["ACK"], w.Args = shop, ack, args
		serve(t, w, "book", "lamp")
		return simtest.Program{Main: w.Main, Check: shop.check(t)}
	}
}

// isChild is set in a process that runChild has started.
var isChild = os.Getenv("SERVERS_TEST_CHILD") != ""

// runChild runs the current test again in a new process, where it may fail or crash.
func runChild(t *testing.T, args ...string) (output string, err error) {
	cmd := exec.Command(os.Args[0], "-test.v", "-test.timeout=20m", "-test.run=^"+t.Name()+"$", "-budget="+flag.Lookup("budget").Value.String())
	cmd.Args = append(cmd.Args, args...)
	cmd.Env = append(os.Environ(), "SERVERS_TEST_CHILD=1")
	b, err := cmd.CombinedOutput()
	t.Logf("%.5000s", b)
	return string(b), err
}

func TestTwins(t *testing.T) {
	for name, test := range map[string]struct {
		worker   string
		serve    recipe
		wantStep string
	}{
		"Redis":     {"redis", serveRedis, "blmove"},
		"JetStream": {"jetstream", serveJetStream, `write to nats:4222 \(\d+ times\)`},
		"FranzGo":   {"franzgo", serveKafka, "write to localhost:9092"},
		"KafkaGo":   {"kafkago", serveKafka, "write to localhost:9092"},
		"GRPC":      {"grpc", serveGRPC, `write to queue:9000.*00:00:00 /shop.Queue/Peek\s+00:00:00 /shop.Queue/Done`},
		"TLS":       {"grpc", serveTLS, "write to queue:9000"},
		"WebSocket": {"websocket", serveWebSocket, "write to queue:80"},
		"PubSub":    {"pubsub", servePubSub, "write to pubsub:8085"},
	} {
		search := func(t *testing.T, ack string) {
			simtest.ExploreProgram(t, sample(), worker(simexec.Build(t, "./cmd/"+test.worker), test.serve, ack))
		}
		t.Run(name+"/correct", func(t *testing.T) {
			if isChild {
				search(t, "late")
				return
			}
			report, err := runChild(t)
			assert.NoError(t, err)
			assert.Regexp(t, `Ran .*cases`, report)
			assert.NotRegexp(t, `Warning|Skipped|outlived|The program|The server|An outage`, report)
		})
		t.Run(name+"/broken", func(t *testing.T) {
			if isChild {
				search(t, "early")
				return
			}
			report, _ := runChild(t)
			require.Regexp(t, "(?s)"+test.wantStep+".*"+lostOrder, report)
			assert.Regexp(t, `Case \S+ (interrupts|disrupts)`, report)
			for _, line := range regexp.MustCompile(`(" at|called from|\d,) \S+\.go:`).FindAllString(report, -1) {
				assert.Regexp(t, `(main|ship)\.go`, line, "the line belongs to a library")
			}
			caseFlag := regexp.MustCompile(`-jobsim\.case=\S+`).FindString(report)
			require.NotEmpty(t, caseFlag)
			replay, _ := runChild(t, caseFlag)
			assert.Regexp(t, lostOrder, replay)
		})
	}
}
