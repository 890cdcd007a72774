// This worker drains a JetStream consumer with the default Fetch and AckWait.
package main

import (
	"context"
	"log"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/jobsim/jobsim/sim/simtest/simexec/exectest/servers/ship"
)

func main() {
	ctx := context.Background()
	conn, err := nats.Connect("nats://nats:4222")
	check(err)
	js, err := jetstream.New(conn)
	check(err)
	consumer, err := js.CreateOrUpdateConsumer(ctx, "orders", jetstream.ConsumerConfig{Durable: "worker"})
	check(err)
	for {
		batch, err := consumer.Fetch(1)
		check(err)
		isEmpty := true
		for m := range batch.Messages() {
			isEmpty = false
			check(ship.Handle(ctx, string(m.Data()), func() error { return m.DoubleAck(ctx) }))
		}
		check(batch.Error())
		if isEmpty {
			info, err := consumer.Info(ctx)
			check(err)
			if info.NumPending == 0 && info.NumAckPending == 0 {
				return
			}
		}
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
