package timeline

import (
	"fmt"
	"slices"
	"time"
)

// pileLabel returns the label for the start of a restart back-off that follows several failed runs in one place, such as
// "2 failures". It returns "" for other spans, and if the label does not fit beside the span's own label. width is the
// span's width in pixels. Runs are in one place if neither a run nor a pause between them is longer than grain.
func (l *Lane) pileLabel(wait *Span, width float64, grain time.Duration) string {
	if wait.Kind != CrashLoop || wait.Pod == "" { // a bar without a pod stands for several spans
		return ""
	}
	failures, from := 0, wait.From
	for _, s := range slices.Backward(l.Spans) {
		isAdjacent := s.Row == wait.Row && s.To <= wait.From && s.To >= from-grain
		if !isRun(s.Kind) || !isAdjacent || s.To-s.From > grain {
			continue
		}
		if s.Kind != RunFailed || s.Pod != wait.Pod {
			return ""
		}
		failures, from = failures+1, s.From
	}
	for _, label := range []string{fmt.Sprintf("%d failures", failures), fmt.Sprintf("%d runs", failures)} {
		if failures > 1 && 2*labelWidth(label)+labelWidth(wait.Label) <= width { // the span's own label is centered
			return label
		}
	}
	return ""
}
