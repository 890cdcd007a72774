package adapter

import (
	"context"
	"database/sql"
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
)

// The program retries a write three times, and then deletes the source. Its bug is to ignore the last error.
func TestRetryKeepsItsName(t *testing.T) {
	c := &conn{dialer: &dialer{caseState: new(caseState)}}
	c.failedRequests.Store(c.process, failedRequest{"request 2", "insert"})
	assert.Equal(t, "request 2", c.numberRequest(&c.requests, []byte("insert")))
	assert.Equal(t, "request 3", c.numberRequest(&c.requests, []byte("delete")))
}

func TestOutageOutlastsRetriesOnNewConnections(t *testing.T) {
	type sendFunc func(request string) error
	viaConnector := func(ctx context.Context, t testing.TB) sendFunc {
		db := sql.OpenDB(Connector(ctx, new(counterDriver), ""))
		t.Cleanup(func() { db.Close() })
		return func(request string) error { _, err := db.Exec(request); return err }
	}
	server := newCounterServer(t)
	viaDialer := func(ctx context.Context, _ testing.TB) sendFunc {
		var conn net.Conn
		return func(request string) (err error) {
			if conn == nil {
				if conn, err = server.dial(ctx); err != nil {
					return err
				}
			}
			if _, err = ask(conn, request); err != nil {
				conn = nil
			}
			return err
		}
	}
	for _, c := range []struct {
		name               string
		connect            func(context.Context, testing.TB) sendFunc
		outage             string
		readsFirst, isSlow bool
	}{
		{"Connector", viaConnector, "outage", true, false},
		{"Connector, on an open connection", viaConnector, "outage-sql", true, false},
		{"the first request of a connection", viaDialer, "outage", false, true},
		{"a later request", viaDialer, "outage", true, true},
	} {
		for isFixed, wantFailure := range map[bool]string{false: "data is lost", true: ""} {
			t.Run(fmt.Sprint(c.name, " ", isFixed), func(t *testing.T) {
				if c.isSlow {
					slow.Test(t)
				}
				scenario := search(wantFailure, c.outage)
				scenario.Outage = time.Minute
				simtest.ExploreProgram(t, scenario, func(t testing.TB) simtest.Program {
					main := func(ctx context.Context) error {
						send := c.connect(ctx, t)
						if c.readsFirst {
							if err := send("select"); err != nil {
								return err
							}
						}
						writeErr := send("insert")
						for retries := 0; writeErr != nil && retries < 3; retries++ {
							writeErr = send("insert")
						}
						if writeErr != nil && isFixed {
							return writeErr
						}
						err := send("delete")
						if err == nil && writeErr != nil {
							t.Error("The data is lost.")
						}
						return err
					}
					return simtest.Program{Main: main, Check: func(r sim.Result) { assert.Equal(t, job.Complete, r.Status) }}
				})
			})
		}
	}
}
