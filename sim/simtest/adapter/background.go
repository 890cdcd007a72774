package adapter

import (
	"net"
	"slices"
	"time"
)

// This file serves clients that read in the background. Their reads do not show that a reply is due, so only
// pollBackground reads their sockets, when the case has nothing else to do.

// replyTime is the additional real time that a server gets if it probably owes a reply.
const replyTime = 2 * time.Second

// SetCallers implements [casetest.Conn].
func (c *conn) SetCallers(functions string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.server.Waiting == nil { // otherwise the user decides when time passes
		c.callers = functions
	}
}

// recognize sets c.protocol if b, which either side sends, starts a connection whose client reads in the background.
func (c *conn) recognize(b []byte) {
	if c.requests > 0 || len(c.session.Greeting) > 0 {
		return
	}
	if c.protocol = protocolOf(b, c.callers); c.protocol != nil {
		if c.protocol.newDescriber != nil {
			c.describe = c.protocol.newDescriber()
		}
		c.background = append(c.background, c)
		c.host.PollWhenIdle(c.pollBackground)
	}
}

// answerKeepAlive replies in the server's place if b only keeps the connection alive, and reports whether it does.
// Such a write is no step, and costs no real time.
func (c *conn) answerKeepAlive(b []byte) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.protocol == nil || c.closedErr != nil {
		return false
	}
	reply, isKeepAlive := c.protocol.keepAlives[string(b)]
	mayBeFlush := reply != "" && !time.Now().After(c.latestWrite) // the client asks whether that write has arrived
	if !isKeepAlive || mayBeFlush {
		return false
	}
	c.in = append(c.in, reply...)
	c.changed.notify()
	return true
}

// followWrite notes whether a write probably gets a reply. It returns the label of its call, or "" if there is none.
func (c *conn) followWrite(b []byte) string {
	label, getsReply := "", true
	if c.describe != nil {
		label, getsReply = c.describe(b)
	}
	c.expectsReply = c.expectsReply || getsReply
	c.latestWrite = time.Now()
	return label
}

// edit returns the bytes to send for a write.
func (c *conn) edit(b []byte) []byte {
	if c.protocol == nil || c.protocol.editWrite == nil {
		return b
	}
	edited := c.protocol.editWrite(c.opening, b)
	if len(c.session.Greeting) == 0 {
		c.opening = append(c.opening, b...)
	}
	return edited
}

// redialWithoutEdit reports whether reply refuses an edited opening. If so, it sends the client's own opening on a
// new socket, without a step.
func (c *conn) redialWithoutEdit(reply []byte) bool {
	isFirstReply := len(reply) > 0 && len(c.session.Greeting) == 0 && !c.hasRedialed
	if !isFirstReply || c.protocol == nil || string(reply) != c.protocol.refusesEdit {
		return false
	}
	raw, err := net.Dial(c.RemoteAddr().Network(), c.RemoteAddr().String())
	if err != nil {
		return false
	}
	_ = c.socket.Close()
	c.socket = raw.(socket)
	_, _ = c.socket.Write(c.opening) // a read will report any error
	c.hasRedialed, c.expectsReply = true, true
	return true
}

// pollBackground waits for input on the connections of s.background, and reports whether any has come. It collects
// all expected replies before a process runs again, so that the processes' order does not depend on a server's speed.
func (s *caseState) pollBackground(wait time.Duration) bool {
	var asking, listening []*conn
	for _, c := range s.background {
		c.mu.Lock()
		defer c.mu.Unlock()
		switch {
		case c.closedErr != nil || c.socketErr != nil:
		case c.protocol.lacksHeartbeats && c.host.IsStalled():
			_ = c.socket.CloseWrite() // the server would miss the heartbeats, and give the messages to another client
		case c.expectsReply && c.activeWrites == 0:
			c.expectsReply = false
			asking = append(asking, c)
		default:
			listening = append(listening, c)
		}
	}
	return awaitInput(asking, len(asking), wait+replyTime) || awaitInput(listening, 1, wait)
}

// awaitInput polls the connections in turn, until n of them have input or the wait is over. It reports whether any
// has input. Many short polls are safer than a long poll, because they count little of the time in which the
// machine is busy.
func awaitInput(conns []*conn, n int, wait time.Duration) bool {
	total := len(conns)
	for wait >= 0 && len(conns) > max(0, total-n) {
		conns = slices.DeleteFunc(conns, (*conn).drain)
		wait -= time.Duration(len(conns)) * shortestPoll
	}
	return len(conns) < total
}

// drain polls until a read leaves room in its buffer, and reports whether any input has come.
func (c *conn) drain() (hasInput bool) {
	for {
		c.testCase.Progress()
		size := len(c.in)
		if madeProgress, _ := c.poll(shortestPoll); madeProgress { // only PostgreSQL's replies can cause an error
			hasInput = true
			c.changed.notify()
		}
		if len(c.in)-size < readSize {
			return hasInput
		}
	}
}
