//go:build !unix

package cputime

import "time"

var began = time.Now()

// Used returns the wall-clock time since the process started, because CPU time is not available on
// this platform.
func Used() time.Duration { return time.Since(began) }
