package adapter

import (
	"encoding/binary"
	"regexp"
)

// A protocol has servers that send without being asked, and client libraries that read in the background.
type protocol struct {
	// library matches a function of such a library in a stack. Other clients may read only when a reply is due.
	library *regexp.Regexp
	// start matches the first bytes of a connection, from either side.
	start *regexp.Regexp
	// keepAlives maps the writes of an idle client to the server's replies.
	keepAlives map[string]string
	// clockAdvice, if not empty, ends the remark that the server's clock stood still.
	clockAdvice string
}

// In the name of a function, a dot in the last element of the import path is written as %2e.
var (
	amqp = &protocol{
		library:    regexp.MustCompile(`/(amqp091-go|streadway/amqp)\.`),
		start:      regexp.MustCompile("^" + amqpGreeting),
		keepAlives: map[string]string{"\x08\x00\x00\x00\x00\x00\x00\xce": ""},
	}
	nats = &protocol{
		library:     regexp.MustCompile(`/nats-io/nats%2ego\.`),
		start:       regexp.MustCompile(`^INFO \{`),
		keepAlives:  map[string]string{"PING\r\n": "PONG\r\n", "PONG\r\n": ""},
		clockAdvice: "With adapter.InMemory, nats-server runs in virtual time instead; see JetStream in docs/servers.md.",
	}
	mqtt = &protocol{
		library:    regexp.MustCompile(`/eclipse/(paho%2emqtt%2egolang|paho\.golang/paho)\.`),
		start:      regexp.MustCompile(`^\x10`), // CONNECT, which may come in pieces
		keepAlives: map[string]string{"\xc0\x00": "\xd0\x00", "": ""},
	}
	ssh = &protocol{
		library: regexp.MustCompile(`/x/crypto/ssh\.`),
		start:   regexp.MustCompile(`^SSH-2\.0-`),
	}
	imap = &protocol{
		library: regexp.MustCompile(`/emersion/go-imap/(client|v2/imapclient)\.`),
		start:   regexp.MustCompile(`^(\* OK |T1 )`), // version 2 may send its first command before the greeting
	}
)

// protocolOf returns the protocol of a connection that starts with b, or nil if the callers are not known to read
// in the background.
func protocolOf(b []byte, callers string) *protocol {
	for _, p := range []*protocol{amqp, nats, mqtt, ssh, imap} {
		if p.start.Match(b) && p.library.MatchString(callers) {
			return p
		}
	}
	return nil
}

var (
	natsRequest    = regexp.MustCompile(`(?m)^(PING|H?PUB \S+ _INBOX)`)
	jetStreamFetch = regexp.MustCompile(`PUB \S+\.CONSUMER\.MSG\.NEXT\.`) // it gets no reply from an empty stream
	mqttNotice     = regexp.MustCompile(`^[\x30\x31\x40\x70]`)            // PUBLISH with QoS 0, PUBACK and PUBCOMP
)

// describeWrite returns the label of a write, or "" if it has none, and reports whether the write probably gets a reply.
func (c *conn) describeWrite(b []byte) (label string, getsReply bool) {
	switch c.protocol {
	case amqp:
		return c.amqp.sent(b)
	case nats:
		return "", natsRequest.Match(b) && !jetStreamFetch.Match(b)
	case mqtt:
		return "", c.mqtt.startsPacket(b) && !mqttNotice.Match(b)
	}
	return "", true
}

// An mqttWire follows the writes of an MQTT client, which may send one packet in several pieces.
type mqttWire struct {
	missing int // how many bytes of the current packet are still to come
}

// startsPacket records a write, and reports whether it is the first piece of a packet.
func (w *mqttWire) startsPacket(b []byte) bool {
	isFirst := w.missing <= 0 && len(b) > 0
	if isFirst {
		length, sizeOfLength := binary.Uvarint(b[1:])
		w.missing = 1 + sizeOfLength + int(length)
	}
	w.missing -= len(b)
	return isFirst
}
