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

// CollectGarbageBeyond makes the garbage collector run more often once the process has that many bytes. Otherwise a
// large simulation takes several times the memory that it keeps. The environment variable GOMEMLIMIT overrides it.
func CollectGarbageBeyond(bytes int64) {
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(bytes)
	}
}
