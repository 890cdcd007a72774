package storycmd

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const everyMinute = "cronjob c '* * * * *'; "

func TestWatchBesideACronJobStopsOnATerminal(t *testing.T) {
	const setup = "do succeed after 10s; job pi; " + everyMinute
	for watch, want := range map[string]string{
		"get jobs --watch":               `c-\d+ +Complete`,
		"get job pi -w":                  `pi +Complete`,
		"kubectl -n default get pods -w": "Completed",
		"get jobs --watch-only":          `c-\d+ +Complete`,
		"get jobs -w | grep Complete":    `c-\d+ +Complete`,
		"kubectl events -w":              "SawCompletedJob",
		"get events -w":                  "SawCompletedJob",
	} {
		t.Run(watch, func(t *testing.T) {
			s := typed(t, setup+watch)
			assert.False(t, s.refused)
			assert.Regexp(t, want, s.stdout.String())
			assert.Equal(t, 5*time.Minute, s.session.Cluster().Elapsed())
			assert.Contains(t, s.story.String(), "\nwithin 5m "+watch+"\n")
			assert.Contains(t, s.stderr.String(), "the watch stopped after 5m")

			_, advice, _ := strings.Cut(strings.TrimSpace(s.stderr.String()), "try: ")
			assert.Equal(t, "within 1h "+watch, advice)
			followed := typed(t, setup+advice)
			assert.Equal(t, time.Hour, followed.session.Cluster().Elapsed())
			assert.Empty(t, followed.stderr.String())

			script := piped(t, setup+watch)
			assert.True(t, script.refused)
			assert.Contains(t, script.stdout.String(), "has no end")
		})
	}
}

func TestOnlyAnEndlessWatchGetsALimit(t *testing.T) {
	for name, commands := range map[string]string{
		"no CronJob":          "get jobs -w",
		"a suspended CronJob": everyMinute + "patch cronjob c -p 'spec: {suspend: true}'; get jobs -w",
		"a planned deletion":  everyMinute + "at 7m delete cronjob c; get jobs -w",
		"a followed log":      everyMinute + "logs -f job/pi",
		"a wait":              everyMinute + "wait --for=condition=Complete job/pi --timeout=1h",
		"a read":              everyMinute + "get jobs; run 10m",
	} {
		s := typed(t, "do succeed after 10m; job pi; "+commands)
		assert.False(t, s.refused, name)
		assert.Equal(t, 10*time.Minute, s.session.Cluster().Elapsed().Truncate(time.Minute), name)
		assert.NotContains(t, s.story.String(), "within", name)
		assert.NotContains(t, s.stderr.String(), "stopped", name)
	}
}

func TestRefusedWatchIsNotSaidToHaveStopped(t *testing.T) {
	for _, watch := range []string{"get jobz -w", "get job none -w", "get jobs,pods -w"} {
		s := typed(t, everyMinute+watch)
		assert.True(t, s.refused, watch)
		assert.Zero(t, s.session.Cluster().Elapsed(), watch)
		assert.Empty(t, s.stderr.String(), watch)
	}
}

func TestInterruptedWatchIsNotSaidToHaveReachedItsLimit(t *testing.T) {
	s := typed(t, "do succeed; job pi completions=100; "+everyMinute)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	require.NoError(t, s.list(ctx, "get jobs -w"))
	assert.False(t, s.refused)
	assert.Less(t, s.session.Cluster().Elapsed(), 5*time.Minute)
	assert.Empty(t, s.stderr.String())
}
