// This worker is a member of a Kafka consumer group. It exits after an idle minute.
package main

import (
	"context"
	"errors"
	"log"
	"time"

	"github.com/segmentio/kafka-go"

	"github.com/jobsim/jobsim/sim/simtest/simexec/exectest/servers/ship"
)

func main() {
	ctx := context.Background()
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{"kafka:9092"}, GroupID: "worker", Topic: "orders"})
	defer reader.Close()
	for {
		idle, cancel := context.WithTimeout(ctx, time.Minute)
		m, err := reader.FetchMessage(idle)
		cancel()
		if errors.Is(err, context.DeadlineExceeded) {
			return
		}
		if err == nil {
			err = ship.Handle(ctx, string(m.Value), func() error { return reader.CommitMessages(ctx, m) })
		}
		if err != nil {
			log.Fatal(err)
		}
	}
}
