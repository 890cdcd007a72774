package backoff_test

import (
	"math"
	"math/big"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"pgregory.net/rapid"

	"github.com/jobsim/jobsim/backoff"
	_ "github.com/jobsim/jobsim/internal/dev/seed"
)

var epoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func at(seconds int) time.Time { return epoch.Add(time.Duration(seconds) * time.Second) }

// jobs is the back-off that the Job controller applies after pod failures.
var jobs = backoff.Exponential{Initial: 10 * time.Second, Max: 10 * time.Minute}

func TestAfter(t *testing.T) {
	for _, test := range []struct {
		why  string
		rule backoff.Exponential
		n    int
		want time.Duration
	}{
		{
			why:  "there is no delay without a failure",
			rule: jobs,
			n:    0,
			want: 0,
		},
		{
			why:  "a negative count means no failures",
			rule: jobs,
			n:    -5,
			want: 0,
		},
		{
			why:  "the first failure waits for the initial delay",
			rule: jobs,
			n:    1,
			want: 10 * time.Second,
		},
		{
			why:  "the second failure doubles the delay",
			rule: jobs,
			n:    2,
			want: 20 * time.Second,
		},
		{
			why:  "the sixth failure waits 2^5 times the initial delay",
			rule: jobs,
			n:    6,
			want: 320 * time.Second,
		},
		{
			why:  "the delay is capped at Max",
			rule: jobs,
			n:    7,
			want: 10 * time.Minute,
		},
		{
			why:  "the delay stays at Max after any number of failures",
			rule: jobs,
			n:    math.MaxInt32,
			want: 10 * time.Minute,
		},
		{
			why:  "the zero Exponential has no delay",
			rule: backoff.Exponential{},
			n:    3,
			want: 0,
		},
		{
			why:  "a negative Initial counts as zero",
			rule: backoff.Exponential{Initial: -1, Max: time.Hour},
			n:    3,
			want: 0,
		},
		{
			why:  "without Max, the delay keeps doubling",
			rule: backoff.Exponential{Initial: time.Second},
			n:    34,
			want: time.Second << 33,
		},
		{
			why:  "without Max, the delay stops at the largest time.Duration",
			rule: backoff.Exponential{Initial: time.Second},
			n:    math.MaxInt32,
			want: math.MaxInt64,
		},
		{
			why:  "Max does not cap the first delay, as in upstream",
			rule: backoff.Exponential{Initial: time.Hour, Max: time.Minute},
			n:    1,
			want: time.Hour,
		},
		{
			why:  "Max caps the second delay, even if Initial is longer",
			rule: backoff.Exponential{Initial: time.Hour, Max: time.Minute},
			n:    2,
			want: time.Minute,
		},
	} {
		assert.Equal(t, test.want, test.rule.After(test.n), test.why)
	}
}

// TestAfterDoubles compares After(n) with min(Initial * 2^(n-1), Max), computed with big.Int so that it
// cannot overflow.
func TestAfterDoubles(t *testing.T) {
	check := func(t assert.TestingT, initial, limit int64, n int) {
		want := new(big.Int).Lsh(big.NewInt(initial), uint(n-1))
		if most := big.NewInt(limit); n > 1 && want.Cmp(most) > 0 {
			want = most
		}
		got := backoff.Exponential{Initial: time.Duration(initial), Max: time.Duration(limit)}.After(n)
		assert.Equal(t, want.Int64(), int64(got), "failure %d, from %d up to %d", n, initial, limit)
	}
	// Most random delays reach the limit at once. This series doubles 61 times before it does.
	for n := 1; n <= 80; n++ {
		check(t, 3, math.MaxInt64, n)
	}
	rapid.Check(t, func(t *rapid.T) {
		initial := rapid.Int64Range(1, math.MaxInt64).Draw(t, "initial")
		limit := rapid.Int64Range(initial, math.MaxInt64).Draw(t, "max")
		check(t, initial, limit, rapid.IntRange(1, 80).Draw(t, "n"))
	})
}

func TestRemaining(t *testing.T) {
	for _, test := range []struct {
		why    string
		record backoff.Record
		now    time.Time
		want   time.Duration
	}{
		{
			why:    "there is no wait without a failure",
			record: backoff.Record{},
			now:    at(0),
			want:   0,
		},
		{
			why:    "a record without failures causes no wait, even if its time is in the future",
			record: backoff.Record{LastFailure: at(5)},
			now:    at(0),
			want:   0,
		},
		{
			why:    "a negative count means no failures",
			record: backoff.Record{Failures: -1, LastFailure: at(5)},
			now:    at(0),
			want:   0,
		},
		{
			why:    "the third failure waits 40 s",
			record: backoff.Record{Failures: 3, LastFailure: at(0)},
			now:    at(4),
			want:   36 * time.Second,
		},
		{
			why:    "the whole delay remains at the time of the failure",
			record: backoff.Record{Failures: 1, LastFailure: at(0)},
			now:    at(0),
			want:   10 * time.Second,
		},
		{
			why:    "the time since the failure is subtracted from the delay",
			record: backoff.Record{Failures: 1, LastFailure: at(0)},
			now:    at(4),
			want:   6 * time.Second,
		},
		{
			why:    "the wait ends exactly when the delay has passed",
			record: backoff.Record{Failures: 1, LastFailure: at(0)},
			now:    at(10),
			want:   0,
		},
		{
			why:    "the wait does not become negative after the delay has passed",
			record: backoff.Record{Failures: 1, LastFailure: at(0)},
			now:    at(99),
			want:   0,
		},
		{
			why:    "a node whose clock is ahead adds to the delay",
			record: backoff.Record{Failures: 1, LastFailure: at(5)},
			now:    at(0),
			want:   15 * time.Second,
		},
		{
			why:    "the wait stops at the largest time.Duration",
			record: backoff.Record{Failures: 1, LastFailure: time.Unix(1<<40, 0)},
			now:    time.Time{},
			want:   math.MaxInt64,
		},
	} {
		assert.Equal(t, test.want, jobs.Remaining(test.record, test.now), test.why)
	}
}

func TestObserve(t *testing.T) {
	two := backoff.Record{Failures: 2, LastFailure: at(5)}
	for _, test := range []struct {
		why               string
		succeeded, failed []time.Time
		want              backoff.Record
	}{
		{
			why:  "the record stays the same if no pod has ended",
			want: two,
		},
		{
			why:    "failures add up, and the latest sets LastFailure if it is listed first",
			failed: times(20, 10),
			want:   backoff.Record{Failures: 4, LastFailure: at(20)},
		},
		{
			why:    "failures add up, and the latest sets LastFailure if it is listed last",
			failed: times(10, 20),
			want:   backoff.Record{Failures: 4, LastFailure: at(20)},
		},
		{
			why:       "a success resets the record",
			succeeded: times(9),
			want:      backoff.Record{},
		},
		{
			why:       "failures at or before the time of a success do not count",
			succeeded: times(9),
			failed:    times(8, 9),
			want:      backoff.Record{},
		},
		{
			why:       "failures after the latest success count",
			succeeded: times(9, 3),
			failed:    times(12, 8, 10),
			want:      backoff.Record{Failures: 2, LastFailure: at(12)},
		},
		{
			why:       "the latest success and the latest failure are found even if they are listed last",
			succeeded: times(3, 9),
			failed:    times(10, 8, 12),
			want:      backoff.Record{Failures: 2, LastFailure: at(12)},
		},
	} {
		assert.Equal(t, test.want, two.Observe(test.succeeded, test.failed), test.why)
	}
	full := backoff.Record{Failures: math.MaxInt32}
	assert.Equal(t, int32(math.MaxInt32), full.Observe(nil, times(1)).Failures, "the count stops at the largest int32")
}

func times(seconds ...int) []time.Time {
	list := make([]time.Time, len(seconds))
	for i, s := range seconds {
		list[i] = at(s)
	}
	return list
}

func TestCrashLoop(t *testing.T) {
	var c backoff.CrashLoop
	var e backoff.Entry
	assert.True(t, e.IsZero())
	now, waits := at(0), []time.Duration(nil)
	for range 8 { // each run lasts a second
		finished := now.Add(time.Second)
		wait := c.Wait(e, finished, finished)
		waits = append(waits, wait)
		now = finished.Add(wait)
		assert.Zero(t, c.Wait(e, finished, now))
		e = c.Next(e, finished, now)
	}
	second := time.Second
	assert.Equal(t, []time.Duration{0, 10 * second, 20 * second, 40 * second, 80 * second, 160 * second, 300 * second, 300 * second}, waits)
}

func TestCrashLoopForgets(t *testing.T) {
	grown := backoff.Entry{Delay: 160 * time.Second, Updated: at(0)}
	for _, test := range []struct {
		why      string
		rule     backoff.CrashLoop
		finished time.Time
		wait     time.Duration
		next     time.Duration
	}{
		{
			why:      "the wait ends 600 s after the last restart",
			rule:     backoff.CrashLoop{},
			finished: at(599),
			wait:     time.Second,
			next:     300 * time.Second,
		},
		{
			why:      "a run of exactly 600 s resets the back-off",
			rule:     backoff.CrashLoop{},
			finished: at(600),
			wait:     0,
			next:     10 * time.Second,
		},
		{
			why:      "a run of 600 s resets the back-off with the longest Max that a real kubelet allows",
			rule:     backoff.CrashLoop{Max: 5 * time.Minute},
			finished: at(600),
			wait:     0,
			next:     10 * time.Second,
		},
		{
			why:      "a run of over 600 s resets the back-off",
			rule:     backoff.CrashLoop{},
			finished: at(601),
			wait:     0,
			next:     10 * time.Second,
		},
		{
			why:      "a short Max does not reset the back-off sooner",
			rule:     backoff.CrashLoop{Max: time.Minute},
			finished: at(121),
			wait:     160 * time.Second,
			next:     time.Minute,
		},
		{
			why:      "a short Max does not delay the reset of the back-off",
			rule:     backoff.CrashLoop{Max: time.Minute},
			finished: at(601),
			wait:     0,
			next:     10 * time.Second,
		},
		{
			why:      "a lowered Max applies from the next restart on",
			rule:     backoff.CrashLoop{Initial: time.Second, Max: time.Minute},
			finished: at(30),
			wait:     160 * time.Second,
			next:     time.Minute,
		},
		{
			why:      "Max caps the first delay after a reset",
			rule:     backoff.CrashLoop{Initial: time.Hour, Max: time.Minute},
			finished: at(9999),
			wait:     0,
			next:     time.Minute,
		},
		{
			why:      "with a Max that no real kubelet allows, a run of exactly 600 s still doubles the delay",
			rule:     backoff.CrashLoop{Max: math.MaxInt64},
			finished: at(600),
			wait:     160 * time.Second,
			next:     320 * time.Second,
		},
		{
			why:      "a long run resets the back-off even with a Max that no real kubelet allows",
			rule:     backoff.CrashLoop{Max: math.MaxInt64},
			finished: at(9999),
			wait:     0,
			next:     10 * time.Second,
		},
	} {
		assert.Equal(t, test.wait, test.rule.Wait(grown, test.finished, test.finished), test.why)
		assert.Equal(t, test.next, test.rule.Next(grown, test.finished, test.finished).Delay, test.why)
	}
}

// The back-off expires 600 s after the last restart. A container that ran for 400 s therefore waits only 200 s of its
// 300 s delay, and the next delay is reset to 10 s.
func TestCrashLoopExpiresDuringAWait(t *testing.T) {
	grown := backoff.Entry{Delay: 300 * time.Second, Updated: at(0)}
	var c backoff.CrashLoop
	assert.Equal(t, 200*time.Second, c.Wait(grown, at(400), at(400)))
	assert.Equal(t, backoff.Entry{Delay: 10 * time.Second, Updated: at(600)}, c.Next(grown, at(400), at(600)))
}

// A container status may have no timestamps. The first restart is still immediate, and the next delay is 10 s.
func TestCrashLoopFirstRestartWithoutTimes(t *testing.T) {
	var c backoff.CrashLoop
	var unset time.Time
	assert.Zero(t, c.Wait(backoff.Entry{}, unset.Add(time.Second), unset))
	assert.Equal(t, backoff.Entry{Delay: 10 * time.Second, Updated: at(0)}, c.Next(backoff.Entry{}, unset, at(0)))
}

func TestCrashLoopDelays(t *testing.T) {
	for _, test := range []struct {
		why  string
		rule backoff.CrashLoop
		want backoff.Exponential
	}{
		{
			why:  "by default, the delay grows from 10 s to 5 minutes",
			rule: backoff.CrashLoop{},
			want: backoff.Exponential{Initial: 10 * time.Second, Max: 5 * time.Minute},
		},
		{
			why:  "negative values mean the defaults",
			rule: backoff.CrashLoop{Initial: -1, Max: -1},
			want: backoff.Exponential{Initial: 10 * time.Second, Max: 5 * time.Minute},
		},
		{
			why:  "Initial and Max may be as short as a nanosecond",
			rule: backoff.CrashLoop{Initial: 1, Max: 1},
			want: backoff.Exponential{Initial: 1, Max: 1},
		},
		{
			why:  "Max also caps the default first delay",
			rule: backoff.CrashLoop{Max: time.Second},
			want: backoff.Exponential{Initial: time.Second, Max: time.Second},
		},
	} {
		assert.Equal(t, test.want, test.rule.Delays(), test.why)
	}
}
