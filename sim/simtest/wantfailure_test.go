package simtest

import (
	"context"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim"
)

func TestWantFailureMatchesThePrintedReport(t *testing.T) {
	setup := func(t testing.TB) Program {
		charges := 0
		main := func(ctx context.Context) error {
			Step(ctx, "charge")
			if charges++; charges == 2 {
				panic("charged again")
			}
			return nil
		}
		return Program{main, func(sim.Result) { assert.Equal(t, 1, charges) }}
	}
	search := func(wantFailure string) (report string, fails bool) {
		s := oomKills()
		s.WantFailure = wantFailure
		r := record(t, s, setup)
		// The addresses and the goroutine of a stack trace differ between runs.
		return regexp.MustCompile(`0x[0-9a-f]+\??|goroutine \d+.*`).ReplaceAllString(r.Messages(), ""), r.Failed()
	}
	printed, fails := search("")
	require.True(t, fails)
	require.Regexp(t, `(?s)panic: charged again.*These cases show.*wantfailure_test.go:\d+.*Replay it with`, printed)

	firstLine, _, _ := strings.Cut(strings.TrimPrefix(printed, "jobsim: "), "\n")
	logged, fails := search("^" + regexp.QuoteMeta(firstLine) + `.*panic: charged again.*These cases show.*wantfailure_test.go:\d+.*Replay it with`)
	assert.False(t, fails)
	assert.Equal(t, printed, logged)

	_, fails = search("tried again later") // no report has these words
	assert.True(t, fails)
}
