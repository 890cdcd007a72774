package casetest

import (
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
