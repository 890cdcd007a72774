//go:build linux && (amd64 || arm64)

package servers

import (
	"net"
	"testing"

	"github.com/jobsim/jobsim/sim/simtest/adapter"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
)

func serveKafka(t testing.TB, w *simexec.World, orders ...string) {
	network := new(kfake.VirtualNetwork)
	cluster, err := kfake.NewCluster(kfake.ListenFn(network.Listen), kfake.Ports(9092), kfake.SeedTopics(1, "orders"))
	require.NoError(t, err)
	t.Cleanup(cluster.Close)
	broker := adapter.InMemory(t, func() (net.Conn, error) { return network.DialContext(t.Context(), "tcp", "localhost:9092") })
	w.Servers["kafka:9092"] = broker
	w.Servers["localhost:9092"] = broker // kfake advertises this address

	admin, err := kgo.NewClient(kgo.Dialer(network.DialContext), kgo.DefaultProduceTopic("orders"))
	require.NoError(t, err)
	defer admin.Close()
	for _, order := range orders {
		require.NoError(t, admin.ProduceSync(t.Context(), kgo.StringRecord(order)).FirstErr())
	}
}
