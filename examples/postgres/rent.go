// Package rent has five versions of a batch program that pays an invoice with pgx. The package does not
// import jobsim; its test runs each version as the container of a Job, against a real PostgreSQL.
package rent

import (
	"context"

	"github.com/jackc/pgx/v5"
)

// Schema creates the program's tables, with one unpaid invoice.
const Schema = `
	create table invoices (id int primary key, amount int, paid bool);
	create table payments (invoice int, amount int);
	insert into invoices values (1, 900, false)`

// WithoutLock survives any kill, because it uses a transaction. But if it runs twice at once, both runs can
// find the invoice unpaid.
func WithoutLock(ctx context.Context, conn *pgx.Conn) error {
	return pay(ctx, conn, "select paid from invoices where id = 1")
}

// WithRowLock is correct. A second run waits until the first run's transaction has ended.
func WithRowLock(ctx context.Context, conn *pgx.Conn) error {
	return pay(ctx, conn, "select paid from invoices where id = 1 for update")
}

// WithAdvisoryLock is correct too. The server releases the lock when the connection closes, even after a kill.
func WithAdvisoryLock(ctx context.Context, conn *pgx.Conn) error {
	if _, err := conn.Exec(ctx, "select pg_advisory_lock(1)"); err != nil {
		return err
	}
	return WithoutLock(ctx, conn)
}

// pay pays the invoice, unless the query says that it has been paid.
func pay(ctx context.Context, conn *pgx.Conn, isPaidQuery string) error {
	return pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
		var isPaid bool
		if err := tx.QueryRow(ctx, isPaidQuery).Scan(&isPaid); err != nil || isPaid {
			return err
		}
		if _, err := tx.Exec(ctx, "insert into payments select id, amount from invoices where id = $1", 1); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, "update invoices set paid = true where id = $1", 1)
		return err
	})
}
