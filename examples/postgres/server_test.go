//go:build unix

package rent

import (
	"database/sql"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A database is a PostgreSQL server of the test's own.
type database struct {
	*sql.DB
	dsn string
}

// startPostgres starts a server in a temporary folder, and stops it when the test ends. The server listens
// only on a Unix socket in that folder.
func startPostgres(t *testing.T) database {
	bin := findPostgres(t)
	dir, err := os.MkdirTemp("", "pg") // t.TempDir can be too long for the path of a socket
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, os.RemoveAll(dir)) })
	owner := serverUser(t, dir)
	command := func(name string, args ...string) *exec.Cmd {
		cmd := exec.Command(name, args...)
		cmd.Dir = dir
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: owner}
		return cmd
	}

	output, err := command(filepath.Join(bin, "initdb"), "-D", "data", "-U", "test", "-A", "trust", "-E", "UTF8", "--no-locale", "--no-sync").CombinedOutput()
	require.NoError(t, err, "%s", output)

	// The shell stops the server when its input is closed, which also happens if the test binary crashes.
	server := command("sh", "-c", `"$@" 2>log & read -r _; kill -INT $!; wait`, "sh", filepath.Join(bin, "postgres"),
		"-D", "data", "-k", dir, "-p", "5432", "-c", "listen_addresses=", "-c", "fsync=off", "-c", "deadlock_timeout=200ms")
	input, err := server.StdinPipe()
	require.NoError(t, err)
	require.NoError(t, server.Start())
	t.Cleanup(func() {
		assert.NoError(t, input.Close())
		assert.NoError(t, server.Wait())
	})

	db := database{dsn: fmt.Sprintf("host=%s port=5432 user=test dbname=postgres sslmode=disable", dir)}
	db.DB, err = sql.Open("pgx", db.dsn)
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, db.Close()) })
	if !assert.Eventually(t, func() bool { return db.Ping() == nil }, time.Minute, 20*time.Millisecond) {
		log, _ := os.ReadFile(filepath.Join(dir, "log"))
		t.Fatalf("PostgreSQL has not started:\n%s", log)
	}
	return db
}

// findPostgres returns the folder of the server's programs. If there is none, it skips the test, or fails it
// if JOBSIM_NEED_POSTGRES is set.
func findPostgres(t *testing.T) string {
	if path, err := exec.LookPath("initdb"); err == nil {
		return filepath.Dir(path)
	}
	if paths, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb"); len(paths) > 0 { // Debian keeps them off the PATH
		return filepath.Dir(paths[len(paths)-1])
	}
	const message = "PostgreSQL is not installed. Install it with `apt-get install postgresql`, or put its program initdb on the PATH."
	if os.Getenv("JOBSIM_NEED_POSTGRES") != "" {
		t.Fatal(message)
	}
	t.Skip(message)
	return ""
}

// serverUser returns nil unless the test runs as root, which PostgreSQL refuses. It then gives dir to the
// user nobody, and returns that user.
func serverUser(t *testing.T, dir string) *syscall.Credential {
	if os.Geteuid() != 0 {
		return nil
	}
	nobody, err := user.Lookup("nobody")
	require.NoError(t, err)
	uid, err := strconv.Atoi(nobody.Uid)
	require.NoError(t, err)
	gid, err := strconv.Atoi(nobody.Gid)
	require.NoError(t, err)
	require.NoError(t, os.Chown(dir, uid, gid))
	return &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
}

// reset drops all tables, and executes the statements.
func (db database) reset(t testing.TB, statements string) {
	_, err := db.Exec("drop schema public cascade; create schema public;" + statements)
	require.NoError(t, err)
}

// number returns the result of a query for one number.
func (db database) number(t testing.TB, query string) (n int) {
	require.NoError(t, db.QueryRow(query).Scan(&n))
	return n
}
