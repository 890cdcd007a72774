//go:build linux && (amd64 || arm64)

package servers

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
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
func (q *queue) handle(_ any, stream grpc.ServerStream) error {
	done := new(wrapperspb.StringValue)
	if err := stream.RecvMsg(done); err != nil {
		return err
	}
	q.mu.Lock()
	q.orders = slices.DeleteFunc(q.orders, func(order string) bool { return order == done.Value })
	next := append(q.orders, "")[0]
	q.mu.Unlock()
	if isLongPoll := done.Value == "" && next == ""; isLongPoll {
		time.Sleep(30 * time.Second)
	}
	return stream.SendMsg(wrapperspb.String(next))
}

// RegisterQueueServer stands for generated code.
func RegisterQueueServer(s *grpc.Server, q *queue) {
	methods := []grpc.StreamDesc{{StreamName: "Peek", Handler: q.handle}, {StreamName: "Done", Handler: q.handle}}
	s.RegisterService(&grpc.ServiceDesc{ServiceName: "shop.Queue", Streams: methods}, nil)
}

// docs/servers.md shows the first lines.
func serveTLS(t testing.TB, w *simexec.World, orders ...string) {
	public, key, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{DNSNames: []string{"queue"}, NotAfter: time.Now().AddDate(1, 0, 0)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, key)
	require.NoError(t, err)
	config := &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}}
	w.Files["/ca.pem"] = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	w.Env["SSL_CERT_FILE"] = "/ca.pem"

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
