package sweep

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/workload"
)

// mostLabels is the maximum number of labels on a chart's x-axis.
const mostLabels = 16

// xAxis is the layout of a chart's x-axis.
type xAxis struct {
	title string
	ticks []tick   // from left to right
	every int      // the distance from one labeled tick to the next
	key   []string // the meaning of each label, if the values are too long to be labels
}

// tick is a value on a chart's x-axis.
type tick struct {
	index int // in Axis.Values
	label string
	at    float64 // from 0 at the left to 1 at the right
}

// newXAxis lays out the first of the axes, so that no two labels touch.
func newXAxis(axes []Axis) xAxis {
	if len(axes) == 0 {
		return xAxis{ticks: []tick{{at: 0.5}}}
	}
	a := axes[0]
	x := xAxis{title: a.Field, every: (len(a.Values) + mostLabels - 1) / mostLabels}
	for i, value := range a.Values {
		x.ticks = append(x.ticks, tick{index: i, label: value, at: 0.5})
	}
	switch numbers, ok := numbersOf(a); {
	case len(a.Values) < 2:
	case ok:
		x.placeNumbers(numbers)
	default:
		x.placeNames()
	}
	for x.labelsTouch() {
		x.every++
	}
	return x
}

// numbersOf returns the values of an axis as numbers, or false if one is not a finite number.
func numbersOf(a Axis) ([]float64, bool) {
	numbers := make([]float64, len(a.Values))
	for i, text := range a.Values {
		n, err := parseNumber(a.Field, text)
		if err != nil || math.IsNaN(n) || math.IsInf(n, 0) {
			return nil, false
		}
		numbers[i] = n
	}
	return numbers, true
}

// parseNumber returns the size of a field's value, such as 3, 10% or 5m.
func parseNumber(field, text string) (float64, error) {
	switch field {
	case FailureField:
		p, err := workload.ParseProbability(text)
		return float64(p), err
	case CheckpointField:
		d, err := legible.ParseDuration(text)
		return float64(d), err
	}
	return strconv.ParseFloat(text, 64)
}

// placeNumbers sorts the ticks. It places them to scale, unless their labels would then touch.
func (x *xAxis) placeNumbers(numbers []float64) {
	slices.SortStableFunc(x.ticks, func(a, b tick) int { return cmp.Compare(numbers[a.index], numbers[b.index]) })
	lo, hi := slices.Min(numbers), slices.Max(numbers)
	for i, t := range x.ticks {
		x.ticks[i].at = (numbers[t.index] - lo) / cmp.Or(hi-lo, 1)
	}
	if !x.labelsTouch() {
		return
	}
	if moved := x.spaceEvenly(); moved {
		x.title += " (not to scale)"
	}
}

// placeNames spaces the ticks evenly. A reader cannot infer a name from its neighbors, so names
// that do not fit are numbered and listed in the key.
func (x *xAxis) placeNames() {
	x.title += " (in the given order, not to scale)"
	x.spaceEvenly()
	if x.every == 1 && !x.labelsTouch() {
		return
	}
	for i, t := range x.ticks {
		x.ticks[i].label = fmt.Sprint("#", i+1)
		x.key = append(x.key, x.ticks[i].label+": "+t.label)
	}
}

// spaceEvenly puts the ticks at equal distances, and reports whether one moved by more than a pixel.
func (x *xAxis) spaceEvenly() (moved bool) {
	for i, t := range x.ticks {
		even := float64(i) / float64(len(x.ticks)-1)
		moved = moved || math.Abs(across(even)-across(t.at)) > 1
		x.ticks[i].at = even
	}
	return moved
}

// labelsTouch reports whether two neighboring labels have too little space between them.
func (x *xAxis) labelsTouch() bool {
	for i := x.every; i < len(x.ticks); i += x.every {
		a, b := x.ticks[i-x.every], x.ticks[i]
		if across(b.at)-across(a.at) < textWidth(a.label+" "+b.label)/2 {
			return true
		}
	}
	return false
}
