package backoff_test

import (
	"fmt"
	"time"

	"github.com/jobsim/jobsim/backoff"
)

func ExampleExponential_After() {
	for failures := 1; failures <= 8; failures++ {
		fmt.Print(backoff.PodFailure().After(failures), " ")
	}
	// Output: 10s 20s 40s 1m20s 2m40s 5m20s 10m0s 10m0s
}

func ExampleCrashLoop_Delays() {
	for restarts := range 7 {
		fmt.Print(backoff.CrashLoop{}.Delays().After(restarts), " ")
	}
	// Output: 0s 10s 20s 40s 1m20s 2m40s 5m0s
}

func ExampleCrashLoop() {
	var rule backoff.CrashLoop
	var entry backoff.Entry
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for run := 1; run <= 5; run++ {
		finished := now.Add(time.Second) // each run fails after a second
		wait := rule.Wait(entry, finished, finished)
		fmt.Printf("run %d failed; the next one starts after %s\n", run, wait)
		now = finished.Add(wait)
		entry = rule.Next(entry, finished, now)
	}
	// Output:
	// run 1 failed; the next one starts after 0s
	// run 2 failed; the next one starts after 10s
	// run 3 failed; the next one starts after 20s
	// run 4 failed; the next one starts after 40s
	// run 5 failed; the next one starts after 1m20s
}
