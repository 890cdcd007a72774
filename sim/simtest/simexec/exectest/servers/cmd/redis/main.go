// This worker drains a Redis list with a blocking pop. It exits when the list has stayed empty.
package main

import (
	"context"
	"errors"
	"flag"
	"log"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/jobsim/jobsim/sim/simtest/simexec/exectest/servers/ship"
)

func main() {
	wait := flag.Duration("wait", 30*time.Second, "the timeout of the pop: 0 for none, or negative for a pop that does not block")
	flag.Parse()
	ctx := context.Background()
	client := redis.NewClient(&redis.Options{Addr: "redis:6379", MaxRetries: -1})
	pop := func() *redis.StringCmd {
		if *wait < 0 {
			return client.LMove(ctx, "orders", "taken", "LEFT", "RIGHT")
		}
		return client.BLMove(ctx, "orders", "taken", "LEFT", "RIGHT", *wait)
	}
	for {
		order, err := client.LIndex(ctx, "taken", 0).Result() // a killed pod may have left an order behind
		if errors.Is(err, redis.Nil) {
			order, err = pop().Result()
		}
		if errors.Is(err, redis.Nil) {
			return
		}
		if err == nil {
			err = ship.Handle(ctx, order, func() error { return client.LRem(ctx, "taken", 1, order).Err() })
		}
		if err != nil {
			log.Fatal(err)
		}
	}
}
