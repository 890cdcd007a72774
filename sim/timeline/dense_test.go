package timeline_test

import (
	"bytes"
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/timeline"
	"github.com/jobsim/jobsim/sim/workload"
)

// many runs a Job until the given number of pods have succeeded, and returns the recording. About 1% of the
// pods fail.
func many(t testing.TB, pods, parallelism int32, indexed bool) *timeline.Recorder {
	j := job.New("many", "busybox")
	j.Spec.Completions, j.Spec.Parallelism, j.Spec.BackoffLimit = &pods, &parallelism, new(int32(1_000_000))
	if indexed {
		j.Spec.CompletionMode = new(job.Indexed)
		j.Spec.BackoffLimit, j.Spec.BackoffLimitPerIndex = nil, new(int32(3))
	}
	run := workload.Chance(0.99, workload.AfterUniform(10*time.Second, 40*time.Second, workload.Succeed()), workload.After(5*time.Second, workload.Fail()))
	c := simtest.New(t, sim.Config{Workload: run}, j)
	r := timeline.Record(c)
	require.NoError(t, c.Run())
	return r
}

// For Jobs with up to 10,000 completions, the output stays under 2 MB in every format.
func TestTenThousandPods(t *testing.T) {
	slow.Test(t)
	for _, test := range []struct {
		pods, parallelism int32
		indexed           bool
	}{{10_000, 500, false}, {10_000, 20, true}, {900, 30, true}} {
		r := many(t, test.pods, test.parallelism, test.indexed)
		for name, write := range map[string]func(*timeline.Picture, io.Writer) error{
			"text": func(p *timeline.Picture, w io.Writer) error { return p.WriteText(w, timeline.TextOptions{}) },
			"svg":  func(p *timeline.Picture, w io.Writer) error { return p.WriteSVG(w, timeline.SVGOptions{}) },
			"html": (*timeline.Picture).WriteHTML,
		} {
			var b bytes.Buffer
			require.NoError(t, write(r.Picture(), &b))
			assert.Less(t, b.Len(), 2_000_000, "%s of %+v", name, test)
		}
	}
}

// If a CronJob creates a Job every minute, the picture shows counts, because individual bars would be too
// narrow. The marks for its scheduled times are merged, so that the page has few enough items to tab
// through.
func TestBusyCronJob(t *testing.T) {
	p := play(t, busy.name, busy.time)
	var page, image bytes.Buffer
	require.NoError(t, p.WriteHTML(&page))
	require.NoError(t, p.WriteSVG(&image, timeline.SVGOptions{}))
	for _, picture := range []string{page.String(), image.String()} {
		assert.Contains(t, picture, "179 lanes are counted")
		assert.Contains(t, picture, "Job poll-29453761 was created 100ms after its scheduled time, Jan 1 00:01 UTC.", "the first slot says why")
	}
	assert.Less(t, bytes.Count(page.Bytes(), []byte(`<g class="it" tabindex`)), 150)
}

// If lane names are short, the notes get the spare width and are not truncated at 80 columns.
func TestNotesFitEightyColumns(t *testing.T) {
	var b bytes.Buffer
	require.NoError(t, many(t, 200, 20, true).Picture().WriteText(&b, timeline.TextOptions{Width: 80}))
	assert.Regexp(t, `(?m)at most 20, average [\d.]+$`, b.String())
}
