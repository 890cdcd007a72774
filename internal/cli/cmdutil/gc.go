package cmdutil

import (
	"os"
	"runtime/debug"
)

// CollectGarbageRarely tunes the garbage collector for many short simulations, which make much garbage but
// keep little memory alive. The environment variable GOGC overrides it.
func CollectGarbageRarely() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400)
	}
}
