package browser

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/timeline"
	"github.com/jobsim/jobsim/sim/workload"
)

// screenshot saves a picture of the window in the directory $SCREENSHOTS, if that is set.
func screenshot(t *testing.T, tab context.Context, name string) {
	t.Helper()
	dir := os.Getenv("SCREENSHOTS")
	if dir == "" {
		return
	}
	png, err := chromedp.Run(tab, chromedp.CaptureScreenshot())
	require.NoError(t, err)
	require.NoError(t, os.MkdirAll(dir, 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(dir, name+".png"), png, 0o600))
}

// visible returns the texts of the displayed elements that match a selector.
func visible(t *testing.T, tab context.Context, selector string) []string {
	t.Helper()
	return get[[]string](t, tab, `Array.from(document.querySelectorAll(`+strconv.Quote(selector)+`))
		.filter(x => x.getBoundingClientRect().width > 0).map(x => x.textContent)`)
}

func TestFailedIndexesStandOut(t *testing.T) {
	fail := workload.After(30*time.Second, workload.Fail())
	w := workload.PerIndex(map[int]workload.Workload{7: fail, 42: fail, 99: fail, 150: fail, 188: fail}).
		Else(workload.AfterUniform(2*time.Minute, 3*time.Minute, workload.Succeed()))
	j := job.New("shards", "busybox").WithCompletionMode(job.Indexed).WithCompletions(200).WithParallelism(20).WithBackoffLimitPerIndex(1)
	c := simtest.New(t, sim.Config{Workload: w}, j)
	r := timeline.Record(c)
	require.NoError(t, c.Run())
	tab, complaints := open(t, r.Picture())
	screenshot(t, tab, "timeline-indexes")

	assert.Equal(t, []string{"job", "index 7", "index 42", "index 99", "index 150", "index 188"}, visible(t, tab, ".lane .name")[:6])
	assert.Len(t, visible(t, tab, ".lane .d-failed"), 6, "the Job and five indexes")
	assert.Contains(t, visible(t, tab, "section > p")[0], "failed indexes: 7,42,99,150,188")
	labels := visible(t, tab, ".lane text.t-run-succeeded")
	for i := range 200 {
		if !slices.Contains([]int{7, 42, 99, 150, 188}, i) {
			assert.Contains(t, labels, strconv.Itoa(i))
		}
	}
	assert.Empty(t, complaints())
}

func TestForbidShowsInOneDay(t *testing.T) {
	cj := cronjob.New("sync", "*/30 * * * *", job.New("sync", "busybox")).WithConcurrencyPolicy(cronjob.ForbidConcurrent)
	c := simtest.New(t, sim.Config{Workload: workload.After(44*time.Minute, workload.Succeed())}, cj)
	r := timeline.Record(c)
	require.NoError(t, c.RunFor(24*time.Hour))
	tab, complaints := open(t, r.Picture())
	screenshot(t, tab, "timeline-forbid")

	// Jobs run back to back from 30m on, so 33 start within the day. The day has 47 slots.
	assert.Equal(t, []string{"cronjob", "late", "skipped", "33 Jobs"}, visible(t, tab, ".lane .name"))
	assert.Len(t, visible(t, tab, ".lane .m-slot"), 33)
	assert.Len(t, visible(t, tab, ".lane .m-skipped"), 14)
	assert.Len(t, visible(t, tab, ".lane rect.l-late"), 32)
	// The second Job runs from 1h14m to 1h58m and the third until 2h42m, so the slot at 2h is the first without a Job.
	hours := get[float64](t, tab, `(() => {
		const mark = document.querySelector('.lane .m-skipped').getBoundingClientRect(), chart = document.querySelector('.axis > svg').getBoundingClientRect();
		return 24 * (mark.left + mark.width / 2 - chart.left) / chart.width })()`)
	assert.InDelta(t, 2, hours, 0.1)
	assert.Empty(t, complaints())
}

func TestEarlierRunsAreMarked(t *testing.T) {
	j := job.New("of", "bash:5").WithRestartPolicy(pod.RestartOnFailure).WithBackoffLimit(9)
	run, err := workload.ParseRun("fail x5 after 20s, succeed after 20s")
	require.NoError(t, err)
	c := simtest.New(t, sim.Config{Workload: run}, j)
	require.NoError(t, c.Run())
	snapshot, err := json.Marshal(map[string]any{"apiVersion": "v1", "kind": "List", "items": []any{c.Job("default", "of"), c.PodsOf("default", "of")[0]}})
	require.NoError(t, err)
	p, err := timeline.Read(bytes.NewReader(snapshot))
	require.NoError(t, err)
	tab, complaints := open(t, p)
	screenshot(t, tab, "timeline-earlier-runs")

	assert.Equal(t, []string{"4 earlier runs"}, visible(t, tab, ".lane text.t-earlier-runs"))
	assert.Contains(t, visible(t, tab, ".key li"), "earlier runs that the pod no longer shows")
	assert.NotContains(t, visible(t, tab, ".key li"), "starts")
	assert.Empty(t, complaints())
}
