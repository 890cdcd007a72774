// Settle marks each sale as settled, and then records its run. All its writes use one connection.
package main

import (
	"context"
	"database/sql"
	"flag"
	"log"
	"os"

	_ "github.com/lib/pq"
)

func main() {
	ignored := flag.String("ignore", "", "the error to ignore, which is a bug: rows or update")
	flag.Parse()
	ctx := context.Background()
	db, err := sql.Open("postgres", os.Getenv("DATABASE_URL"))
	must(err)
	rows, err := db.Query("select id from sales where not settled")
	must(err)
	var ids []int
	for rows.Next() {
		var id int
		must(rows.Scan(&id))
		ids = append(ids, id)
	}
	if *ignored != "rows" {
		must(rows.Err())
	}

	conn, err := db.Conn(ctx)
	must(err)
	for _, id := range ids {
		if _, err := conn.ExecContext(ctx, "update sales set settled = true where id = $1", id); *ignored != "update" {
			must(err)
		}
	}
	_, err = conn.ExecContext(ctx, "insert into runs default values")
	must(err)
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
