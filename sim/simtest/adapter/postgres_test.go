package adapter

import (
	"encoding/binary"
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
		startup: true, askForTLS: true, message("", "\x04\xd2\x16\x2e12345678"): true,
		"": false, "*1\r\n$4\r\nPING\r\n": false, message("", "ping"): false,
	} {
		assert.Equal(t, want, startsPostgresSession([]byte(first)), "%q", first)
	}
}
