//go:build linux && (amd64 || arm64)

package servers

import (
	"net/http"
	"testing"

	"github.com/jobsim/jobsim/sim/simtest/adapter"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
	"google.golang.org/grpc/test/bufconn"
)

func serveUpgrades(t testing.TB, w *simexec.World, handler http.Handler) {
	server, listener := &http.Server{Handler: handler}, bufconn.Listen(1<<16)
	go server.Serve(listener)
	t.Cleanup(func() { server.Close() })
	w.Servers["queue:80"] = adapter.InMemory(t, listener.Dial)
}
