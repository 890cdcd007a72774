package browser

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/timeline"
	"github.com/jobsim/jobsim/sim/workload"
)

// scheduled simulates a CronJob for the given length of time and returns its timeline. Each pod runs for five seconds.
func scheduled(t *testing.T, schedule string, length time.Duration) *timeline.Picture {
	t.Helper()
	c := simtest.New(t, sim.Config{Workload: workload.After(5*time.Second, workload.Succeed())}, &cronjob.CronJob{
		ObjectMeta: jobsim.ObjectMeta{Name: "tick"},
		Spec:       cronjob.Spec{Schedule: schedule, JobTemplate: cronjob.JobTemplate{Spec: job.New("tick", "busybox").Spec}},
	})
	r := timeline.Record(c)
	require.NoError(t, c.RunFor(length))
	return r.Picture()
}

// resize sets the viewport's width in pixels and waits for the page to redraw.
func resize(t *testing.T, tab context.Context, width int64) {
	t.Helper()
	require.NoError(t, chromedp.Do(tab, chromedp.EmulateViewport(width, 700)))
	settle(t, tab)
}

// settle waits for two animation frames, because the page does not scroll until the frame after a change.
func settle(t *testing.T, tab context.Context) {
	t.Helper()
	frames := `new Promise(done => requestAnimationFrame(() => requestAnimationFrame(() => done(true))))`
	require.NoError(t, chromedp.Do(tab, evaluate(frames, chromedp.EvalAwaitPromise)))
}

// overlaps is a JavaScript function. It finds the elements that match selector in one row of the chart, and returns the
// neighbouring pairs that overlap.
const overlaps = `((row, selector) => {
	const boxes = Array.from(document.querySelector(row).querySelectorAll(selector)).map(x => [x.getBoundingClientRect(), x.textContent])
		.filter(([b]) => b.width > 0).sort((x, y) => x[0].left - y[0].left);
	return boxes.slice(1).map(([b, text], i) => [boxes[i][0].right - b.left, boxes[i][1] + ' and ' + text]).filter(x => x[0] > 0.5).map(x => x[1]);
})`

// At every window width and zoom level, the axis shows at least two time labels. The labels do not overlap, and neither
// do the marks in the first lane.
func TestNothingCoversTheNext(t *testing.T) {
	for name, p := range map[string]*timeline.Picture{
		"flaky": flaky(t), "90 minutes": scheduled(t, "*/10 * * * *", 90*time.Minute), "a day": scheduled(t, "0 * * * *", 24*time.Hour),
	} {
		tab, complaints := open(t, p)
		for _, width := range []int64{390, 690, 720, 800, 980, 1280} {
			resize(t, tab, width)
			for zoom := 1; zoom <= 64; zoom *= 2 {
				where := fmt.Sprintf("%s, %d pixels, zoom %d", name, width, zoom)
				assert.Empty(t, get[[]string](t, tab, overlaps+`('.axis', 'text')`), where)
				assert.Empty(t, get[[]string](t, tab, overlaps+`('.lane', '.it:not(.under) > svg > g')`), where)
				seen := `Array.from(document.querySelectorAll('.axis text')).filter(x => { const b = x.getBoundingClientRect(); return b.right > 96 && b.left < innerWidth }).length`
				assert.GreaterOrEqual(t, get[int](t, tab, seen), 2, where)
				press(t, tab, "+")
				settle(t, tab)
			}
			press(t, tab, "0")
		}
		assert.Empty(t, complaints())
	}
}

// Scheduled times that are too close to draw separately are merged into one mark with a count. Zooming in separates
// them again.
func TestSlotsAreCounted(t *testing.T) {
	tab, complaints := open(t, scheduled(t, "*/5 * * * *", 24*time.Hour))
	resize(t, tab, 1280)
	numbers := `Array.from(document.querySelector('.lane').querySelectorAll('.it:not(.under)')).map(x => Number(x.textContent || 1))`
	sum := func(list []int) (sum int) {
		for _, n := range list {
			sum += n
		}
		return sum
	}
	few := get[[]int](t, tab, numbers)
	assert.Equal(t, 287, sum(few))
	assert.Less(t, len(few), 30)
	assert.Equal(t, []int{11, 12, 12}, few[:3], "those of an hour")
	press(t, tab, kb.Tab) // give the page the keyboard focus
	require.NoError(t, chromedp.Do(tab, evaluate(`document.querySelector('.lane').querySelectorAll('.it:not(.under)')[1].focus()`)))
	assert.Contains(t, get[string](t, tab, why), "12 times from 1h to 1h55m; the first: Job ")
	press(t, tab, "+", "+", "+")
	assert.Len(t, get[[]int](t, tab, numbers), 287)
	press(t, tab, kb.ArrowRight)
	assert.Contains(t, get[string](t, tab, why), "scheduled time, Jan 1 01:05 UTC")
	press(t, tab, "0")
	assert.Contains(t, get[string](t, tab, why), "12 times from 1h", "the focus goes to the mark that stands for it")
	assert.Empty(t, complaints())
}

// The page header never covers the element with the keyboard focus, even in a narrow window.
func TestTheHeadCoversNoFocus(t *testing.T) {
	c := simtest.New(t, sim.Config{}, job.New("many", "busybox").WithCompletions(23))
	r := timeline.Record(c)
	require.NoError(t, c.Run())
	tab, complaints := open(t, r.Picture())
	for _, width := range []int64{390, 1200} {
		resize(t, tab, width)
		require.NoError(t, chromedp.Do(tab, evaluate(`Array.from(document.querySelectorAll('.lane')).pop().querySelector('.it').focus()`)))
		for lane := range get[int](t, tab, `document.querySelectorAll('.lane').length`) {
			below := get[float64](t, tab, `document.activeElement.getBoundingClientRect().top - document.querySelector('header').getBoundingClientRect().bottom`)
			assert.Positive(t, below, "%d pixels, lane %d from the last", width, lane)
			press(t, tab, kb.ArrowUp)
		}
	}
	assert.Empty(t, complaints())
}
