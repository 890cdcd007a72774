package timeline

import (
	"fmt"
	"slices"
	"strconv"
	"time"
)

// gutter is the space in pixels right of the time axis, for symbols of events at the very end.
const gutter = 34

// why explains a chart marker. If it stands for several events, why adds their count and times.
func (m *Mark) why() string {
	if m.More == 0 {
		return m.Why
	}
	return fmt.Sprintf("%d times from %s to %s; the first: %s", m.More+1, length(m.At), length(m.Last), m.Why)
}

// number returns how many events a chart marker stands for, as a label, or "" if only one.
func (m *Mark) number() string {
	if m.More == 0 {
		return ""
	}
	return strconv.Itoa(m.More + 1)
}

// half returns half the width of an event marker's symbol, in pixels.
func (m *Mark) half() float64 {
	if signOfMark(m.Kind).disc {
		return 8
	}
	return 6.5
}

// breadth returns how many pixels an event marker and its count label extend right of its center.
func (m *Mark) breadth() float64 {
	if m.More == 0 {
		return m.half()
	}
	return m.half() + 4 + 7*float64(len(m.number()))
}

// merged merges event markers of the same kind that fall in the same time bucket. part is the
// bucket length, and 0 disables merging. The markers must be sorted by time.
func merged(marks []Mark, part time.Duration) []Mark {
	if part == 0 {
		return marks
	}
	var list []Mark
	for _, m := range marks {
		i := len(list) - 1
		for i >= 0 && list[i].At/part == m.At/part && list[i].Kind != m.Kind {
			i--
		}
		if i < 0 || list[i].At/part != m.At/part {
			list = append(list, m)
			continue
		}
		list[i].More += 1 + m.More
		list[i].Last = max(m.At, m.Last)
		list[i].Pod = ""
	}
	return list
}

// fewMarks reduces the number of event markers to most, if possible, by merging markers that are
// close in time. It uses the shortest time buckets that suffice.
func fewMarks(marks []Mark, most int) []Mark {
	few := marks
	for _, step := range steps {
		if len(few) <= most {
			break
		}
		few = merged(marks, step)
	}
	return few
}

// laid returns a lane's event markers and their x positions at the given chart width. A marker that
// would cover a marker of another kind is shifted to the right. Overlapping markers of the same
// kind are merged and shown with a count, using the shortest time buckets that make them fit. The
// HTML page's script uses the same algorithm.
func (l *Lane) laid(end time.Duration, width float64) (marks []Mark, places []float64) {
	for _, step := range append([]time.Duration{0}, steps...) {
		marks = merged(l.Marks, step)
		var shift float64
		if places, shift = l.places(marks, end, width); shift <= l.mostShift() {
			break
		}
	}
	return marks, places
}

// mostShift returns how many pixels an event marker may be moved to avoid an overlap: enough to fit
// one symbol of each other kind in the lane.
func (l *Lane) mostShift() float64 {
	var kinds []MarkKind
	for i := range l.Marks {
		if !slices.Contains(kinds, l.Marks[i].Kind) {
			kinds = append(kinds, l.Marks[i].Kind)
		}
	}
	return float64(2 + 16*max(0, len(kinds)-1))
}

// places returns non-overlapping x positions for event markers, and the largest distance by which a
// marker had to be moved to the right.
func (l *Lane) places(marks []Mark, end time.Duration, width float64) (places []float64, shift float64) {
	places = make([]float64, len(marks))
	free := -width
	for i := range marks {
		m := &marks[i]
		at := float64(fraction(m.At, end)*width) + float64(l.behind(m, end))
		places[i] = max(at, free+m.half())
		shift = max(shift, places[i]-at)
		free = places[i] + m.breadth()
	}
	edge := width + gutter
	for i := len(marks) - 1; i >= 0; i-- {
		places[i] = min(places[i], edge-marks[i].breadth())
		edge = places[i] - marks[i].half()
	}
	return places, shift
}

// behind returns how many pixels to move an event marker to the right, so that it does not hide a
// pod's bar that ends just before the event.
func (l *Lane) behind(m *Mark, end time.Duration) int {
	for i := range l.Spans {
		switch s := &l.Spans[i]; s.Kind {
		case Delay, Suspended, Terminating: // these spans belong to the Job, not to a pod
		default:
			if s.From < m.At && s.To <= m.At && m.At-s.To <= end/100 {
				return 11
			}
		}
	}
	return 0
}
