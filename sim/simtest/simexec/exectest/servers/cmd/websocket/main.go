// This worker takes orders over a WebSocket, which its library opens with net/http. It sends the order that it has
// handled, and gets the next order. Its argument, if any, is the URL.
package main

import (
	"cmp"
	"context"
	"flag"
	"log"

	"github.com/coder/websocket"

	"github.com/jobsim/jobsim/sim/simtest/simexec/exectest/servers/ship"
)

func main() {
	flag.Parse()
	ctx := context.Background()
	conn, _, err := websocket.Dial(ctx, cmp.Or(flag.Arg(0), "ws://queue/orders"), nil)
	if err != nil {
		log.Fatal(err)
	}
	var order []byte
	next := func() error {
		err := conn.Write(ctx, websocket.MessageText, order)
		if err == nil {
			_, order, err = conn.Read(ctx)
		}
		return err
	}
	for err = next(); err == nil && len(order) > 0; {
		err = ship.Handle(ctx, string(order), next)
	}
	if err != nil {
		log.Fatal(err)
	}
}
