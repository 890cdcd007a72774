package adapter

import (
	"bufio"
	"context"
	"database/sql"
	"encoding/binary"
	"io"
	"net"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// message encodes a message of PostgreSQL's protocol. The first messages of a client have no kind.
func message(kind, body string) string {
	return kind + string(binary.BigEndian.AppendUint32(nil, uint32(4+len(body)))) + body
}

var (
	startup   = message("", "\x00\x03\x00\x00user\x00bob\x00\x00")
	askForTLS = message("", "\x04\xd2\x16\x2f")
	ready     = message("Z", "I")
	syncing   = message("S", "")
)

func TestPostgresWire(t *testing.T) {
	execute := message("B", "\x00s1\x00secret") + message("E", "\x00")
	query := message("Q", "delete from t\x00")
	w := newPostgresWire()
	for i, c := range []struct {
		sent, name, received string
		isReplyDue           bool
	}{
		{askForTLS, "", "N", true},
		{startup, "", message("R", "\x00\x00\x00\x03"), true},
		{message("p", "secret\x00"), "", message("K", "\x00\x00\x01\x02key!") + ready, false},
		{message("P", "s1\x00update t set x = $1\x00") + syncing, "", ready[:3], true},
		{"", "", ready[3:], false},
		{execute + syncing, "update t", ready, false},
		{execute, "update t", "", true},
		{syncing, "sync", ready, false},
		{query[:8], "", "", false},
		{query[8:] + execute + syncing, "delete t; update t", ready, true},
		{"", "", ready, false},
		{message("Q", "copy t from stdin\x00"), "copy t", message("G", ""), false},
		{message("d", "secret"), "", "", false},
		{message("c", ""), "end of copy", "", true},
		{"", "", ready, false},
		{message("f", "why\x00"), "end of copy", "", false},
		{message("F", ""), "function call", ready, false},
		{message("B", "\x00unknown\x00") + message("E", "\x00") + syncing, "execute", ready, false},
		{message("X", ""), "", "", false},
	} {
		name, err := w.sent([]byte(c.sent))
		require.NoError(t, err)
		require.NoError(t, w.received([]byte(c.received)))
		assert.Equal(t, c.name, name, "row %d", i)
		assert.Equal(t, c.isReplyDue, w.isReplyDue(), "row %d", i)
	}
	assert.EqualValues(t, 258, w.backendPID)
}

func TestStartsPostgresSession(t *testing.T) {
	for first, want := range map[string]bool{
		startup: true, askForTLS: true, message("", "\x04\xd2\x16\x2e12345678"): true, message("", "\x04\xd2\x16\x30"): true,
		"": false, "*1\r\n$4\r\nPING\r\n": false, message("", "ping"): false,
	} {
		assert.Equal(t, want, startsPostgresSession([]byte(first)), "%q", first)
	}
}

func TestStartsDirectTLS(t *testing.T) {
	const handshake, protocol = "\x16\x03", "\x0b\x0apostgresql"
	postgres := Server{db: new(sql.DB)}
	assert.True(t, postgres.startsDirectTLS([]byte(handshake)))
	assert.False(t, postgres.startsDirectTLS([]byte(startup)))
	assert.True(t, Server{}.startsDirectTLS([]byte(handshake+protocol)))
	assert.False(t, Server{}.startsDirectTLS([]byte(handshake)))
	assert.False(t, Server{}.startsDirectTLS([]byte(protocol)))
}

func TestExtendedMessagesAwaitReply(t *testing.T) {
	for _, kind := range "PBDEC" {
		w := newPostgresWire()
		w.hasStarted = true
		w.clientMessage(byte(kind), nil)
		assert.True(t, w.isReplyDue(), "%c", kind)
	}
}

func TestMayReturnRows(t *testing.T) {
	for sql, want := range map[string]bool{
		"SELECT 1": true, "delete from t returning id": true, "fetch all from c": true, "execute s": true,
		"copy t to stdout": true, " table t": true, "values (1)": true,
		"insert into selected values (1)": false, "create table t ()": false, "commit": false,
	} {
		assert.Equal(t, want, describeQuery(sql).mayReturnRows, sql)
	}
}

func TestPostgresReplyBreaksOff(t *testing.T) {
	messages := func(kinds string) (all string) {
		for kind := range strings.SplitSeq(kinds, "") {
			all += message(kind, "body")
		}
		return all
	}
	for reply, want := range map[string]string{"TDDDDCZ": "TDD", "TDCZ": "T", "TCZ": "TC", "CTDDCTDCZ": "CTD", "HddcCZ": "Hd"} {
		address := listen(t, func(c net.Conn) {
			_, _ = bufio.NewReader(c).ReadString(';')
			for _, b := range []byte(messages(reply)) {
				_, _ = c.Write([]byte{b})
			}
			_, _ = io.Copy(io.Discard, c)
		})
		runCase(t, "cut-reply@step2", func(ctx context.Context, t testing.TB) {
			c, err := Server{}.Dialer(ctx)(ctx, "tcp", address)
			require.NoError(t, err)
			write(t, c, startup, message("Q", "select x from t;\x00"))
			got, err := io.ReadAll(c)
			assert.ErrorIs(t, err, syscall.ECONNRESET)
			assert.Equal(t, messages(want), string(got))
			_, err = io.WriteString(c, syncing)
			assert.ErrorIs(t, err, syscall.ECONNRESET)
		})
	}
}

// write sends each message in a write of its own.
func write(t testing.TB, c net.Conn, messages ...string) {
	for _, m := range messages {
		_, err := io.WriteString(c, m)
		require.NoError(t, err)
	}
}
