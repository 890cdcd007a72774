package whatif

import (
	"os"
	"runtime/debug"
	"testing"
)

// TestMain tunes the garbage collector as jobsim whatif does, because the simulations make much garbage.
func TestMain(m *testing.M) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400)
	}
	m.Run()
}
