//go:build linux && (amd64 || arm64)

package servers

import (
	"context"
	"testing"
	"time"

	"github.com/jobsim/jobsim/sim/simtest/adapter"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
	"google.golang.org/grpc"
	"google.golang.org/grpc/test/bufconn"
)

func serveGRPC(t testing.TB, w *simexec.World, orders ...string) {
	logMethod := func(ctx context.Context, request any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
		t.Log(time.Now().UTC().Format(time.TimeOnly), info.FullMethod)
		return handle(ctx, request)
	}
	logStream := func(service any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handle grpc.StreamHandler) error {
		t.Log(time.Now().UTC().Format(time.TimeOnly), info.FullMethod)
		return handle(service, stream)
	}
	server, listener := grpc.NewServer(grpc.UnaryInterceptor(logMethod), grpc.StreamInterceptor(logStream)), bufconn.Listen(1<<16)
	RegisterQueueServer(server, newQueue(orders)) // your generated function, and your service
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	w.Servers["queue:9000"] = adapter.InMemory(t, listener.Dial)
}
