package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/text/legible"
)

const (
	// mostPacked is how many pods can share one chart line before their bars get too narrow.
	mostPacked = 40
	// mostPackedJobs is how many Jobs of a CronJob can share one chart line.
	mostPackedJobs = 150
	// fewJobs is the number of Jobs of a CronJob up to which each Job gets its own chart line.
	fewJobs = 5
)

// packed returns a compact layout in which pods, indexes or Jobs that do not overlap in time share
// a chart line. It returns false if that layout would exceed the limits.
func packed(g *Group, end time.Duration, l limits) (view, bool) {
	switch {
	case len(g.Lanes) > mostPackedJobs*l.lanes || spansOf(g.Lanes) > l.spans:
		return view{}, false
	case g.Kind == cronjob.Kind:
		return packJobs(g.Lanes, l)
	case l.rows == 0:
		return view{}, false
	}
	return packPods(g.Lanes, end, l)
}

// packJobs lets a CronJob's Jobs share chart lines. Shared lines omit event markers, which would
// cover the next Job. Two extra lines show the Jobs that failed or were deleted unfinished.
func packJobs(jobs []Lane, l limits) (v view, ok bool) {
	lines := pack(jobs, 0)
	for _, line := range lines {
		if len(line) > mostPackedJobs {
			return view{}, false
		}
		lane := join(line)
		lane.Name = legible.Count(len(line), "Job")
		lane.Marks = nil
		if len(line) == 1 {
			lane = line[0]
		}
		v.lanes = append(v.lanes, lane)
	}
	v.lanes = slices.Concat(v.lanes, resultLane(jobs, Failed, MarkFailed), resultLane(jobs, Removed, MarkRemoved))
	return v, len(lines) <= l.lanes
}

// resultLane returns a chart line with a marker for each Job that has the given result, or nil if
// there is no such Job.
func resultLane(jobs []Lane, result Result, kind MarkKind) []Lane {
	lane := Lane{Name: string(result), Result: result, Rows: 1}
	for _, j := range jobs {
		if i := slices.IndexFunc(j.Marks, func(m Mark) bool { return m.Kind == kind }); i >= 0 && j.Result == result {
			m := j.Marks[i]
			m.Why = "Job " + j.Name + ": " + m.Why
			lane.Marks = append(lane.Marks, m)
		}
	}
	if len(lane.Marks) == 0 {
		return nil
	}
	lane.Note = legible.Count(len(lane.Marks), "Job") + " " + lane.Name
	sortMarks(lane.Marks)
	lane.Marks = fewMarks(lane.Marks, crowded)
	return []Lane{lane}
}

// packPods lets a Job's pods or indexes share chart lines if they do not overlap in time. Bars are
// labelled with their index. The first few failed indexes keep their own lines at the top.
func packPods(lanes []Lane, end time.Duration, l limits) (v view, ok bool) {
	var rest []Lane
	indexed := strings.HasPrefix(lanes[0].Name, indexPrefix)
	for _, lane := range lanes {
		index, isIndex := strings.CutPrefix(lane.Name, indexPrefix)
		if isIndex && lane.failedForGood() && len(v.lanes) < l.odd {
			v.lanes = append(v.lanes, lane)
			continue
		}
		lane.Spans = slices.Clone(lane.Spans)
		for i := range lane.Spans {
			if isIndex && isRun(lane.Spans[i].Kind) {
				lane.Spans[i].Label = index
			}
		}
		rest = append(rest, lane)
	}
	lines := pack(rest, end/200)
	for _, line := range lines {
		lane := join(line)
		if len(lane.Pods) > mostPacked {
			return view{}, false
		}
		lane.Name = legible.Count(len(lane.Pods), "pod")
		if indexed {
			lane.Name = indexCount(len(line))
		}
		v.lanes = append(v.lanes, lane)
	}
	v.note = fmt.Sprintf("%s packed into %s", legible.Count(len(rest), "lane"), legible.Count(len(lines), "line"))
	if indexed {
		v.note = fmt.Sprintf("%s packed into %s; the number on a bar is its index", indexCount(len(rest)), legible.Count(len(lines), "line"))
	}
	return v, len(lines) <= l.rows
}

func indexCount(n int) string {
	if n == 1 {
		return "1 index"
	}
	return fmt.Sprint(n, " indexes")
}

// failedForGood reports whether the lane shows a failed Job, or an index that will not be retried.
func (l *Lane) failedForGood() bool {
	return slices.ContainsFunc(l.Marks, func(m Mark) bool { return m.Kind == MarkFailed })
}

// pack assigns lanes (the bars of one pod, index or Job) to shared chart lines, so that the lanes
// on one line are at least gap apart in time.
func pack(lanes []Lane, gap time.Duration) (lines [][]Lane) {
	lanes = slices.Clone(lanes)
	slices.SortStableFunc(lanes, func(x, y Lane) int { return cmp.Compare(x.from(), y.from()) })
	var free []time.Duration // when each line is free again
	for _, lane := range lanes {
		from := lane.from()
		i := slices.IndexFunc(free, func(t time.Duration) bool { return t <= from })
		if i < 0 {
			i, free, lines = len(free), append(free, 0), append(lines, nil)
		}
		free[i], lines[i] = lane.to()+gap, append(lines[i], lane)
	}
	return lines
}

// join returns one lane with the contents of all the given lanes.
func join(lanes []Lane) Lane {
	all := Lane{Rows: 1}
	for _, lane := range lanes {
		names := strings.Join(legible.Each(lane.Pods, func(p Pod) string { return p.Name }), " ")
		all.Pods, all.Rows = append(all.Pods, lane.Pods...), max(all.Rows, lane.Rows)
		for _, s := range lane.Spans {
			s.Pod = cmp.Or(s.Pod, names)
			all.Spans = append(all.Spans, s)
		}
		for _, m := range lane.Marks {
			m.Pod = cmp.Or(m.Pod, names)
			all.Marks = append(all.Marks, m)
		}
	}
	sortMarks(all.Marks)
	return all
}
