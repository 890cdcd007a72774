package conformance

import (
	"log"
	"os"
	"runtime/debug"
	"testing"

	"github.com/jobsim/jobsim/internal/conformance/zoneinfo"
)

// TestMain raises the garbage collection target. The tests have a small live heap but allocate
// constantly, and with the default target they spend a sixth of their time in the collector.
func TestMain(m *testing.M) {
	if err := zoneinfo.Use(); err != nil {
		log.Fatal(err)
	}
	debug.SetGCPercent(400)
	os.Exit(m.Run())
}
