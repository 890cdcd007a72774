package promises

import (
	"os"
	"runtime/debug"
	"testing"
)

// Simulations allocate much and keep little, so the tests are faster if garbage is collected less often.
func TestMain(m *testing.M) {
	debug.SetGCPercent(400)
	os.Exit(m.Run())
}
