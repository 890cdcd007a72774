// Package exitcode names the exit codes of a process that a signal has ended.
package exitcode

// A container runtime or a shell reports 128 plus the number of the signal.
const (
	Killed     = 128 + 9  // by SIGKILL
	Terminated = 128 + 15 // by SIGTERM
)
