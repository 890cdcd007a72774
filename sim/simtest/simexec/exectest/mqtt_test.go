//go:build linux && (amd64 || arm64)

package exectest

import (
	"crypto/rand"
	"fmt"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/eclipse/paho.mqtt.golang/packets"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/adapter"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
)

// serveStrictMQTT drops a client that is silent for one and a half times its keep-alive, as the standard demands.
func serveStrictMQTT(conn net.Conn) {
	for {
		switch packet, _ := packets.ReadPacket(conn); packet := packet.(type) {
		case *packets.ConnectPacket:
			_ = conn.SetReadDeadline(time.Now().Add(time.Duration(packet.Keepalive) * 1500 * time.Millisecond))
			fmt.Fprint(conn, "\x20\x02\x00\x00")
		case *packets.PublishPacket:
			fmt.Fprint(conn, "\x40\x02\x00\x01")
		default:
			return
		}
	}
}

func reporter(w *simexec.World, address string, args ...string) simtest.Program {
	w.Args, w.Servers["broker:1883"] = args, adapter.Server{Address: address}
	w.HTTP = http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	return simtest.Program{Main: w.Main}
}

// runReporter wants the undisturbed program to succeed at its first attempt. Each poll takes a second of real time.
func runReporter(t *testing.T, address string, args ...string) {
	app := simexec.Build(t, "./cmd/reporter")
	scenario := simtest.Scenario{Job: job.New("report", "report:1").WithBackoffLimit(0), Search: explore.Search{Case: "none"}}
	simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program { return reporter(app.World(t), address, args...) })
}

func TestMQTTClientOutlastsItsKeepAlive(t *testing.T) {
	t.Parallel()
	runReporter(t, listen(t, serveStrictMQTT), "-keep-alive=2s", "-polls=6")
}

func TestMosquittoKeepsASlowClient(t *testing.T) {
	runReporter(t, addressFrom(t, "TEST_MOSQUITTO"), "-polls=58")
}

// retainedExport returns the latest message of the topic exports.
func retainedExport(t testing.TB, address string) string {
	const connect, subscribe = "\x10\x0c\x00\x04MQTT\x04\x02\x00\x1e\x00\x00", "\x82\x0c\x00\x01\x00\x07exports\x00"
	conn, err := net.Dial("tcp", address)
	require.NoError(t, err)
	defer conn.Close()
	fmt.Fprint(conn, connect+subscribe)
	for {
		packet, err := packets.ReadPacket(conn)
		require.NoError(t, err)
		if message, ok := packet.(*packets.PublishPacket); ok {
			return string(message.Payload)
		}
	}
}

func TestMosquittoTwins(t *testing.T) {
	address := addressFrom(t, "TEST_MOSQUITTO")
	app := simexec.Build(t, "./cmd/reporter")
	for bug, want := range map[string]string{"-ignore-error=false": "", "-ignore-error": "Complete, and its message has arrived: false"} {
		scenario := simtest.Scenario{Job: job.New("report", "report:1"), Search: explore.Search{Budget: 40}, WantFailure: want}
		simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
			message := rand.Text()
			program := reporter(app.World(t), address, bug, "-message", message)
			program.Check = func(r sim.Result) {
				if hasArrived := retainedExport(t, address) == message; r.Status != job.Complete || !hasArrived {
					t.Errorf("The Job is %s, and its message has arrived: %v.", r.Status, hasArrived)
				}
			}
			return program
		})
	}
}
