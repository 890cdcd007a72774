package adapter

import "regexp"

// A protocol has servers that send without being asked, and client libraries that read in the background. Add no
// further protocol: its server can run in [InMemory].
type protocol struct {
	// library matches a function of such a library in a stack. Other clients may read only when a reply is due.
	library *regexp.Regexp
	// start matches the first bytes of a connection, from either side.
	start *regexp.Regexp
	// keepAlives maps the writes of an idle client to the server's replies.
	keepAlives map[string]string
	// newDescriber returns the describer for one connection. If it is nil, each write gets a reply.
	newDescriber func() describer
	// editWrite, if not nil, returns the bytes to send for b, so that the server expects no keep-alives in real
	// time. opening holds the writes that came before both b and the server's first reply.
	editWrite func(opening, b []byte) []byte
	// refusesEdit, if not empty, is the first reply of a server that may only object to that edit.
	refusesEdit string
	// lacksHeartbeats is set if the edit turns off heartbeats on which both sides rely. The client's read
	// deadlines are then ignored, and the server sees a stall as the end of the connection.
	lacksHeartbeats bool
	// clockAdvice, if not empty, ends the remark that the server's clock stood still.
	clockAdvice string
}

// A describer returns the label of a write, or "" if it has none, and reports whether the write probably gets a reply.
type describer func(b []byte) (label string, getsReply bool)

// In the name of a function, a dot in the last element of the import path is written as %2e.
var (
	nats = &protocol{
		library:      regexp.MustCompile(`/nats-io/nats%2ego\.`),
		start:        regexp.MustCompile(`^INFO \{`),
		keepAlives:   map[string]string{"PING\r\n": "PONG\r\n", "PONG\r\n": ""},
		newDescriber: func() describer { return describeNATS },
		clockAdvice:  "With adapter.InMemory, nats-server runs in virtual time instead; see JetStream in docs/servers.md.",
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
)

// describeNATS is the [describer] for NATS.
func describeNATS(b []byte) (label string, getsReply bool) {
	return "", natsRequest.Match(b) && !jetStreamFetch.Match(b)
}
