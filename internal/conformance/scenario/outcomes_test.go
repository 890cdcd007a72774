package scenario

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestOutcomesNameRelaxedComparisons(t *testing.T) {
	for _, c := range []struct {
		trace Trace
		want  []string
	}{
		{Trace{}, nil},
		{Trace{Raced: true}, []string{Raced}},
		{Trace{onlyCounted: true}, []string{OnlyCounted}},
		{Trace{leavesOut: true}, []string{OtherWords}},
	} {
		assert.Equal(t, c.want, c.trace.Outcomes())
		assert.Equal(t, c.want, c.trace.CronOutcomes())
		assert.Subset(t, OutcomeNames(), c.want)
		assert.Subset(t, CronOutcomeNames(), c.want)
	}
}
