package adapter

import (
	"bytes"
	"encoding/binary"
	"strings"
	"time"
)

// holdHello returns the request to send for b. MongoDB's driver always waits for a hello that the server holds
// for ten seconds, which would stop virtual time. So the server is made to reply at once, and c holds the reply
// in virtual time instead.
func (c *conn) holdHello(b []byte) []byte {
	const (
		opCode, exhaustFlag = 12, 18                             // offsets in a message
		streamingMessage    = "\xdd\x07\x00\x00\x00\x00\x01\x00" // OP_MSG with exhaustAllowed
		idSize, waitSize    = 12, 8
	)
	isStreaming := len(b) > opCode && bytes.HasPrefix(b[opCode:], []byte(streamingMessage))
	if !isStreaming || !strings.Contains(c.callers, "/mongo-driver/") {
		return b
	}
	b = bytes.Clone(b)
	_, serverID, _ := bytes.Cut(b, []byte("\aprocessId\x00"))
	_, milliseconds, _ := bytes.Cut(serverID, []byte("\x12maxAwaitTimeMS\x00"))
	if len(milliseconds) < waitSize {
		return b
	}
	clear(serverID[:idSize]) // a client that knows only an earlier server gets its reply at once
	b[exhaustFlag] = 0       // one reply, not a stream
	c.holdsReply = true
	wait := time.Duration(binary.LittleEndian.Uint64(milliseconds)) * time.Millisecond
	time.AfterFunc(wait, func() { c.update(func() { c.holdsReply = false }) })
	return b
}
