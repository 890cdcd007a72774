package jobcontroller

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestExpectationsExpire(t *testing.T) {
	var e expectations
	e.begin(time.Hour)
	e.creations, e.deletions = 2, -1
	require.Equal(t, 2, e.pods(time.Hour+5*time.Minute))
	require.Equal(t, 0, e.pods(time.Hour+5*time.Minute+1))
}
