package podrules

// A container runtime or a shell reports 128 plus the number of the signal.
const (
	ExitKilled     = 128 + 9  // by SIGKILL
	ExitTerminated = 128 + 15 // by SIGTERM
)
