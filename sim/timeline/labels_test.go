package timeline

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestOnlyTheLastOfShortRunsHasALabel(t *testing.T) {
	draw := func(retry time.Duration) string {
		lane := Lane{Name: "pod", Rows: 1, Spans: []Span{
			{Kind: RunFailed, From: time.Hour, To: time.Hour + 20*time.Second, Label: "exit 1"},
			{Kind: RunSucceeded, From: retry, To: retry + time.Minute, Label: "exit 0"},
		}}
		p := &Picture{End: 7 * 24 * time.Hour, Groups: []Group{{Kind: "Pod", Lanes: []Lane{lane}}}}
		var image strings.Builder
		require.NoError(t, p.WriteSVG(&image, SVGOptions{}))
		return image.String()
	}
	atOnce, daysLater := draw(time.Hour+21*time.Second), draw(72*time.Hour)
	assert.NotContains(t, atOnce, ">exit 1<")
	assert.Contains(t, atOnce, ">exit 0<")
	assert.Contains(t, daysLater, ">exit 1<")
	assert.Contains(t, daysLater, ">exit 0<")
}

func TestFailuresInOnePlaceAreCounted(t *testing.T) {
	const s = time.Second
	failure := func(from, to time.Duration) Span {
		return Span{Kind: RunFailed, From: from, To: to, Label: "exit 1", Pod: "p"}
	}
	instant := failure(10*s, 10*s)
	for name, test := range map[string]struct {
		runs              []Span
		end               time.Duration
		wantSVG, wantHTML string
		wantText          string
	}{
		"two at once": {
			runs: []Span{instant, instant}, end: 22 * s,
			wantSVG: "2 failures", wantHTML: "2 runs", wantText: " xx~",
		},
		"little room": {
			runs: []Span{instant, instant}, end: time.Minute,
			wantSVG: "2 runs", wantText: " xx~",
		},
		"no room": {runs: []Span{instant, instant}, end: time.Hour, wantText: "x "},
		"close, but apart when zoomed": {
			runs: []Span{failure(10*s-time.Millisecond, 10*s-time.Millisecond), instant}, end: 22 * s,
			wantSVG: "2 failures", wantText: " xx~",
		},
		"one":               {runs: []Span{instant}, end: 22 * s, wantText: " x~"},
		"two that are seen": {runs: []Span{failure(0, 5*s), failure(5*s, 10*s)}, end: 22 * s, wantText: "#x~"},
		"a success and a failure": {
			runs: []Span{{Kind: RunSucceeded, From: 10 * s, To: 10 * s, Pod: "p"}, instant}, end: 22 * s,
			wantText: " x~",
		},
	} {
		t.Run(name, func(t *testing.T) {
			spans := append(test.runs, Span{Kind: CrashLoop, From: 10 * s, To: 20 * s, Label: "10s", Pod: "p"})
			p := &Picture{End: test.end, Groups: []Group{{Kind: "Pod", Lanes: []Lane{{Name: "p", Rows: 1, Spans: spans}}}}}
			var image, page, text strings.Builder
			require.NoError(t, p.WriteSVG(&image, SVGOptions{}))
			require.NoError(t, p.WriteHTML(&page))
			require.NoError(t, p.WriteText(&text, TextOptions{ASCII: true}))
			count := regexp.MustCompile(`\d+ failures|\d+ runs`)
			assert.Equal(t, test.wantSVG, count.FindString(image.String()))
			assert.Equal(t, test.wantHTML, count.FindString(page.String()))
			assert.Contains(t, text.String(), test.wantText)
		})
	}
}
