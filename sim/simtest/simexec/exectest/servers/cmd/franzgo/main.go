// This worker is a member of a Kafka consumer group. It exits after 20 idle seconds with its partitions.
package main

import (
	"context"
	"errors"
	"log"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/jobsim/jobsim/sim/simtest/simexec/exectest/servers/ship"
)

func main() {
	ctx := context.Background()
	var isMember atomic.Bool
	client, err := kgo.NewClient(kgo.SeedBrokers("kafka:9092"), kgo.ConsumerGroup("worker"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit(),
		kgo.OnPartitionsAssigned(func(context.Context, *kgo.Client, map[string][]int32) { isMember.Store(true) }),
		kgo.OnPartitionsLost(func(context.Context, *kgo.Client, map[string][]int32) { isMember.Store(false) }))
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	for {
		wasMember := isMember.Load()
		idle, cancel := context.WithTimeout(ctx, 20*time.Second)
		fetches := client.PollFetches(idle)
		cancel()
		switch err := fetches.Err(); {
		case errors.Is(err, context.DeadlineExceeded):
			if wasMember && isMember.Load() {
				return
			}
		case err != nil:
			log.Fatal(err)
		}
		for _, r := range fetches.Records() {
			if err := ship.Handle(ctx, string(r.Value), func() error { return client.CommitRecords(ctx, r) }); err != nil {
				log.Fatal(err)
			}
		}
	}
}
