package attempts

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestReplacementWithMoreContainers(t *testing.T) {
	work := Work{Replica: 1, Failed: []int{2}}
	assert.Equal(t, 2, work.FailedIn(0))
	assert.Zero(t, work.FailedIn(1))
}
