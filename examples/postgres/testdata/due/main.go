// Due fails if its own clock is ahead of the database's clock.
package main

import (
	"context"
	"log"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
)

func main() {
	ctx := context.Background()
	conn, err := pgx.Connect(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	for range 3 {
		var isDue bool
		if err := conn.QueryRow(ctx, "select $1 <= now()", time.Now()).Scan(&isDue); err != nil || !isDue {
			log.Fatal("not due: ", err)
		}
		time.Sleep(time.Minute)
	}
	for readings := 1; readings <= 10_000; readings *= 10 { // each reading advances the clock by nanoseconds
		var latest, now time.Time
		for range readings {
			latest = time.Now()
		}
		if err := conn.QueryRow(ctx, "select now()").Scan(&now); err != nil || now.Before(latest) {
			log.Fatalf("now() is %v after a reading of %v: %v", now, latest, err)
		}
	}
}
