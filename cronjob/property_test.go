package cronjob_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/robfig/cron/v3"
	"pgregory.net/rapid"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/k8s/zones"
)

// zoneNames lists a selection of time zones with notable clock changes, followed by all time zones.
var zoneNames = func() []string {
	odd := []string{
		"America/New_York", "Europe/Berlin", "Australia/Lord_Howe", "America/Havana", "America/Sao_Paulo", "Pacific/Apia", "Pacific/Kwajalein",
		"Africa/Casablanca", "Asia/Gaza", "Asia/Beirut", "Antarctica/Troll", "America/Scoresbysund", "Asia/Kathmandu", "America/Caracas", "Africa/Monrovia",
	}
	all := zones.Names()
	slices.Sort(all)
	return append(odd, all...)
}()

func drawField(t *rapid.T, low, high int, names ...string) string {
	number := func() string {
		n := rapid.IntRange(low, high).Draw(t, "number")
		if len(names) > 0 && rapid.Bool().Draw(t, "by name") {
			return names[n-low]
		}
		return strconv.Itoa(n)
	}
	part := func() string {
		switch rapid.IntRange(0, 5).Draw(t, "form") {
		case 0:
			return "*"
		case 1:
			return fmt.Sprintf("*/%d", rapid.IntRange(1, high).Draw(t, "step"))
		case 2:
			a := rapid.IntRange(low, high).Draw(t, "low")
			return fmt.Sprintf("%d-%d", a, rapid.IntRange(a, high).Draw(t, "high"))
		case 3:
			return fmt.Sprintf("%d/%d", rapid.IntRange(low, high).Draw(t, "low"), rapid.IntRange(1, high).Draw(t, "step"))
		}
		return number()
	}
	parts := []string{part()}
	for rapid.IntRange(0, 3).Draw(t, "more") == 0 {
		parts = append(parts, part())
	}
	return strings.Join(parts, ",")
}

func drawSchedule(t *rapid.T) string {
	day, month, weekday := "*", "*", "*"
	if rapid.IntRange(0, 2).Draw(t, "days") == 0 {
		day = drawField(t, 1, 31)
	}
	if rapid.IntRange(0, 4).Draw(t, "months") == 0 {
		month = drawField(t, 1, 12, "jan", "FEB", "Mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
	}
	if rapid.IntRange(0, 2).Draw(t, "weekdays") == 0 {
		weekday = drawField(t, 0, 6, "sun", "MON", "Tue", "wed", "thu", "fri", "sat")
	}
	return strings.Join([]string{drawField(t, 0, 59), drawField(t, 0, 23), day, month, weekday}, " ")
}

// drawMoment returns a random time from about 1971 to about 2098. The time is often within 30 hours of a
// clock change in z.
func drawMoment(t *rapid.T, z *zones.Zone) time.Time {
	at := time.Unix(rapid.Int64Range(1<<25, 4_040_000_000).Draw(t, "moment"), 0).In(z.Location)
	if rapid.Bool().Draw(t, "near a clock change") {
		if shift, by := zones.NextShift(at, at.AddDate(30, 0, 0)); by != 0 {
			at = shift.Add(time.Duration(rapid.IntRange(-30*60, 30*60).Draw(t, "minutes from it")) * time.Minute)
		}
	}
	return at.Add(time.Duration(rapid.IntRange(0, 999).Draw(t, "ms")) * time.Millisecond)
}

// TestNextIsTheLibrarys compares Next with the cron library that Kubernetes uses. Next has its own fast path,
// and falls back to the library near clock changes.
func TestNextIsTheLibrarys(t *testing.T) {
	// The library does not advance here, because the clocks have just gone back from 03:45 to 02:45.
	compareNext(t, "* 3 * * *", "Pacific/Chatham", time.Date(2009, 4, 4, 14, 0, 0, 0, time.UTC))
	rapid.Check(t, func(t *rapid.T) {
		zone := rapid.SampledFrom(zoneNames).Draw(t, "zone")
		z, err := zones.Load(zone)
		if err != nil {
			t.Fatal(err)
		}
		compareNext(t, drawSchedule(t), zone, drawMoment(t, z))
	})
}

// compareNext compares the five scheduled times after at with the library's results.
func compareNext(t rapid.TB, text, zone string, at time.Time) {
	z, err := zones.Load(zone)
	if err != nil {
		t.Fatal(err)
	}
	s, err := cronjob.ParseSchedule(text, zone)
	if err != nil {
		t.Fatal(err)
	}
	parsed, err := cron.ParseStandard(text)
	if err != nil {
		t.Fatal(err)
	}
	library := parsed.(*cron.SpecSchedule)
	library.Location = z.Location
	for range 5 {
		if len(z.DayGaps) > 0 && at.Before(z.DayGaps[0]) {
			return // the library can hang if the zone skips a whole day
		}
		next := s.Next(at)
		if want := library.Next(at); !want.IsZero() && !want.After(at) { // the library's Next did not advance
			if !next.After(at) {
				t.Fatalf("%s in %s after %s: %s", text, zone, at, next)
			}
		} else if !next.Equal(want) {
			t.Fatalf("%s in %s after %s: %s, and the library says %s", text, zone, at, next, want)
		}
		if next.IsZero() {
			return
		}
		at = next
	}
}

// walkField parses one cron field, independently of the code under test. It returns the numbers that the
// field matches, and whether the field contains "*" or "*/1".
func walkField(field string, low, high int, names string) (wanted map[int]bool, star bool) {
	number := func(text string) int {
		if i := strings.Index(names, strings.ToLower(text)); len(text) == 3 && i >= 0 {
			return low + i/3
		}
		n, _ := strconv.Atoi(text)
		return n
	}
	wanted = map[int]bool{}
	for _, part := range strings.Split(field, ",") {
		numbers, stepText, stepped := strings.Cut(part, "/")
		step := 1
		if stepped {
			step = number(stepText)
		}
		first, last := low, high
		if a, b, isRange := strings.Cut(numbers, "-"); isRange {
			first, last = number(a), number(b)
		} else if numbers == "*" {
			star = star || step == 1
		} else if first = number(numbers); !stepped {
			last = first
		}
		for n := first; n <= last; n += step {
			wanted[n] = true
		}
	}
	return wanted, star
}

// walkSlots returns the times between from and to, both excluded, that match the schedule. It tests every
// minute, in from's time zone.
func walkSlots(text string, from, to time.Time) []time.Time {
	f := strings.Fields(text)
	minutes, _ := walkField(f[0], 0, 59, "")
	hours, _ := walkField(f[1], 0, 23, "")
	days, anyDay := walkField(f[2], 1, 31, "")
	months, _ := walkField(f[3], 1, 12, "janfebmaraprmayjunjulaugsepoctnovdec")
	weekdays, anyWeekday := walkField(f[4], 0, 6, "sunmontuewedthufrisat")
	var slots []time.Time
	for at := from.Truncate(time.Minute).Add(time.Minute); at.Before(to); at = at.Add(time.Minute) {
		day, weekday := days[at.Day()], weekdays[int(at.Weekday())]
		onDay := day || weekday
		if anyDay || anyWeekday {
			onDay = day && weekday
		}
		if minutes[at.Minute()] && hours[at.Hour()] && months[int(at.Month())] && onDay {
			slots = append(slots, at)
		}
	}
	return slots
}

// TestNextAgainstAWalk compares Slots with a minute-by-minute search over up to three days. If the cron
// library skips a matching time because of a clock change, Slots must still list that time.
func TestNextAgainstAWalk(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		zone := rapid.SampledFrom(zoneNames).Draw(t, "zone")
		z, err := zones.Load(zone)
		if err != nil {
			t.Fatal(err)
		}
		text := drawSchedule(t)
		from := drawMoment(t, z).Truncate(time.Minute)
		if _, offset := from.Zone(); offset%60 != 0 {
			return // the UTC offset is not a whole number of minutes, as in Liberia until 1972
		}
		to := from.Add(time.Duration(rapid.IntRange(1, 72).Draw(t, "hours")) * time.Hour)
		c := newCronJob(schedule(text), inZone(zone))
		c.CreationTimestamp = time.Time{}
		slots, err := cronjob.Controller{}.Slots(c, cronjob.Interval{From: from, To: to})
		if err != nil {
			if strings.Contains(err.Error(), cronjob.ErrNoSlots.Error()) {
				return
			}
			t.Fatal(err)
		}
		var got []string
		for s := range slots {
			if s.Outcome == cronjob.SlotIsLeftOut && !shows(s.Time, z) {
				continue // this local time does not exist, so walkSlots cannot find it
			}
			if s.Stray {
				continue // this time does not match the schedule, so walkSlots cannot find it
			}
			got = append(got, s.Time.In(z.Location).Format(time.RFC3339))
		}
		var want []string
		for _, at := range walkSlots(text, from.Add(-time.Minute), to) {
			want = append(want, at.Format(time.RFC3339))
		}
		if !isAffectedBy(text) {
			return // Slots may omit skipped times if the schedule fires in every hour
		}
		slices.Sort(got)
		slices.Sort(want)
		if !slices.Equal(got, want) {
			t.Fatalf("%s in %s from %s to %s:\n%s\nand the walk finds\n%s", text, zone, from, to, strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	})
}

func inZone(name string) change { return zone(name) }

// shows reports whether t has the same date and time of day in z as in its own location.
func shows(t time.Time, z *zones.Zone) bool {
	return t.In(z.Location).Format(time.DateTime) == t.Format(time.DateTime)
}

// isAffectedBy reports whether a clock change by whole hours can affect the schedule. That is the case unless
// the schedule fires in every hour.
func isAffectedBy(text string) bool {
	hours, _ := walkField(strings.Fields(text)[1], 0, 23, "")
	return len(hours) < 24
}

// TestNextReturns checks that Next neither hangs nor fails to advance near the clock changes from 1970 to
// 2029. It covers a sample of the time zones, and every zone that has skipped a whole day.
func TestNextReturns(t *testing.T) {
	for i, name := range zoneNames {
		z, err := zones.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		if i%16 > 0 && i > 15 && len(z.DayGaps) == 0 {
			continue
		}
		var schedules []cronjob.Schedule
		for _, text := range []string{"0 0 30 12 *", "30 12 * * 1", "15 3 31 * *", "0 12 * * 0-6/2"} {
			s, err := cronjob.ParseSchedule(text, name)
			if err != nil {
				t.Fatal(err)
			}
			schedules = append(schedules, s)
		}
		end := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
		for at, by := zones.NextShift(time.Unix(0, 0).In(z.Location), end); by != 0; at, by = zones.NextShift(at, end) {
			for _, s := range schedules {
				for _, before := range []time.Duration{49 * time.Hour, 24 * time.Hour, time.Minute} {
					if next := s.Next(at.Add(-before)); !next.IsZero() && !next.After(at.Add(-before)) {
						t.Fatalf("%s in %s after %s: %s", s, name, at.Add(-before), next)
					}
				}
			}
		}
	}
}
