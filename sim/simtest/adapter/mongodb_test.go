package adapter

import (
	"context"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestHoldsHelloInVirtualTime(t *testing.T) {
	hello := func(flag, id string) string {
		return "size id  to \xdd\x07\x00\x00\x00\x00" + flag + "\x00\aprocessId\x00" + strings.Repeat(id, 12) +
			"\x12maxAwaitTimeMS\x00\x10\x27\x00\x00\x00\x00\x00\x00"
	}
	echo := listen(t, func(c net.Conn) { _, _ = io.Copy(c, c) })
	for _, test := range []struct {
		request, wantSent string
		wantWait          time.Duration
	}{
		{hello("\x01", "1"), hello("\x00", "\x00"), 10 * time.Second},
		{hello("\x00", "1"), hello("\x00", "1"), 0},
	} {
		runCase(t, "none", func(ctx context.Context, t testing.TB) {
			c, sent, began := dialAs(ctx, t, Server{Address: echo}, libraries), make([]byte, len(test.request)), time.Now()
			_, _ = io.WriteString(c, test.request)
			_, _ = io.ReadFull(c, sent)
			assert.Equal(t, test.wantSent, string(sent))
			assert.Equal(t, test.wantWait, time.Since(began))
		})
	}
}
