//go:build linux

package main

import (
	"crypto/sha256"
	"time"
)

// compute works for about a millisecond or more on a real processor.
func compute() { sha256.Sum256(make([]byte, 4<<20)) }

func init() {
	probes["ids"] = func([]string) string {
		ids := map[int64]bool{}
		for range 100 {
			sha256.Sum256(make([]byte, 4096)) // the clock of a real machine may be coarser than a nanosecond
			ids[time.Now().UnixNano()] = true
		}
		return words(len(ids))
	}
	probes["rate"] = func([]string) string {
		start := time.Now()
		compute()
		return words(time.Hour/time.Since(start) > 0)
	}
	probes["busy-wait"] = func([]string) string {
		start := time.Now()
		for time.Since(start) < 5*time.Millisecond {
		}
		before := time.Now()
		exists("/") // the parent must not set the clock back
		return words(time.Now().After(before))
	}
	probes["sleep"] = func([]string) string {
		start := time.Now()
		time.Sleep(10 * time.Millisecond)
		return words(time.Since(start) >= 10*time.Millisecond)
	}
	probes["computing-time"] = func([]string) string {
		start := time.Now()
		compute()
		return words(time.Since(start) > 10*time.Microsecond)
	}
}
