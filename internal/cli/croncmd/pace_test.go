package croncmd

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

func TestASlowSimulationNamesForOnce(t *testing.T) {
	const day, year = 24 * time.Hour, 365 * 24 * time.Hour
	for name, c := range map[string]struct {
		took, done, period time.Duration
		want               string
	}{
		"a slow year": {
			took: 3 * time.Second, done: day, period: year,
			want: "Note: simulating the whole period takes about 18 minutes; for a quicker report, shorten it with --for\n",
		},
		"too early to tell": {took: 2 * time.Second, done: day, period: year},
		"nothing is done":   {took: time.Minute, period: year},
		"a short period":    {took: 3 * time.Second, done: time.Hour, period: 2 * time.Hour},
		"about one minute":  {took: 4 * time.Second, done: day, period: 20 * day},
	} {
		t.Run(name, func(t *testing.T) {
			var stderr strings.Builder
			e := &cmdutil.Environment{Stderr: &stderr}
			p := pace{period: c.period}
			for range 2 {
				p.noteIfSlow(e, p.began.Add(c.took), c.done)
			}
			assert.Equal(t, c.want, stderr.String())
		})
	}
}

func TestEstimatesAreFrequentAtFirst(t *testing.T) {
	for slots, want := range map[int]bool{1: true, 63: true, 64: true, 65: false, 6400: true} {
		assert.Equal(t, want, isEstimateDue(slots), slots)
	}
}
