//go:build linux && (amd64 || arm64)

package servers

import (
	"testing"

	"github.com/jobsim/jobsim/sim/simtest/adapter"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
	"google.golang.org/grpc"
	"google.golang.org/grpc/test/bufconn"
)

func serveGRPC(t testing.TB, w *simexec.World, orders ...string) {
	server, listener := grpc.NewServer(), bufconn.Listen(1<<16)
	RegisterQueueServer(server, newQueue(orders)) // your generated function, and your service
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	w.Servers["queue:9000"] = adapter.InMemory(t, listener.Dial)
}
