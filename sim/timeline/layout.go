package timeline

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"time"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/pod"
)

// limits say how much of a group is shown one by one.
type limits struct {
	// lanes is how many lanes are shown each for itself.
	lanes int
	// rows is the most lines into which the pods of a Job are packed, and spans the most bars in
	// packed lines.
	rows, spans int
	// odd is how many lanes are shown beside the counts.
	odd int
	// buckets is how many parts the axis has at most in which pods are counted.
	buckets int
	// marks is how many marks of the Job or CronJob itself are shown each for itself.
	marks int
}

// view is how a group is shown.
type view struct {
	// lanes are shown each for itself.
	lanes []Lane
	// counts stand for all lanes; nil: they are all shown.
	counts *counts
	// note says what is not shown one by one; empty: nothing.
	note string
}

// layout decides how a group is shown: a lane each; packed, so that pods that
// do not overlap share a lane; or as counts, with the odd ones beside them.
func layout(g *Group, end time.Duration, l limits) view {
	if len(g.Lanes) > l.lanes || g.Kind == cronjob.Kind && len(g.Lanes) > fewJobs {
		if v, ok := packed(g, end, l); ok {
			return v
		}
	}
	if len(g.Lanes) <= l.lanes {
		return view{lanes: condensed(g.Lanes, end, l.spans)}
	}
	odd := condensed(oddOnes(g.Lanes, l.odd), end, l.spans)
	return view{lanes: odd, counts: countPods(g.Lanes, end, l.buckets), note: fmt.Sprintf("%s are counted, and %d that failed or took longest are shown as well", legible.Count(len(g.Lanes), "lane"), len(odd))}
}

// share returns the limits of each of so many groups of one picture, so that many
// groups do not make it larger than a few.
func (l limits) share(groups int) limits {
	if groups > 1 {
		l.spans, l.marks = max(100, 2*l.spans/groups), max(30, 2*l.marks/groups)
	}
	if groups > 10 {
		l.lanes, l.rows, l.odd = max(5, 10*l.lanes/groups), min(l.rows, max(5, 10*l.rows/groups)), max(3, 10*l.odd/groups)
	}
	return l
}

// crowded is how many spans or marks a lane may have before those that are too close
// to be distinguished become one.
const crowded = 200

// condensed returns lanes that have not many more spans in all than given: those that lie
// in the same small part of the picture and the same row stand as one.
func condensed(lanes []Lane, end time.Duration, most int) []Lane {
	rows, crowd := 0, spansOf(lanes) > most
	for i := range lanes {
		rows += lanes[i].Rows
		crowd = crowd || len(lanes[i].Spans) > crowded || len(lanes[i].Marks) > crowded
	}
	if !crowd {
		return lanes
	}
	// A part holds one heap, and between heaps there may be a span that is in two parts.
	parts := max(10, min(crowded, most/max(1, 2*rows)))
	lanes = slices.Clone(lanes)
	for i := range lanes {
		lanes[i] = lanes[i].condensed(end, parts)
	}
	return lanes
}

// ownLanes returns the lanes of the Job or CronJob itself. Late Jobs and skipped slots get a lane
// each, so that they do not crowd the other slots.
func (g *Group) ownLanes() []Lane {
	if g.Kind == pod.Kind {
		return nil
	}
	own, late, skipped := g.Own, Lane{Name: "late", Rows: 1}, Lane{Name: "skipped", Rows: 1}
	own.Spans, late.Spans = partition(own.Spans, func(s Span) bool { return s.Kind == Late })
	own.Marks, skipped.Marks = partition(own.Marks, func(m Mark) bool { return m.Kind == MarkSkipped })
	lanes := []Lane{own}
	if n := len(late.Spans); n > 0 {
		late.Note = legible.Count(n, "Job") + " late"
		lanes = append(lanes, late)
	}
	if n := len(skipped.Marks); n > 0 {
		if skipped.Note = legible.Count(n, "slot") + " skipped"; n >= mostSkipped {
			skipped.Note = "at least " + skipped.Note
		}
		lanes = append(lanes, skipped)
	}
	return lanes
}

// partition returns the elements that do not match, and those that do.
func partition[T any](list []T, match func(T) bool) (others, matching []T) {
	for _, x := range list {
		if match(x) {
			matching = append(matching, x)
		} else {
			others = append(others, x)
		}
	}
	return others, matching
}

// topLanes returns the lanes of the Job or CronJob itself, condensed to fit the limits.
func (g *Group) topLanes(end time.Duration, l limits) []Lane {
	return legible.Each(g.ownLanes(), func(own Lane) Lane {
		lane := own.condensed(end, crowded)
		lane.Marks = fewMarks(own.Marks, l.marks)
		return lane
	})
}

// condensed returns the lane itself if it has not more spans and marks than the picture
// has parts, and else one with a heap in each part.
func (l *Lane) condensed(end time.Duration, parts int) Lane {
	lane := *l
	if len(lane.Spans) > parts {
		lane.Spans = condensedSpans(lane.Spans, end, parts)
	}
	if len(lane.Marks) > parts {
		lane.Marks = fewMarks(lane.Marks, parts)
	}
	return lane
}

func condensedSpans(spans []Span, end time.Duration, parts int) []Span {
	var list []Span
	latest := map[int]int{} // by row: the place of its latest heap in list
	heaps := map[int]*heap{}
	for _, s := range spans {
		i, ok := latest[s.Row]
		from, to := bucketOf(s.From, end, parts), bucketOf(max(s.From, s.To-1), end, parts)
		if ok && heaps[i].bucket == from && from == to {
			heaps[i].add(&s)
			list[i] = heaps[i].span
			continue
		}
		latest[s.Row] = len(list)
		bucket := from
		if from != to { // it is wide enough to stand for itself
			bucket = -1
		}
		heaps[len(list)] = &heap{bucket: bucket}
		heaps[len(list)].add(&s)
		list = append(list, s)
	}
	return list
}

// heap is a number of spans that stand as one.
type heap struct {
	bucket, spans, runs, failures int
	span                          Span
}

func (h *heap) add(s *Span) {
	h.spans++
	if isRun(s.Kind) {
		h.runs++
	}
	if s.Kind == RunFailed {
		h.failures++
	}
	if h.spans == 1 {
		h.span = *s
		return
	}
	// What matters most gives the heap its kind: a failure, then a run.
	if s.Kind == RunFailed || isRun(s.Kind) && !isRun(h.span.Kind) {
		h.span.Kind = s.Kind
	}
	h.span.To, h.span.Open = max(h.span.To, s.To), h.span.Open || s.Open
	h.span.Label, h.span.Pod = "", ""
	what := legible.Count(h.spans-h.runs, "wait")
	if h.runs > 0 {
		what = fmt.Sprintf("%s, of which %d exited with another code than 0, and %s", legible.Count(h.runs, "run"), h.failures, what)
	}
	h.span.Why = fmt.Sprintf("from %s to %s: %s; they are too close to be shown one by one", length(h.span.From), length(h.span.To), what)
}

// lines are the marks of the lane of a Job or CronJob that concern all lanes: its end and
// deadline, its slots, and the present.
func (l *Lane) lines() []Mark {
	return slices.DeleteFunc(slices.Clone(l.Marks), func(m Mark) bool {
		switch m.Kind {
		case MarkComplete, MarkFailed, MarkDeadline, MarkSlot, MarkNow:
			return false
		}
		return true
	})
}

// busy is whether there are too many marks on a chart of a width for the lines of slots: as
// many as would cover each other if it were half as wide.
func (l *Lane) busy(end time.Duration, width float64) bool {
	_, shift := l.places(l.Marks, end, width/2)
	return shift > l.mostShift()
}

func spansOf(lanes []Lane) int {
	n := 0
	for i := range lanes {
		n += len(lanes[i].Spans)
	}
	return n
}

// from and to are where what the lane shows begins and ends.
func (l *Lane) from() time.Duration {
	from := time.Duration(1<<63 - 1)
	for _, s := range l.Spans {
		from = min(from, s.From)
	}
	for _, p := range l.Pods {
		from = min(from, p.From)
	}
	return from
}

func (l *Lane) to() time.Duration {
	var to time.Duration
	for _, s := range l.Spans {
		to = max(to, s.To)
	}
	return to
}

// oddOnes are the lanes that a reader looks for: those that have not succeeded, then
// those that took longest; in their own order.
func oddOnes(lanes []Lane, most int) []Lane {
	order := make([]int, len(lanes))
	for i := range order {
		order[i] = i
	}
	ranks := map[Result]int{Failed: 1, Removed: 2, NotEnded: 3, Succeeded: 4}
	rank := func(l *Lane) int {
		if l.failedForGood() {
			return 0
		}
		return ranks[l.Result]
	}
	slices.SortStableFunc(order, func(x, y int) int {
		a, b := &lanes[x], &lanes[y]
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(b.to()-b.from(), a.to()-a.from()))
	})
	order = order[:min(most, len(order))]
	slices.Sort(order)
	odd := make([]Lane, 0, len(order))
	for _, i := range order {
		odd = append(odd, lanes[i])
	}
	return odd
}

// edge is where a bucket begins.
func edge(i int, end time.Duration, n int) time.Duration {
	return scale(time.Duration(i), end, time.Duration(n))
}

// bucketOf is the bucket in which a moment is.
func bucketOf(t, end time.Duration, n int) int {
	i := int(scale(t, time.Duration(n), max(1, end)))
	for i > 0 && edge(i, end, n) > t {
		i--
	}
	for i+1 < n && edge(i+1, end, n) <= t {
		i++
	}
	return min(max(i, 0), n-1)
}

// scale is t × by / of without overflow, for numbers from 0.
func scale(t, by, of time.Duration) time.Duration {
	if t <= 0 || by <= 0 || of <= 0 {
		return 0
	}
	high, low := bits.Mul64(uint64(t), uint64(by))
	if high >= uint64(of) {
		return 1<<63 - 1
	}
	q, _ := bits.Div64(high, low, uint64(of))
	return time.Duration(min(q, 1<<63-1))
}
