// This worker receives from a Pub/Sub subscription for 90 seconds.
package main

import (
	"context"
	"log"
	"time"

	"cloud.google.com/go/pubsub/v2"

	"github.com/jobsim/jobsim/sim/simtest/simexec/exectest/servers/ship"
)

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), 90*time.Second)
	defer cancel()
	client, err := pubsub.NewClient(ctx, "shop")
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	err = client.Subscriber("worker").Receive(ctx, func(ctx context.Context, m *pubsub.Message) {
		if err := ship.Handle(ctx, string(m.Data), func() error { m.Ack(); return nil }); err != nil {
			m.Nack()
		}
	})
	if err != nil {
		log.Fatal(err)
	}
}
