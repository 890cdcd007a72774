package timeline

import (
	"slices"

	"github.com/jobsim/jobsim/internal/text/legible"
)

// containerPrefix starts the name of a container's lane, as in "- proxy".
const containerPrefix = "- "

// byContainer gives each named container its own lane, below the lane of its pod, index or Job.
// The containers are in the order in which they started.
func byContainer(lanes []Lane) []Lane {
	var split []Lane
	for _, lane := range lanes {
		own, rest := partition(lane.Spans, func(s Span) bool { return s.Container != "" })
		if len(rest) > 0 {
			lane.Spans, lane.Rows = own, renumberRows(own)
		}
		split = append(split, lane)
		for len(rest) > 0 {
			name := rest[0].Container
			own, rest = partition(rest, func(s Span) bool { return s.Container != name })
			split = append(split, Lane{Name: containerPrefix + name, Pods: lane.Pods, Spans: own, Rows: renumberRows(own)})
		}
	}
	return split
}

// renumberRows moves the bars up so that no row is empty, and returns the number of rows.
func renumberRows(spans []Span) int {
	rows := legible.Each(spans, func(s Span) int { return s.Row })
	slices.Sort(rows)
	rows = slices.Compact(rows)
	for i := range spans {
		spans[i].Row, _ = slices.BinarySearch(rows, spans[i].Row)
	}
	return max(1, len(rows))
}
