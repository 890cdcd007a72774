//go:build linux && (amd64 || arm64)

package servers

import (
	"testing"
	"time"

	"github.com/jobsim/jobsim/sim/simtest/adapter"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats-server/v2/server/ats"
	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"
)

// All servers share this package's ticker, so no single case may own it.
func init() { ats.Register() }

func serveJetStream(t testing.TB, w *simexec.World, orders ...string) {
	broker, err := server.NewServer(&server.Options{DontListen: true, NoSigs: true, JetStream: true, StoreDir: t.TempDir()})
	require.NoError(t, err)
	broker.Start()
	t.Cleanup(broker.Shutdown)
	require.True(t, broker.ReadyForConnections(time.Second))
	w.Servers["nats:4222"] = adapter.InMemory(t, broker.InProcessConn)

	admin, err := nats.Connect("", nats.InProcessServer(broker))
	require.NoError(t, err)
	defer admin.Close()
	js, _ := admin.JetStream()
	_, err = js.AddStream(&nats.StreamConfig{Name: "orders", Storage: nats.MemoryStorage})
	require.NoError(t, err)
	for _, order := range orders {
		_, err = js.Publish("orders", []byte(order))
		require.NoError(t, err)
	}
}
