package adapter

import (
	"context"
	"io"
	"math/rand/v2"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const mqttStart = "\x10\x0c\x00\x04MQTT\x04\x02"

func TestOnlyTheKeepAliveOfConnectChanges(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, start := range []string{mqttStart, "\x10\xc8\x01\x00\x04MQTT\x05\x02", "\x10\x0e\x00\x06MQIsdp\x03\x02"} {
		rest := "\x1e\x00\x00" + start + "\x00\x1e\xc0\x00" // a message may look like CONNECT or PINGREQ
		for range 100 {
			c := &conn{protocol: mqtt}
			var sent []byte
			for left := []byte(start + "\x00" + rest); len(left) > 0; {
				n := 1 + random.IntN(min(len(left), 1+random.IntN(30)))
				sent, left = append(sent, c.edit(left[:n])...), left[n:]
			}
			require.Equal(t, start+"\xff"+rest, string(sent))
		}
		assert.Equal(t, start+"\x00\x00", string(withLongKeepAlive(nil, []byte(start+"\x00\x00"))))
	}
}

func TestBrokerThatLimitsTheKeepAlive(t *testing.T) {
	const accepted, refused = "\x20\x02\x00\x00", "\x20\x02\x00\x02"
	address := listen(t, func(c net.Conn) {
		connect := make([]byte, len(mqttStart)+4)
		_, _ = io.ReadFull(c, connect)
		if strings.HasPrefix(string(connect), mqttStart+"\x00") {
			_, _ = io.WriteString(c, accepted)
		} else {
			_, _ = io.WriteString(c, refused)
		}
	})
	for keepAlive, want := range map[string]string{"\x00\x1e": accepted, "\x01\x2c": refused} {
		runCase(t, "none", func(ctx context.Context, t testing.TB) {
			c := dialAs(ctx, t, Server{Address: address}, libraries)
			write(t, c, mqttStart, keepAlive+"\x00\x00")
			_ = c.SetDeadline(time.Now().Add(time.Millisecond))
			reply, err := io.ReadAll(c)
			assert.NoError(t, err)
			assert.Equal(t, want, string(reply))
			assert.Equal(t, 3, c.host.Steps())
		})
	}
}
