package kubectl

import (
	"fmt"
	"math"
	"slices"
	"time"
)

// These are the duration units above an hour. A day is always 24 hours and a year always 365 days.
const (
	day  = 24 * time.Hour
	year = 365 * day
)

// scale is a format for durations up to the limit in the field below. A duration is printed in
// multiples of unit, as in "5m". If rest is not 0, the remainder follows in that unit: "5m30s".
type scale struct{ below, unit, rest time.Duration }

// humanScales reproduces apimachinery's duration.HumanDuration. shortScales reproduces kubectl 1.2,
// which printed a single unit. Both lists are sorted by upper limit.
var (
	humanScales = []scale{
		{2 * time.Minute, time.Second, 0}, {10 * time.Minute, time.Minute, time.Second}, {3 * time.Hour, time.Minute, 0},
		{8 * time.Hour, time.Hour, time.Minute}, {2 * day, time.Hour, 0}, {8 * day, day, time.Hour},
		{2 * year, day, 0}, {8 * year, year, day}, {math.MaxInt64, year, 0},
	}
	shortScales = []scale{
		{time.Minute, time.Second, 0}, {time.Hour, time.Minute, 0}, {day, time.Hour, 0}, {364 * day, day, 0}, {math.MaxInt64, year, 0},
	}
)

var unitNames = map[time.Duration]string{time.Second: "s", time.Minute: "m", time.Hour: "h", day: "d", year: "y"}

// HumanDuration formats d as in kubectl's AGE column, with at most two units: "119s", "2m",
// "5m30s", "47h", "7d23h". A negative duration is "0s" if it is shorter than two seconds, and
// otherwise "<invalid>".
func HumanDuration(d time.Duration) string { return inScale(d, humanScales) }

// inScale formats d with the first format whose limit exceeds d. It omits a remainder of zero.
func inScale(d time.Duration, scales []scale) string {
	if d <= -2*time.Second {
		return "<invalid>"
	}
	d = min(max(d, 0), math.MaxInt64-1)
	s := scales[slices.IndexFunc(scales, func(s scale) bool { return d < s.below })]
	text := fmt.Sprint(int64(d/s.unit), unitNames[s.unit])
	if s.rest == 0 || d%s.unit < s.rest {
		return text
	}
	return text + fmt.Sprint(int64(d%s.unit/s.rest), unitNames[s.rest])
}

// since formats the time from t to now, or returns "<unknown>" if t is zero.
func since(now, t time.Time) string {
	if t.IsZero() {
		return "<unknown>"
	}
	return HumanDuration(now.Sub(t))
}
