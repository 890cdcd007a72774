package oddscmd

import (
	"bytes"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

func TestProgressLine(t *testing.T) {
	assert.Equal(t, "2500 of 10000 runs (25%), 500 a second, 15s left", progressLine(2500, 10_000, 5*time.Second))
	assert.Equal(t, "3 of 10000 runs (0%), one in 14s, 38h52m38s left", progressLine(3, 10_000, 42*time.Second))
	assert.Equal(t, "0 of 10000 runs (0%) after 4s", progressLine(0, 10_000, 4*time.Second))
}

// The progress timer restarts with each new sweep, so earlier sweeps do not distort the rate or the time left.
func TestProgressBeginsAnew(t *testing.T) {
	silent := cmdutil.ProgressEvery
	cmdutil.ProgressEvery = 0
	defer func() { cmdutil.ProgressEvery = silent }()
	var stderr bytes.Buffer
	p := newProgress(&cmdutil.Environment{Stderr: &stderr}, "trying a limit: ")
	p.began = p.began.Add(-time.Hour)
	p.report(5000, 10_000)
	assert.Regexp(t, `^trying a limit: 5000 of 10000 runs \(50%\), 1 a second, 1h0m0s left\n$`, stderr.String())
	p.report(1, 1000)
	assert.WithinDuration(t, time.Now(), p.began, time.Minute)
}
