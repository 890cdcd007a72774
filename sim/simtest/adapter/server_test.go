package adapter

import (
	"bufio"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/internal/search/casetest"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
)

// listen serves TCP connections on a loopback address, which it returns.
func listen(t *testing.T, serve func(net.Conn)) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { listener.Close() })
	go func() {
		for {
			c, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer c.Close()
				serve(c)
			}()
		}
	}()
	return listener.Addr().String()
}

// A counterServer answers each line with its count. The line "add" first raises the count, "slow" takes real
// time, and "lock" takes a lock that lasts as long as the connection.
type counterServer struct {
	address     string
	count, open atomic.Int32

	mu       sync.Mutex
	released *sync.Cond
	holder   string          // the client's address
	waiters  map[string]bool // by the client's address
}

func newCounterServer(t *testing.T) *counterServer {
	s := &counterServer{waiters: map[string]bool{}}
	s.released = sync.NewCond(&s.mu)
	s.address = listen(t, func(c net.Conn) {
		s.open.Add(1)
		defer s.open.Add(-1)
		for lines := bufio.NewScanner(c); lines.Scan(); {
			switch lines.Text() {
			case "add":
				s.count.Add(1)
			case "slow":
				time.Sleep(20 * time.Millisecond)
			case "lock":
				s.lock(c.RemoteAddr().String())
				defer s.unlock()
			}
			fmt.Fprintln(c, s.count.Load())
		}
	})
	return s
}

func (s *counterServer) lock(client string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.waiters[client] = true
	for s.holder != "" {
		s.released.Wait()
	}
	delete(s.waiters, client)
	s.holder = client
}

func (s *counterServer) unlock() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.holder = ""
	s.released.Broadcast()
}

func (s *counterServer) dial(ctx context.Context) (net.Conn, error) {
	server := Server{Waiting: func(session Session) (bool, error) {
		s.mu.Lock()
		defer s.mu.Unlock()
		return s.holder != "" && s.waiters[session.LocalAddr.String()], nil
	}}
	return DialFunc(server.Dialer(ctx)).Dial("tcp", s.address)
}

// ask sends a line to a counterServer, and returns the count.
func ask(c net.Conn, line string) (int, error) {
	if _, err := fmt.Fprintln(c, line); err != nil {
		return 0, err
	}
	reply, err := bufio.NewReader(c).ReadString('\n')
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(strings.TrimSpace(reply))
}

func TestDialerFindsDoublePayment(t *testing.T) {
	slow.Test(t)
	s := newCounterServer(t)
	for first, wantFailure := range map[string]string{"get": `connect, request 1, stalls before request 2`, "lock": ""} {
		t.Run(first, func(t *testing.T) {
			simtest.ExploreProgram(t, search(wantFailure, "oom", "stall", "error", "lost-reply"), func(t testing.TB) simtest.Program {
				s.count.Store(0)
				main := func(ctx context.Context) error {
					c, err := s.dial(ctx)
					if err != nil {
						return err
					}
					n, err := ask(c, first)
					if err == nil && n == 0 {
						_, err = ask(c, "add")
					}
					return err
				}
				return simtest.Program{Main: main, Check: func(r sim.Result) {
					assert.Equal(t, job.Complete, r.Status)
					assert.EqualValues(t, 1, s.count.Load())
					assert.Zero(t, s.open.Load(), "connections are left")
				}}
			})
		})
	}
}

func TestFailedRequest(t *testing.T) {
	for name, want := range map[string]int32{"error@step2": 0, "lost-reply@step2": 1} {
		s := newCounterServer(t)
		runCase(t, name, func(ctx context.Context, t testing.TB) {
			c, err := s.dial(ctx)
			require.NoError(t, err)
			_, err = fmt.Fprintln(c, "slow\nadd")
			require.NoError(t, err, "only the read fails")
			assert.Equal(t, want, s.count.Load())
			_, err = c.Read(make([]byte, 1))
			assert.ErrorIs(t, err, syscall.ECONNRESET)
			assert.IsType(t, new(net.OpError), err)
		})
	}
}

func TestVirtualTimeOfRequest(t *testing.T) {
	for _, c := range []struct {
		name, line     string
		timeout, takes time.Duration
		err            error
	}{
		{"a slow reply", "slow", time.Nanosecond, 0, nil},
		{"a lock that is released", "lock", time.Hour, 100 * time.Second, nil},
		{"a timeout", "lock", 45 * time.Second, 45 * time.Second, os.ErrDeadlineExceeded},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newCounterServer(t)
			runCase(t, "none", func(ctx context.Context, t testing.TB) {
				holder, err := s.dial(ctx)
				require.NoError(t, err)
				_, err = ask(holder, "lock")
				require.NoError(t, err)
				defer time.AfterFunc(100*time.Second, func() { holder.Close() }).Stop()

				other, err := s.dial(ctx)
				require.NoError(t, err)
				began := time.Now()
				require.NoError(t, other.SetDeadline(began.Add(c.timeout)))
				_, err = ask(other, c.line)
				assert.ErrorIs(t, err, c.err)
				assert.Equal(t, c.takes, time.Since(began))
			})
			assert.Zero(t, s.open.Load(), "connections are left")
		})
	}
}

func TestKillEndsWaitThatHoldsMutex(t *testing.T) {
	s := newCounterServer(t)
	var waitErr error
	runCase(t, "oom@step5", func(ctx context.Context, t testing.TB) {
		holder, err := s.dial(ctx)
		require.NoError(t, err)
		_, err = ask(holder, "lock")
		require.NoError(t, err)
		waiter, err := s.dial(ctx)
		require.NoError(t, err)

		var mu sync.Mutex
		go func() {
			mu.Lock()
			defer mu.Unlock()
			_, waitErr = ask(waiter, "lock")
		}()
		time.Sleep(10 * time.Second)
		assert.Error(t, simtest.ProcessOf(ctx).TryStep("work"))
		mu.Lock() // as the rollback of database/sql does
		defer mu.Unlock()
	})
	assert.ErrorIs(t, waitErr, net.ErrClosed)
}

func TestReadDuringStalledWrite(t *testing.T) {
	s := newCounterServer(t)
	runCase(t, "stall@step2", func(ctx context.Context, t testing.TB) {
		c, err := s.dial(ctx)
		require.NoError(t, err)
		go fmt.Fprintln(c, "add")
		reply, err := bufio.NewReader(c).ReadString('\n')
		require.NoError(t, err)
		assert.Equal(t, "1\n", reply)
	})
}

func TestLookupWorksInEveryCase(t *testing.T) {
	for range 2 {
		runCase(t, "none", func(_ context.Context, t testing.TB) {
			_, err := net.LookupHost("localhost")
			assert.NoError(t, err)
		})
	}
}

var timerPool = sync.Pool{New: func() any { return time.NewTimer(time.Hour) }}

func TestDialerEmptiesPools(t *testing.T) {
	for range 3 {
		runCase(t, "none", func(ctx context.Context, t testing.TB) {
			Server{}.Dialer(ctx)
			timer := timerPool.Get().(*time.Timer)
			defer timerPool.Put(timer)
			began := time.Now()
			timer.Reset(time.Second)
			assert.Equal(t, time.Second, (<-timer.C).Sub(began))
		})
	}
}

func TestDialerStopsSearch(t *testing.T) {
	defer func(limit time.Duration) { maxSilence = limit }(maxSilence)
	silent := listen(t, func(c net.Conn) { _, _ = io.Copy(io.Discard, c) })
	acceptsTLS := listen(t, func(c net.Conn) {
		_, _ = io.ReadFull(c, make([]byte, len(askForTLS)))
		fmt.Fprint(c, "S")
	})
	failingHook := func(s Session) (bool, error) { return false, errors.New("no answer to " + string(s.Request)) }
	unspecified := strings.Replace(silent, "127.0.0.1", "0.0.0.0", 1) // is the same listener, but no loopback address
	for _, c := range []struct {
		name, address string
		server        Server
		writes        []string
		want          string
	}{
		{"silence", silent, Server{}, []string{"ping"}, `silent for 20ms of real time after "request 1". For Redis, NATS, Kafka or gRPC, run a server inside the case with adapter.InMemory`},
		{"a hook's error", silent, Server{Waiting: failingHook}, []string{"ping"}, "no answer to ping"},
		{"TLS", acceptsTLS, Server{}, []string{askForTLS}, "sslmode=disable"},
		{"direct TLS", silent, Server{}, []string{"\x16\x03\x01...\x00\x0b\x0apostgresql"}, "sslmode=disable"},
		{"TLS through a proxy", silent, Postgres(new(sql.DB)), []string{"\x16\x03\x01..."}, "sslmode=disable"},
		{"TLS to another server", silent, Server{Waiting: failingHook}, []string{"\x16\x03\x01..."}, "no answer to"},
		{"GSS", acceptsTLS, Server{}, []string{message("", "\x04\xd2\x16\x30")}, "sslmode=disable"},
		{"LISTEN", silent, Server{}, []string{startup, message("Q", "LISTEN jobs\x00")}, "uses LISTEN"},
		{"another address", unspecified, Server{}, nil, "set Server.AllowRemote"},
		{"an allowed address", unspecified, Server{AllowRemote: true, Waiting: failingHook}, []string{"ping"}, "no answer to ping"},
	} {
		t.Run(c.name, func(t *testing.T) {
			maxSilence = time.Minute
			if c.name == "silence" {
				maxSilence = 20 * time.Millisecond
			}
			var aborted error
			runCase(t, "none", func(ctx context.Context, t testing.TB) {
				abort := func(err error) { aborted = errors.Join(aborted, err) }
				ctx = casetest.WithProgramCase(ctx, &casetest.ProgramCase{T: t, Abort: abort, Remark: func(string) {}, Progress: func() {}})
				conn, err := c.server.Dialer(ctx)(ctx, "tcp", c.address)
				for _, b := range c.writes {
					_, err = io.WriteString(conn, b)
				}
				if err == nil {
					_, err = conn.Read(make([]byte, 1))
				}
				assert.ErrorContains(t, err, c.want)
			})
			assert.ErrorContains(t, aborted, c.want)
		})
	}
}

func TestIsLocal(t *testing.T) {
	assert.True(t, isLocal("unix", "/tmp/socket"))
	for address, want := range map[string]bool{
		"127.0.0.1:1": true, "[::1]:1": true, "localhost:1": true,
		"192.0.2.1:1": false, "localhost.invalid:1": false, "127.0.0.1.invalid:1": false, ":1": false, "": false,
	} {
		assert.Equal(t, want, isLocal("tcp", address), address)
	}
}
