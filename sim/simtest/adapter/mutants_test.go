package adapter

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
)

// A setDriver is a database whose tables are sets of strings. A statement ends with the name of its table.
type setDriver struct {
	mu     sync.Mutex
	tables map[string]map[string]bool
}

type (
	setConn struct {
		*setDriver
		inTx    bool
		changes []func()
	}
	setStmt struct {
		*setConn
		verb, table string
	}
	setRows struct{ left []string }
)

func (d *setDriver) Open(string) (driver.Conn, error) { return &setConn{setDriver: d}, nil }
func (c *setConn) Begin() (driver.Tx, error)          { c.inTx = true; return c, nil }
func (c *setConn) Rollback() error                    { c.inTx, c.changes = false, nil; return nil }
func (*setConn) Close() error                         { return nil }
func (setStmt) NumInput() int                         { return -1 }
func (*setRows) Columns() []string                    { return []string{"id"} }
func (*setRows) Close() error                         { return nil }

func (c *setConn) Prepare(query string) (driver.Stmt, error) {
	words := strings.Fields(query)
	return setStmt{c, words[0], words[len(words)-1]}, nil
}

func (c *setConn) Commit() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, change := range c.changes {
		change()
	}
	return c.Rollback()
}

func (s setStmt) Exec(args []driver.Value) (driver.Result, error) {
	s.changes = append(s.changes, func() {
		if id := args[0].(string); s.verb == "insert" {
			s.tables[s.table][id] = true
		} else {
			delete(s.tables[s.table], id)
		}
	})
	if s.inTx {
		return driver.RowsAffected(1), nil
	}
	return driver.RowsAffected(1), s.Commit()
}

func (s setStmt) Query([]driver.Value) (driver.Rows, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return &setRows{slices.Sorted(maps.Keys(s.tables[s.table]))}, nil
}

func (r *setRows) Next(row []driver.Value) error {
	if len(r.left) == 0 {
		return io.EOF
	}
	row[0], r.left = r.left[0], r.left[1:]
	return nil
}

// A mutant is a process with at most one mutation: it drops a check, or swaps two adjacent effects.
type mutant struct {
	has    func(mutation string) bool
	client fileClient
	db     *sql.DB
}

// check ends the process if err is not nil.
func (m mutant) check(name string, err error) {
	if !m.has("drop "+name) && err != nil {
		panic(err)
	}
}

func (m mutant) inOrder(name string, first, second func()) {
	if m.has("swap " + name) {
		first, second = second, first
	}
	first()
	second()
}

// request retries as an SDK does, and returns the body of the response.
func (m mutant) request(name, method, path, body string) string {
	isTransient := func(r fileReply) bool { return r.sendErr != nil || r.statusErr != nil }
	r := retryWhile(isTransient, func() fileReply { return m.client.do(method, path, strings.NewReader(body)) })
	m.check(name+" error", r.sendErr)
	m.check(name+" status", r.statusErr)
	if method == "GET" {
		m.check(name+" body", r.readErr)
	}
	return r.body
}

func (m mutant) exec(exec func(string, ...any) (sql.Result, error), statement, id string) {
	_, err := exec(statement, id)
	m.check(statement, err)
}

func (m mutant) pendingIDs() (ids []string) {
	rows, err := m.db.Query("select id from pending")
	m.check("query", err)
	for rows.Next() {
		var id string
		m.check("scan", rows.Scan(&id))
		ids = append(ids, id)
	}
	m.check("rows", rows.Err())
	return ids
}

func (m mutant) moveFiles() {
	for _, id := range strings.Fields(m.request("list", "GET", "/list", "")) {
		if data := m.request("download", "GET", "/in/"+id, ""); data != "" {
			m.inOrder("upload",
				func() { m.request("upload", "PUT", "/out/"+id, data) },
				func() { m.request("erase", "PUT", "/in/"+id, "") })
		}
	}
}

func (m mutant) moveRows() {
	for _, id := range m.pendingIDs() {
		tx, err := m.db.Begin()
		m.check("begin", err)
		m.inOrder("commit", func() {
			m.inOrder("statements",
				func() { m.exec(tx.Exec, "insert into done", id) },
				func() { m.exec(tx.Exec, "delete from pending", id) })
		}, func() { m.check("commit", tx.Commit()) })
	}
}

func (m mutant) exportRows() {
	for _, id := range m.pendingIDs() {
		data := m.request("download", "GET", "/in/"+id, "")
		m.inOrder("upload",
			func() { m.request("upload", "PUT", "/out/"+id, data) },
			func() { m.exec(m.db.Exec, "delete from pending", id) })
	}
}

func TestSearchCatchesMutants(t *testing.T) {
	slow.Test(t)
	harmless := []string{
		"drop query", "drop begin", // the nil result ends the process just as the check does
		"drop scan",       // a string always scans
		"swap statements", // they are in one transaction
	}
	for _, c := range []struct {
		name          string
		run           func(mutant)
		in, out       string // the files' contents in the end
		pending, done int    // the tables' sizes in the end
	}{
		{"HTTP", mutant.moveFiles, "", "onetwo", 2, 0},
		{"SQL", mutant.moveRows, "onetwo", "", 0, 2},
		{"both", mutant.exportRows, "onetwo", "onetwo", 0, 0},
	} {
		explore := func(t *testing.T, s simtest.Scenario, has func(string) bool) {
			s.Outage = time.Minute
			simtest.ExploreProgram(t, s, func(t testing.TB) simtest.Program {
				files := map[string]string{"/list": "a b", "/in/a": "one", "/in/b": "two"}
				server := &fileServer{files: files}
				d := &setDriver{tables: map[string]map[string]bool{"pending": {"a": true, "b": true}, "done": {}}}
				main := func(ctx context.Context) error {
					db := sql.OpenDB(Connector(ctx, d, ""))
					defer db.Close()
					c.run(mutant{has, newFileClient(ctx, server), db})
					return nil
				}
				return simtest.Program{Main: main, Check: func(r sim.Result) {
					assert.Equal(t, job.Complete, r.Status)
					assert.Equal(t, c.in, files["/in/a"]+files["/in/b"])
					assert.Equal(t, c.out, files["/out/a"]+files["/out/b"])
					assert.Len(t, d.tables["pending"], c.pending)
					assert.Len(t, d.tables["done"], c.done)
				}}
			})
		}
		var mutations sync.Map
		explore(t, search(""), func(mutation string) bool { mutations.Store(mutation, true); return false })
		for key := range mutations.Range {
			mutation := key.(string)
			t.Run(c.name+"/"+mutation, func(t *testing.T) {
				s := search("Error Trace", "error", "cut-reply", "sql-error", "outage", "outage-429") // a subset saves time
				if slices.Contains(harmless, mutation) {
					s.WantFailure = ""
				}
				explore(t, s, func(name string) bool { return name == mutation })
			})
		}
	}
}
