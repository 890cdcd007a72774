package conformance

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/client-go/util/flowcontrol"
	testingclock "k8s.io/utils/clock/testing"
	"pgregory.net/rapid"

	"github.com/jobsim/jobsim/backoff"
	_ "github.com/jobsim/jobsim/internal/dev/seed"
)

// TestCrashLoop compares backoff.CrashLoop with client-go's Backoff, used as in the kubelet's doBackOff: a
// container exits, and some time later the kubelet checks whether it may restart the container.
func TestCrashLoop(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		initial := duration(time.Millisecond, time.Minute).Draw(t, "initial")
		limit := duration(initial, 20*time.Minute).Draw(t, "max")
		ours := backoff.CrashLoop{Initial: initial, Max: limit}
		var entry backoff.Entry

		clock := testingclock.NewFakeClock(time.Unix(1_000_000_000, 0))
		theirs := flowcontrol.NewFakeBackOff(initial, limit, clock)
		theirs.HasExpiredFunc = kubeletForgets
		const key = "pod_container"

		// waitsAt moves the clock, and runs the kubelet's housekeeping, which is always a little late.
		// No kubelet has a limit above five minutes, and jobsim runs no housekeeping for such a limit.
		waitsAt := func(now, finished time.Time) bool {
			if limit <= 5*time.Minute {
				clock.SetTime(now.Add(time.Nanosecond))
				theirs.GC()
			}
			clock.SetTime(now)
			return theirs.IsInBackOffSince(key, finished)
		}

		for range rapid.IntRange(1, 30).Draw(t, "looks") {
			ran := rapid.OneOf(duration(0, limit/4), duration(0, 3*limit), duration(599*time.Second, 601*time.Second), rapid.Just(600*time.Second)).Draw(t, "ran")
			clock.SetTime(clock.Now().Add(ran))
			finished := clock.Now()
			clock.SetTime(finished.Add(rapid.OneOf(rapid.Just(theirs.Get(key)), duration(0, 2*limit)).Draw(t, "later")))

			wait := ours.Wait(entry, finished, clock.Now())
			end := clock.Now().Add(wait)
			if wait > 0 {
				require.True(t, waitsAt(end.Add(-time.Nanosecond), finished), "the wait is too long")
			}
			require.False(t, waitsAt(end, finished), "the wait is too short")
			theirs.Next(key, finished)
			entry = ours.Next(entry, finished, clock.Now())
			require.Equal(t, theirs.Get(key), entry.Delay)
		}
	})
}

// kubeletForgets is the expiry function of the kubelet's crashLoopBackOff (upstream: kubelet.go).
func kubeletForgets(eventTime, lastUpdate time.Time, _ time.Duration) bool {
	return eventTime.Sub(lastUpdate) > 600*time.Second
}

// TestPodFailureDelay compares backoff.Exponential with a naive version of the formula documented at
// getRemainingTimeForFailuresCount. The random scenarios cover how the controller uses the delay.
func TestPodFailureDelay(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		initial := duration(time.Second, time.Minute).Draw(t, "initial")
		limit := duration(initial, time.Hour).Draw(t, "max")
		failures := rapid.Int32Range(0, 100).Draw(t, "failures")
		elapsed := duration(-time.Hour, 2*time.Hour).Draw(t, "elapsed")
		last := time.Unix(1_000_000_000, 0)

		want := time.Duration(0)
		if failures > 0 {
			want = initial
			for n := int32(2); n <= failures; n++ {
				want = min(2*want, limit)
			}
			want = max(0, want-elapsed)
		}
		got := backoff.Exponential{Initial: initial, Max: limit}.
			Remaining(backoff.Record{Failures: failures, LastFailure: last}, last.Add(elapsed))
		require.Equal(t, want, got)
	})
}

// duration returns a generator of durations between least and most, in whole milliseconds.
func duration(least, most time.Duration) *rapid.Generator[time.Duration] {
	return rapid.Map(rapid.Int64Range(int64(least/time.Millisecond), int64(most/time.Millisecond)),
		func(ms int64) time.Duration { return time.Duration(ms) * time.Millisecond })
}
