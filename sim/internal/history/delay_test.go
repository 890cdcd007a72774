package history

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestLastBackOffsLeavesItsArgumentAlone(t *testing.T) {
	end := time.Unix(100, 0)
	ended := &Pod{Ended: end.Add(-time.Second)}
	pods := []*Pod{ended}
	new(Job).LastBackOffs(pods, end)
	assert.Same(t, ended, pods[0])
}
