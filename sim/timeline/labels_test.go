package timeline

import (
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
