package timeline_test

import (
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/timeline"
)

var rewrite = flag.Bool("rewrite", false, "write the pictures of testdata anew; look at them before they are committed")

// golden compares got with the named file in testdata. With -rewrite, it updates the file first.
func golden(t *testing.T, name string, got []byte) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if *rewrite {
		require.NoError(t, os.WriteFile(path, got, 0o644))
	}
	want, err := os.ReadFile(path)
	require.NoError(t, err)
	assert.Equal(t, string(want), string(got), path)
}

// story names a manifest in examples/manifests and says how long to simulate it. A time of 0 runs it to the end.
type story struct {
	name string
	time time.Duration
}

// busy is a CronJob that creates too many Jobs to draw each in its own lane.
var busy = story{"cron-poll", 3 * time.Hour}

// stories lists the example manifests that have golden files in testdata.
var stories = []story{
	{"flaky", 0}, {"pi-never", 0}, {"pi-onfailure", 0}, {"pi-deadline", 0}, {"indexed-job", 0}, {"multi-container", time.Minute},
	{"backoff-limit-per-index", 0}, {"success-policy", 0}, {"cron-backup", 72 * time.Hour},
	{"cron-hello", 24 * time.Hour},
}

// play simulates an example manifest for the given length of time, or to the end if length is 0, and returns
// its picture.
func play(t *testing.T, name string, length time.Duration) *timeline.Picture {
	t.Helper()
	c := simtest.Load(t, "../../examples/manifests/"+name+".yaml")
	r := timeline.Record(c)
	if length == 0 {
		require.NoError(t, c.Run())
	} else {
		require.NoError(t, c.RunFor(length))
	}
	return r.Picture()
}

// TestText compares the text timeline of each example with its golden file.
func TestText(t *testing.T) {
	for _, story := range stories {
		var b bytes.Buffer
		require.NoError(t, play(t, story.name, story.time).WriteText(&b, timeline.TextOptions{}))
		golden(t, story.name+".txt", b.Bytes())
	}
}

// With the ASCII option, the output has only printable ASCII characters, and no line exceeds the requested width.
func TestTextFits(t *testing.T) {
	for _, story := range append(slices.Clone(stories), busy) {
		p := play(t, story.name, story.time)
		for _, width := range []int{40, 60, 80, 200} {
			var b bytes.Buffer
			require.NoError(t, p.WriteText(&b, timeline.TextOptions{Width: width, ASCII: true}))
			for line := range bytes.Lines(b.Bytes()) {
				assert.LessOrEqual(t, len(bytes.TrimRight(line, "\n")), width, "%s: %s", story.name, line)
				for _, c := range bytes.TrimRight(line, "\n") {
					assert.True(t, ' ' <= c && c <= '~', "%s: %q", story.name, line)
				}
			}
		}
	}
}

// TestSVG compares the SVG timeline of each example with its golden file.
func TestSVG(t *testing.T) {
	for _, story := range stories {
		var b bytes.Buffer
		require.NoError(t, play(t, story.name, story.time).WriteSVG(&b, timeline.SVGOptions{}))
		golden(t, story.name+".svg", b.Bytes())
	}
}
