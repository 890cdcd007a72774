package legible_test

import (
	"fmt"
	"math/big"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	_ "github.com/jobsim/jobsim/internal/dev/seed"
	"github.com/jobsim/jobsim/internal/text/legible"
)

func TestParseDuration(t *testing.T) {
	for text, want := range map[string]string{
		"4d4h": "100h0m0s", "1.5d": "36h0m0s", ".1d": "2h24m0s", "0d": "0s", "1d1ms": "24h0m0.001s", "0": "0s",
		"106751d23h47m16.854775807s": "2562047h47m16.854775807s",
	} {
		d, err := legible.ParseNonNegative(text)
		assert.NoError(t, err, text)
		assert.Equal(t, want, d.String(), text)
	}
	for _, text := range []string{"", "d", "30", "1M", "1D", "5min", "2days", "1d2", "1d-2h", "1d 2h", "1.2.3d", "-1d", "-1s", "1w"} {
		_, err := legible.ParseNonNegative(text)
		assert.EqualError(t, err, legible.DurationWanted, text)
	}
	for _, text := range []string{"200000d", "9999999h", "106751d23h47m16.854775808s", "99999999999999999999d"} {
		_, err := legible.ParseDuration(text)
		assert.ErrorContains(t, err, "292 years", text)
	}
}

func TestParseDurationRefusesAnEndlessText(t *testing.T) {
	_, err := legible.ParseDuration(strings.Repeat("9", 5_000_000) + "s")
	assert.EqualError(t, err, legible.DurationWanted, "an error about its size shows that the whole text was matched")
}

func TestParseDurationAgreesWithGo(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.StringMatching(`[+-]?(\d{0,8}(\.\d{0,3})?(ns|us|µs|μs|ms|s|m|h|M|)){1,3}`).Draw(t, "text")
		want, wantErr := time.ParseDuration(text)
		got, err := legible.ParseDuration(text)
		require.Equal(t, wantErr == nil, err == nil)
		require.Equal(t, want, got)
	})
}

func TestParseDurationNeverOverflows(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		days, hours := rapid.Int64Range(0, 500_000).Draw(t, "days"), rapid.Int64Range(0, 6_000_000).Draw(t, "hours")
		want := new(big.Int).Mul(big.NewInt(24*days+hours), big.NewInt(int64(time.Hour)))
		got, err := legible.ParseDuration(fmt.Sprintf("%dd%dh", days, hours))
		require.Equal(t, want.IsInt64(), err == nil)
		if err == nil {
			require.EqualValues(t, want.Int64(), got)
		}
	})
}

func TestParseTime(t *testing.T) {
	for text, want := range map[string]string{
		"2026-03-01":                  "2026-03-01T00:00:00Z",
		"2026-03-01 02:00:00 UTC":     "2026-03-01T02:00:00Z",
		"2026-03-01T02:00Z":           "2026-03-01T02:00:00Z",
		"2026-03-01T2:00:00,5Z":       "2026-03-01T02:00:00.5Z",
		"2026-03-01 03:00+01:00":      "2026-03-01T03:00:00+01:00",
		"2026-03-01T03:00:01.5-08:00": "2026-03-01T03:00:01.5-08:00",
	} {
		at, err := legible.ParseTime(text)
		assert.NoError(t, err, text)
		assert.Equal(t, want, at.Format(time.RFC3339Nano))
	}
	for text, want := range map[string]string{
		"2026-03-01 10:00":       `zone is missing.* 2026-03-01T10:00:00\+01:00`,
		"2026-03-01 10:00 CET":   `CET is ambiguous.*\+01:00`,
		"2026-03-01 10:00 UTC+1": "must be a time",
		"2026-02-30":             "must be a time",
		"01-03-2026 10:00":       "must be a time",
		"":                       "must be a time",
		"0001-01-01":             "must be later",
	} {
		_, err := legible.ParseTime(text)
		assert.Regexp(t, want, err, text)
	}
}
