//go:build linux && (amd64 || arm64)

package servers

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/test/bufconn"
	"google.golang.org/protobuf/types/known/emptypb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/adapter"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
)

// A queue is the service of cmd/grpc.
type queue struct {
	mu     sync.Mutex
	orders []string
}

func newQueue(orders []string) *queue { return &queue{orders: slices.Clone(orders)} }

// handle removes the order of the request, and replies with the next order.
func (q *queue) handle(_ context.Context, request any) (any, error) {
	done := request.(*wrapperspb.StringValue)
	q.mu.Lock()
	q.orders = slices.DeleteFunc(q.orders, func(order string) bool { return order == done.Value })
	next := append(q.orders, "")[0]
	q.mu.Unlock()
	if isLongPoll := done.Value == "" && next == ""; isLongPoll {
		time.Sleep(30 * time.Second)
	}
	return wrapperspb.String(next), nil
}

// RegisterQueueServer stands for generated code. Done is a unary method, and Peek is a stream.
func RegisterQueueServer(s *grpc.Server, q *queue) {
	done := func(_ any, ctx context.Context, decode func(any) error, intercept grpc.UnaryServerInterceptor) (any, error) {
		request := new(wrapperspb.StringValue)
		if err := decode(request); err != nil {
			return nil, err
		}
		if intercept == nil {
			return q.handle(ctx, request)
		}
		return intercept(ctx, request, &grpc.UnaryServerInfo{FullMethod: "/shop.Queue/Done"}, q.handle)
	}
	peek := func(_ any, stream grpc.ServerStream) error {
		reply, err := done(nil, stream.Context(), stream.RecvMsg, nil)
		if err != nil {
			return err
		}
		return stream.SendMsg(reply)
	}
	s.RegisterService(&grpc.ServiceDesc{
		ServiceName: "shop.Queue",
		Methods:     []grpc.MethodDesc{{MethodName: "Done", Handler: done}},
		Streams:     []grpc.StreamDesc{{StreamName: "Peek", Handler: peek, ServerStreams: true}},
	}, nil)
}

func serveTLS(t testing.TB, w *simexec.World, orders ...string) {
	config := trustedConfig(t, w, "queue")
	server, listener := grpc.NewServer(grpc.Creds(credentials.NewTLS(config))), bufconn.Listen(1<<16)
	RegisterQueueServer(server, newQueue(orders))
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	w.Servers["queue:9000"] = adapter.InMemory(t, listener.Dial)
	w.Args = []string{"tls"}
}

// A ledger is a service whose method Done must not be called before Book has succeeded.
type ledger struct {
	refusesBook      bool
	isBooked, isDone atomic.Bool
}

func (l *ledger) handle(_ any, stream grpc.ServerStream) error {
	switch method, _ := grpc.MethodFromServerStream(stream); method {
	case "/shop.Ledger/Book":
		if l.refusesBook {
			return status.Error(codes.Unavailable, "the ledger is closed")
		}
		l.isBooked.Store(true)
	case "/shop.Ledger/Done":
		l.isDone.Store(true)
	}
	return stream.SendMsg(new(emptypb.Empty))
}

func bookAndFinish(ctx context.Context, dial adapter.DialFunc, ignoresError bool) error {
	conn, err := dialGRPC(dial)
	if err != nil {
		return err
	}
	defer conn.Close()
	retry := func(method string) (err error) {
		for range 4 {
			if err = conn.Invoke(ctx, "/shop.Ledger/"+method, new(emptypb.Empty), new(emptypb.Empty)); err == nil {
				break
			}
			time.Sleep(2 * time.Second)
		}
		return err
	}
	if err := retry("Open"); err != nil {
		return err
	}
	if err := retry("Book"); err != nil && !ignoresError {
		return err
	}
	return retry("Done")
}

// Only the server's own refusal shows that a program ignores the last error of one method.
func TestIgnoredErrorOfOneMethod(t *testing.T) {
	for name, test := range map[string]struct {
		ignoresError, refuses, fails bool
		want                         string
	}{
		"outage":    {ignoresError: true, want: "cannot fail one gRPC method alone.*make the server return an error"},
		"refusal":   {ignoresError: true, refuses: true, fails: true, want: "done, but not booked"},
		"corrected": {refuses: true, want: "Ran .*cases"},
	} {
		t.Run(name, func(t *testing.T) {
			if !isChild {
				report, err := runChild(t)
				assert.Equal(t, test.fails, err != nil)
				assert.Regexp(t, test.want, report)
				return
			}
			scenario := simtest.Scenario{Job: job.New("book", "book:1").WithBackoffLimit(1), Outage: 2 * time.Minute}
			scenario.Search.Budget = *budget
			scenario.Search.Skip = []string{"outage"} // it can find the bug by chance
			simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
				l, listener := &ledger{refusesBook: test.refuses}, bufconn.Listen(1<<16)
				service := grpc.NewServer(grpc.UnknownServiceHandler(l.handle))
				go service.Serve(listener)
				t.Cleanup(service.Stop)
				server := adapter.InMemory(t, listener.Dial)
				main := func(ctx context.Context) error { return bookAndFinish(ctx, server.Dialer(ctx), test.ignoresError) }
				return simtest.Program{Main: main, Check: func(sim.Result) {
					if l.isDone.Load() && !l.isBooked.Load() {
						t.Error("The order is done, but not booked.")
					}
				}}
			})
		})
	}
}
