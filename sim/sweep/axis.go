package sweep

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim/internal/text/legible"
)

// Axis is a parameter that a [Sweep] varies, with the values to try. The parameter is either a
// field of the Job or the probability that a container fails.
type Axis struct {
	// Field names the parameter to vary. It is [FailureField], [CheckpointField] or the path of a field in
	// the Job's manifest, such as spec.template.spec.activeDeadlineSeconds. The prefix "spec."
	// may be omitted. A path may end in a map key, as in template.spec.nodeSelector.pool. The
	// names "limit", "deadline" and "restartPolicy" are short for backoffLimit,
	// activeDeadlineSeconds and template.spec.restartPolicy.
	Field string `json:"field"`
	// Values are the values to try, written as in a manifest.
	Values []string `json:"values"`
}

// Setting assigns one value to a field of the Job, or to the probability that a container fails.
// [Scenario.With] applies it.
type Setting struct {
	// Field names the parameter to set, such as backoffLimit. It has the syntax of [Axis.Field].
	Field string `json:"field"`
	// Value is the value to assign, written as in a manifest.
	Value string `json:"value"`
}

func (s Setting) String() string { return s.Field + "=" + s.Value }

// ParseSetting parses text of the form FIELD=VALUE, such as backoffLimit=3.
func ParseSetting(text string) (Setting, error) {
	field, value, ok := strings.Cut(text, "=")
	if !ok || field == "" || value == "" {
		return Setting{}, legible.Invalid("value", text, errors.New("must be FIELD=VALUE, such as backoffLimit=3"))
	}
	return Setting{Field: field, Value: value}, nil
}

// axisWanted describes the syntax of ParseAxis, for error messages.
const axisWanted = "must be FIELD=VALUES, where VALUES is a comma-separated list of values and ascending ranges: 1,2,4 or 0..10 or 60..600/60"

// maxPoints is the maximum number of combinations of axis values in a sweep.
const maxPoints = 10_000

// ParseAxis parses FIELD=VALUES, where VALUES is a comma-separated list. An item is a value or
// an inclusive range of integers with an optional step: parallelism=1,2,4, backoffLimit=0..10,
// activeDeadlineSeconds=60..600/60.
func ParseAxis(text string) (Axis, error) {
	setting, err := ParseSetting(text)
	if err != nil {
		return Axis{}, legible.Invalid("value", text, errors.New(axisWanted))
	}
	a := Axis{Field: setting.Field}
	for item := range strings.SplitSeq(setting.Value, ",") {
		values, err := parseItem(item)
		if err != nil {
			return Axis{}, legible.Invalid("value", text, err)
		}
		a.Values = append(a.Values, values...)
	}
	if len(a.Values) > maxPoints {
		return Axis{}, legible.Invalid("value", text, fmt.Errorf("must have at most %d values", maxPoints))
	}
	seen := slices.Clone(a.Values)
	slices.Sort(seen)
	if len(slices.Compact(seen)) < len(a.Values) {
		return Axis{}, legible.Invalid("value", text, errors.New("a value is given more than once"))
	}
	return a, nil
}

// parseItem parses a single value, or expands a range of integers.
func parseItem(item string) ([]string, error) {
	from, to, isRange := strings.Cut(item, "..")
	if !isRange {
		if item == "" {
			return nil, fmt.Errorf("%s", axisWanted)
		}
		return []string{item}, nil
	}
	to, by, hasStep := strings.Cut(to, "/")
	if !hasStep {
		by = "1"
	}
	lo, errLo := strconv.ParseInt(from, 10, 64)
	hi, errHi := strconv.ParseInt(to, 10, 64)
	step, errStep := strconv.ParseInt(by, 10, 64)
	switch {
	case errLo != nil || errHi != nil || errStep != nil || step < 1:
		return nil, fmt.Errorf("%q: %s", item, axisWanted)
	case hi < lo:
		return nil, fmt.Errorf("%q: a range must be ascending", item)
	case uint64(hi-lo)/uint64(step) >= maxPoints:
		return nil, fmt.Errorf("%q: must have at most %d values", item, maxPoints)
	}
	values := []string{strconv.FormatInt(lo, 10)}
	for hi-lo >= step {
		lo += step
		values = append(values, strconv.FormatInt(lo, 10))
	}
	return values, nil
}

// grid returns the settings for every combination of axis values, with the last axis changing
// fastest. Without axes, it returns one combination with no settings.
func grid(axes []Axis) [][]Setting {
	points := [][]Setting{nil}
	for _, a := range axes {
		var next [][]Setting
		for _, before := range points {
			for _, value := range a.Values {
				next = append(next, append(slices.Clone(before), Setting{a.Field, value}))
			}
		}
		points = next
	}
	return points
}

// checkAxes returns an error if there are too many axes or combinations, or if an axis is empty or
// repeated.
func checkAxes(axes []Axis) error {
	if len(axes) > 2 {
		return fmt.Errorf("%d parameters are varied: at most two are allowed", len(axes))
	}
	points := 1
	for i, a := range axes {
		if len(a.Values) == 0 {
			return fmt.Errorf("%s: must have at least one value", legible.Line(a.Field))
		}
		if i > 0 && jobPath(a.Field) == jobPath(axes[0].Field) {
			return fmt.Errorf("%s: the field is given twice", legible.Line(a.Field))
		}
		points *= min(len(a.Values), maxPoints+1)
	}
	if points > maxPoints {
		return fmt.Errorf("%d combinations of values: at most %d are allowed", points, maxPoints)
	}
	return nil
}
