package adapter

import (
	"database/sql"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAdminKeepsItsConnection(t *testing.T) {
	for keepsConn, wantOpened := range map[bool]int64{true: 1, false: 3} {
		db := sql.OpenDB(bareConnector{new(counterDriver)})
		server, admin := Postgres(db), &postgresAdmin{db: db, keepsConn: keepsConn}
		for range 3 {
			_, err := server.Waiting(Session{backendPID: 1, admin: admin})
			assert.NoError(t, err)
		}
		admin.disconnect()
		assert.Equal(t, wantOpened, db.Stats().MaxIdleClosed)
		assert.NoError(t, db.Close())
	}
}
