package casetest

import (
	"flag"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestMargin(t *testing.T) {
	const second = time.Second
	for _, c := range []struct{ timeout, longestRun, want time.Duration }{
		{10 * time.Minute, second, 5 * second},
		{10 * time.Minute, 3 * second, 6 * second},
		{time.Minute, 0, 5 * second},
		{12 * second, 0, second},
		{12 * second, 2 * second, 4 * second},
	} {
		assert.Equal(t, c.want, margin(c.timeout, c.longestRun), "%+v", c)
	}
}

func TestTimeLimitRemembersTheLongestRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // for its clock
		deadline := time.Now().Add(time.Minute)
		limit := TimeLimit{Deadline: func() (time.Time, bool) { return deadline, true }}
		assert.NoError(t, limit.Run(func() { time.Sleep(15 * time.Second) }))
		assert.NoError(t, limit.Run(func() { time.Sleep(14 * time.Second) }))
		assert.NoError(t, limit.Run(func() { time.Sleep(2 * time.Second) }))
		assert.Empty(t, limit.Note())
		assert.ErrorIs(t, limit.Run(func() { t.Error("a case started with 29s left") }), ErrOutOfTime)
		assert.NotEmpty(t, limit.Note())
	})
}

func TestOnlyAnUnusuallyLongCaseEndsEarly(t *testing.T) {
	timeout := flag.Lookup("test.timeout").Value
	defer func(real string) { assert.NoError(t, timeout.Set(real)) }(timeout.String())
	assert.NoError(t, timeout.Set("1m"))
	const second, ms = time.Second, time.Millisecond
	for name, test := range map[string]struct {
		earlier, running, left time.Duration
		ends, isAbandoned      bool
	}{
		"the usual length":           {earlier: 2 * second, running: 2 * second, left: 3500 * ms},
		"twice as long":              {earlier: 2 * second, running: 4 * second, left: 3 * second},
		"over twice as long":         {earlier: 2 * second, running: 4001 * ms, left: 3 * second, ends: true},
		"long, with time left":       {earlier: 2 * second, running: 30 * second, left: 4 * second},
		"long, after slow cases":     {earlier: 10 * second, running: 30 * second, left: 3999 * ms, ends: true},
		"long, after quick cases":    {earlier: ms, running: 1100 * ms, left: 3999 * ms, ends: true},
		"two seconds are left":       {earlier: 2 * second, running: 3500 * ms, left: 2 * second},
		"under two seconds are left": {earlier: 2 * second, running: 3500 * ms, left: 1999 * ms, isAbandoned: true},
	} {
		synctest.Test(t, func(t *testing.T) { // for its clock
			deadline := time.Now().Add(test.earlier + test.running + test.left)
			limit := TimeLimit{Deadline: func() (time.Time, bool) { return deadline, true }}
			assert.NoError(t, limit.Run(func() { time.Sleep(test.earlier) }), name)
			assert.NoError(t, limit.Run(func() {
				time.Sleep(test.running)
				assert.Equal(t, test.ends, limit.MustEndCase(), name)
				assert.Equal(t, test.isAbandoned, limit.MustAbandonCase(), name)
			}), name)
		})
	}
}
