package rent

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// LeaseSchema creates a lease that has just expired. Each new holder raises its token.
const LeaseSchema = `
	create table lease (token int, expires timestamptz);
	insert into lease values (0, now())`

// WithLease can pay twice. If it stalls until its lease has expired, it pays beside the next holder.
func WithLease(ctx context.Context, conn *pgx.Conn) error {
	return payUnderLease(ctx, conn, func(int) error {
		_, err := conn.Exec(ctx, "insert into payments values (1, 900)")
		return err
	})
}

// WithFencedLease is correct. The statement that pays also checks that nobody else has taken the lease.
func WithFencedLease(ctx context.Context, conn *pgx.Conn) error {
	return payUnderLease(ctx, conn, func(token int) error {
		result, err := conn.Exec(ctx, "insert into payments select 1, 900 from lease where token = $1 for share", token)
		if err == nil && result.RowsAffected() == 0 {
			return fmt.Errorf("lease %d has ended", token)
		}
		return err
	})
}

// payUnderLease takes the lease for 20 seconds, and calls insertPayment unless the invoice has been paid.
func payUnderLease(ctx context.Context, conn *pgx.Conn, insertPayment func(token int) error) error {
	const take = "update lease set token = token + 1, expires = now() + '20s' where expires <= now() returning token"
	var token, payments int
	if err := conn.QueryRow(ctx, take).Scan(&token); err != nil {
		return fmt.Errorf("taking the lease: %w", err)
	}
	if err := conn.QueryRow(ctx, "select count(*) from payments").Scan(&payments); err != nil || payments > 0 {
		return err
	}
	return insertPayment(token)
}
