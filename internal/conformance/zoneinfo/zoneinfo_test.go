package zoneinfo

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	_ "github.com/jobsim/jobsim/internal/conformance/round" // defines the test flags that every package must accept
	"github.com/jobsim/jobsim/internal/k8s/zones"
)

// After a call to zoneinfo.Use, Go's time package and jobsim agree on every clock change in every time zone from 1970
// to 2040.
func TestUse(t *testing.T) {
	require.NoError(t, Use())
	end := time.Date(2040, 1, 1, 0, 0, 0, 0, time.UTC)
	for _, name := range zones.Names() {
		ours, err := zones.Load(name)
		require.NoError(t, err, name)
		theirs, err := time.LoadLocation(name)
		require.NoError(t, err, name)
		for at := time.Unix(0, 0); at.Before(end); {
			next, by := zones.NextShift(at.In(ours.Location), end)
			theirNext, theirBy := zones.NextShift(at.In(theirs), end)
			require.Equal(t, by, theirBy, "%s after %s", name, at)
			if by == 0 {
				break
			}
			require.True(t, next.Equal(theirNext), "%s after %s", name, at)
			at = next
		}
	}
	assert.Equal(t, "UTC", time.Local.String())
}
