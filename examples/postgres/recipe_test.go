//go:build linux && (amd64 || arm64)

package rent

import (
	"database/sql"

	_ "github.com/jackc/pgx/v5/stdlib" // for sql.Open("pgx", ...)
	"github.com/jobsim/jobsim/sim/simtest/adapter"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
)

func servePostgres(w *simexec.World, db *sql.DB, socket string) {
	server := adapter.Postgres(db)
	server.Address = socket // or a host and a port
	w.Servers["db:5432"] = server
	w.Env["DATABASE_URL"] = "postgres://test@db:5432/postgres?sslmode=disable"
}
