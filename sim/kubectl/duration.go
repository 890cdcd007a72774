package kubectl

import (
	"fmt"
	"math"
	"slices"
	"time"
)

// The units beyond hours. A year is always 365 days, and a day 24 hours.
const (
	day  = 24 * time.Hour
	year = 365 * day
)

// scale is how durations below a limit are written: in units and, unless rest is 0, what is left
// of one in smaller ones.
type scale struct{ below, unit, rest time.Duration }

// humanScales are those of apimachinery's duration.HumanDuration, and shortScales those of kubectl
// 1.2, with one unit. Each begins where the one before ends.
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

// inScale writes d as its scale has it. A rest of nothing is left out.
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

// since writes how long ago t was, or "<unknown>" for a time that is not set.
func since(now, t time.Time) string {
	if t.IsZero() {
		return "<unknown>"
	}
	return HumanDuration(now.Sub(t))
}
