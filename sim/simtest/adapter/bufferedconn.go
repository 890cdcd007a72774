package adapter

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/jobsim/jobsim/internal/search/casetest"
)

// A bufferedConn is the connection that a program gets to a server of [InMemory]. Two goroutines move the bytes
// between its buffers and the server, as a kernel would. So neither side blocks in a write while it holds a mutex.
type bufferedConn struct {
	*dialer
	*memoryConn
	address  string      // as the program has dialed it
	isBinary atomic.Bool // the client is a real process
	isBroken atomic.Bool // the server has refused a write
	// closed receives the result of Host.Idle when the client closes the connection.
	closed chan (<-chan struct{})

	// writing is a lock that is held during a stall, so it must not be a mutex. It guards the next three fields.
	writing   chan struct{}
	requests  int
	redis     redisWire
	slowUntil time.Time // when a slow reply arrives

	mu            sync.Mutex // guards the fields below
	closedErr     error      // what the client gets after the connection was closed, or nil
	writeDeadline time.Time
}

func newBufferedConn(d *dialer, address string, server net.Conn) *bufferedConn {
	c := &bufferedConn{
		dialer:     d,
		memoryConn: &memoryConn{in: newStream(), out: newStream()},
		address:    address,
		closed:     make(chan (<-chan struct{}), 1),
		writing:    make(chan struct{}, 1),
	}
	go c.copyTo(server)
	go c.copyFrom(server)
	return c
}

// copyTo passes the client's writes to the server. It hangs up only after the server has reacted to the last
// write, so that a request whose reply is lost still takes effect.
func (c *bufferedConn) copyTo(server net.Conn) {
	stop := context.AfterFunc(c.testCase.T.Context(), func() { _ = server.Close() }) // the server may have stopped reading
	defer stop()
	if _, err := io.Copy(server, &memoryConn{in: c.out}); err != nil {
		c.isBroken.Store(true)
	}
	idle := <-c.closed
	c.await(idle)
	_ = server.Close()
}

// copyFrom stores what the server sends, until it hangs up. Unlike [memoryConn.Write] and [stream.close], it
// leaves a held reply held.
func (c *bufferedConn) copyFrom(server net.Conn) {
	defer c.in.update(func() { c.in.closed = true })
	buffer := make([]byte, readSize)
	for {
		n, err := server.Read(buffer)
		c.in.update(func() { c.in.data.Write(buffer[:n]) })
		if err != nil {
			return
		}
	}
}

// await waits until the channel is closed or the case has ended.
func (c *bufferedConn) await(idle <-chan struct{}) {
	select {
	case <-idle:
	case <-c.testCase.T.Context().Done():
	}
}

// SetCallers implements [casetest.Conn].
func (c *bufferedConn) SetCallers(string) { c.isBinary.Store(true) }

// Read returns what the server has sent. A real process gets all that the server sends in one instant, so that
// its steps do not depend on the order of the server's goroutines. A function does not wait for that, because its
// mutexes can keep the case from idling.
func (c *bufferedConn) Read(b []byte) (int, error) {
	_, _ = c.memoryConn.Read(nil) // waits for input, the deadline or the end
	if c.isBinary.Load() {
		c.await(c.host.Idle())
	}
	n, err := c.memoryConn.Read(b)
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.closedErr != nil:
		return 0, opError("read", "tcp", c.closedErr)
	case err != nil && err != io.EOF:
		return 0, opError("read", "tcp", err)
	}
	return n, err
}

// Write sends b to the server in a call. As with a real socket, the client learns of a reset only when it reads.
func (c *bufferedConn) Write(b []byte) (int, error) {
	c.writing <- struct{}{}
	defer func() { <-c.writing }()
	if err := c.writeError(); err != nil {
		return 0, opError("write", "tcp", err)
	}
	c.in.hold() // the reply may have to be lost
	call := c.callFor(b)
	err := c.caller(call, func(fault casetest.Fault) error { return c.send(b, fault) })
	if err != nil {
		c.failedRequests.Store(c.process, failedRequest{call.Name, string(b)})
		c.closeWith(err)
		if !errors.Is(err, casetest.ErrReset) {
			return 0, opError("write", "tcp", err)
		}
	}
	if isSlow := time.Now().Before(c.slowUntil); !isSlow {
		c.in.release()
	}
	return len(b), nil
}

// callFor returns the call that sends b.
func (c *bufferedConn) callFor(b []byte) casetest.Call {
	isFirst := c.requests == 0
	call := casetest.Call{
		Name:    c.numberRequest(&c.requests, b),
		Label:   c.redis.sent(b),
		Offered: []casetest.Fault{casetest.SlowReply},
	}
	if call.Label != "" {
		return call
	}
	if isFirst && c.testCase.Outage > 0 {
		c.testCase.Remark(describeUntriedOutage(b))
	}
	call.Label = "write to " + c.address
	call.IsOpaque = true
	return call
}

// describeUntriedOutage returns the remark for a connection in an unknown protocol. Most protocols number their
// requests, so an outage does not recognize a retry.
func describeUntriedOutage(firstWrite []byte) string {
	if strings.HasPrefix(string(firstWrite), casetest.HTTP2Preface) {
		return "An outage cannot fail one gRPC method alone, so a program that ignores a method's last error can pass. " +
			"To test that, make the server return an error for that method. See gRPC in docs/servers.md."
	}
	return "An outage of one write to a server in memory lasts only for retries with the same bytes, so a program that ignores " +
		"a request's last error can pass. To test that, make the server refuse that request."
}

// send is the effect of the call for b.
func (c *bufferedConn) send(b []byte, fault casetest.Fault) error {
	if fault == casetest.SlowReply { // as with TCP, all later input waits for that reply
		c.slowUntil = time.Now().Add(c.testCase.Outage)
		time.AfterFunc(c.testCase.Outage, c.in.release)
	}
	if c.server.BeforeRequest != nil {
		c.server.BeforeRequest()
	}
	_, err := c.memoryConn.Write(b)
	return err
}

// writeError returns the reason why the client cannot write, or nil if it can.
func (c *bufferedConn) writeError() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.closedErr != nil:
		return c.closedErr
	case c.isBroken.Load():
		return syscall.EPIPE
	case hasPassed(c.writeDeadline):
		return os.ErrDeadlineExceeded
	}
	return nil
}

func (c *bufferedConn) Close() error {
	c.closeWith(net.ErrClosed)
	return nil
}

// closeWith closes the connection, so that reads and writes return err from now on.
func (c *bufferedConn) closeWith(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closedErr == nil {
		c.closedErr = err
		c.closed <- c.host.Idle() // so that the server sees connections end in the order of these calls
		_ = c.memoryConn.Close()
	}
}

func (c *bufferedConn) SetDeadline(t time.Time) error {
	_ = c.SetWriteDeadline(t)
	return c.SetReadDeadline(t)
}

func (c *bufferedConn) SetWriteDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.writeDeadline = t
	return nil
}
