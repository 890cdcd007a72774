//go:build linux && (amd64 || arm64)

package exectest

import (
	"bufio"
	"bytes"
	"crypto/ed25519"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/eclipse/paho.golang/packets"
	"github.com/stretchr/testify/assert"
	"go.mongodb.org/mongo-driver/v2/bson"
	"golang.org/x/crypto/ssh"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/adapter"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
)

const natsGreeting, imapGreeting = "INFO {\"max_payload\":1000}\r\n", "* OK [CAPABILITY IMAP4rev1] ready\r\n"

// A lineServer plays NATS or IMAP.
type lineServer struct {
	greeting string
	delay    time.Duration // of each PONG
	hasOrder atomic.Bool
}

func (s *lineServer) serve(conn net.Conn) {
	fmt.Fprint(conn, s.greeting)
	for lines := bufio.NewScanner(conn); lines.Scan(); {
		switch first, rest, _ := strings.Cut(lines.Text(), " "); {
		case first == "order":
			s.hasOrder.Store(true)
		case first == "PING":
			time.Sleep(s.delay)
			fmt.Fprint(conn, "PONG\r\n")
		case rest == "NOOP":
			fmt.Fprint(conn, first+" OK done\r\n")
		}
	}
}

func serveMQTT(conn net.Conn) {
	for _, reply := range []string{"\x20\x02\x00\x00", "\x40\x02\x00\x01", ""} { // CONNACK and PUBACK
		_, _ = conn.Read(make([]byte, 100))
		fmt.Fprint(conn, reply)
	}
}

func serveMQTT5(conn net.Conn) {
	replies := map[byte]string{packets.CONNECT: "\x20\x03\x00\x00\x00", packets.PUBLISH: "\x40\x02\x00\x01", packets.PINGREQ: "\xd0\x00"}
	for {
		packet, err := packets.ReadPacket(conn)
		if err != nil {
			return
		}
		fmt.Fprint(conn, replies[packet.Type])
	}
}

func serveSSH(conn net.Conn) {
	key, _ := ssh.NewSignerFromKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	config := &ssh.ServerConfig{NoClientAuth: true}
	config.AddHostKey(key)
	if _, _, requests, err := ssh.NewServerConn(conn, config); err == nil {
		ssh.DiscardRequests(requests)
	}
}

// serveMongoDB answers every request like a hello, which it holds if the client knows the server's state.
func serveMongoDB(conn net.Conn) {
	version := bson.M{"processId": bson.ObjectID{1}, "counter": int64(0)}
	state, _ := bson.Marshal(bson.M{"ok": 1, "helloOk": true, "ismaster": true, "maxWireVersion": 21, "topologyVersion": version})
	var header struct{ Size, ID, ReplyTo, Kind int32 }
	for binary.Read(conn, binary.LittleEndian, &header) == nil {
		request := make([]byte, header.Size-16)
		_, _ = io.ReadFull(conn, request)
		if bytes.Contains(request, []byte("processId\x00\x01")) {
			time.Sleep(5 * time.Second)
		}
		flags := make([]byte, 5)
		if header.Kind == 2004 { // OP_QUERY gets an OP_REPLY with one document
			header.Kind, flags = 1, append(make([]byte, 16), 1, 0, 0, 0)
		}
		header.Size, header.ReplyTo = int32(16+len(flags)+len(state)), header.ID
		start, _ := binary.Append(nil, binary.LittleEndian, header)
		_, _ = conn.Write(slices.Concat(start, flags, state))
	}
}

func TestClients(t *testing.T) {
	t.Parallel()
	app := simexec.Build(t, "./cmd/clients")
	for name, test := range map[string]struct {
		args, caseName string
		serve          func(net.Conn)
		want           string // in the report, which ends with a count of the HTTP requests
	}{
		"MQTT":    {args: "mqtt", caseName: "none", serve: serveMQTT, want: `10m +\S+ +request 2\b.*Complete with 1 pods`},
		"MQTT 5":  {args: "mqtt5", caseName: "none", serve: serveMQTT5, want: `request 3\s+10m .*Complete with 1 pods`},
		"SSH":     {args: "ssh", caseName: "none", serve: serveSSH, want: "Complete with 1 pods"},
		"IMAP":    {args: "imap", caseName: "none", serve: (&lineServer{greeting: imapGreeting}).serve, want: "Complete with 1 pods"},
		"MongoDB": {args: "mongodb 1m", caseName: "none", serve: serveMongoDB, want: "Complete with 1 pods"},
		// These clients keep the steps that they have without support for their protocol.
		"MongoDB without a sleep": {
			args: "mongodb 0s", caseName: "none", serve: serveMongoDB,
			want: `starts, connect, request 1, request 2, connect, connect, request 1\s+0s +\S+ +request 1, request 2, exits with 0`,
		},
		"NATS by hand": {
			args: "by-hand", caseName: "fail@step5", serve: (&lineServer{greeting: natsGreeting}).serve,
			want: `Server\.BeforeRequest.*Complete with 2 pods and 21 requests`,
		},
		"IMAP by hand": {
			args: "by-hand", caseName: "fail@step5", serve: (&lineServer{greeting: imapGreeting}).serve,
			want: `Server\.BeforeRequest.*Complete with 2 pods and 21 requests`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			address := listen(t, test.serve)
			scenario := simtest.Scenario{Job: job.New("ask", "ask:1"), Search: explore.Search{Case: test.caseName}, WantFailure: test.want}
			simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
				w, requests := app.World(t), 0
				w.Args = strings.Fields(test.args)
				w.Servers["server:1"] = adapter.Server{Address: address}
				w.HTTP = http.HandlerFunc(func(http.ResponseWriter, *http.Request) { requests++ })
				return simtest.Program{Main: w.Main, Check: func(r sim.Result) { t.Errorf("%s with %d pods and %d requests", r.Status, r.Pods, requests) }}
			})
		})
	}
	t.Run("slow NATS", func(t *testing.T) {
		t.Parallel()
		server := &lineServer{greeting: natsGreeting, delay: 200 * time.Millisecond}
		address := listen(t, server.serve)
		scenario := simtest.Scenario{Job: job.New("send", "send:1"), Search: explore.Search{Budget: 15}}
		simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
			server.hasOrder.Store(false)
			w := app.World(t)
			w.Args = []string{"nats"}
			w.Servers["server:1"] = adapter.Server{Address: address}
			return simtest.Program{Main: w.Main, Check: func(r sim.Result) {
				assert.Equal(t, job.Complete, r.Status)
				assert.True(t, server.hasOrder.Load())
			}}
		})
	})
}
