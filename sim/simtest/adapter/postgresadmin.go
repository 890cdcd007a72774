package adapter

import (
	"context"
	"database/sql"
	"fmt"
	"sync"
	"time"
)

// A postgresAdmin runs the dialer's own statements during one case. It keeps its connection between them,
// because PostgreSQL starts a process for each connection.
type postgresAdmin struct {
	db        *sql.DB
	keepsConn bool // false if that would leave the test without a connection

	mu        sync.Mutex // guards the fields below
	conn      *sql.Conn  // nil if no connection is open
	shownTime time.Time  // the time to which the virtual clock was last set
}

// use calls f with a connection, and with a.mu held.
func (a *postgresAdmin) use(f func(*sql.Conn) error) (err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.conn != nil && f(a.conn) == nil {
		return nil
	}
	a.closeConn() // the server may have ended the session
	if a.conn, err = a.db.Conn(context.Background()); err != nil {
		return err
	}
	if !a.keepsConn {
		defer a.closeConn()
	}
	return f(a.conn)
}

// disconnect closes the connection. The next statement opens a new connection.
func (a *postgresAdmin) disconnect() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.closeConn()
}

func (a *postgresAdmin) closeConn() {
	if a.conn != nil {
		_ = a.conn.Close()
		a.conn = nil
	}
}

// isWaiting reports whether the backend waits for a lock.
func (a *postgresAdmin) isWaiting(backendPID int32) (isWaiting bool, err error) {
	err = a.use(func(conn *sql.Conn) error {
		return conn.QueryRowContext(context.Background(), fmt.Sprintf(waitsForLock, backendPID)).Scan(&isWaiting)
	})
	return isWaiting, err
}

// waitsForLock is a query that reports whether a backend waits for a lock. It leaves out the two waits that
// the server itself ends after deadlock_timeout: a deadlock, and a wait for autovacuum, which has no user.
const waitsForLock = `
	with recursive waits(waiter, holder) as (
		select %[1]d, unnest(pg_blocking_pids(%[1]d))
		union select holder, unnest(pg_blocking_pids(holder)) from waits)
	select exists (
		select from waits where holder not in (select waiter from waits)
		and holder not in (select pid from pg_stat_activity where usesysid is null))
	and not exists (select from waits where holder = %[1]d)`
