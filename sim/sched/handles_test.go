package sched_test

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/sched"
)

func TestOnlyANodeIsComparableByValue(t *testing.T) {
	assert.True(t, reflect.TypeFor[sched.Node]().Comparable())
	assert.False(t, reflect.TypeFor[sched.Pod]().Comparable())
	assert.False(t, reflect.TypeFor[sched.Round]().Comparable())
}

func TestTheZeroRoundHasNoChanges(t *testing.T) {
	var r sched.Round
	assert.Empty(t, r.Arrived())
	assert.Empty(t, r.Left())
	assert.Zero(t, r)
}
