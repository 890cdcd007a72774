//go:build unix

package cputime

import (
	"syscall"
	"time"
)

// Used is how long processors have worked for this process, garbage collection
// included: what else the machine does adds little to it.
func Used() time.Duration {
	var used syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &used); err != nil {
		panic(err)
	}
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}
