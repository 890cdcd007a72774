package cronjob_test

import (
	"iter"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/cronjob"
)

// interval parses "FROM TO", where both times are in RFC 3339 format without seconds.
func interval(t testing.TB, text string) cronjob.Interval {
	t.Helper()
	var ends [2]time.Time
	for i, word := range strings.Fields(text) {
		var err error
		ends[i], err = time.Parse("2006-01-02T15:04Z07:00", word)
		require.NoError(t, err)
	}
	return cronjob.Interval{From: ends[0], To: ends[1]}
}

// slotWords calls Slots and formats each slot (scheduled time) as its day and time, such as "01T03:00". It appends
// ":OUTCOME" if the slot gets no Job, or "+DELAY" if the Job's delay is not the usual 100 ms. A "*" marks the second
// occurrence of a local time (Slot.Repeated). A "!" marks a time that does not match the schedule (Slot.Stray).
func slotWords(t testing.TB, c *cronjob.CronJob, during cronjob.Interval, outages ...cronjob.Interval) string {
	t.Helper()
	slots, err := cronjob.Controller{}.Slots(c, during, outages...)
	require.NoError(t, err)
	return shownSlots(t, slots)
}

func shownSlots(t testing.TB, slots iter.Seq[cronjob.Slot]) string {
	t.Helper()
	var words []string
	for s := range slots {
		word := s.Time.Format("02T15:04")
		if s.Outcome != cronjob.SlotRuns {
			word += ":" + string(s.Outcome)
			assert.Zero(t, s.Start)
		} else if late := s.Start.Sub(s.Time); late != 100*time.Millisecond {
			word += "+" + late.String()
		}
		if s.Repeated {
			word += "*"
		}
		if s.Stray {
			word += "!"
		}
		words = append(words, word)
	}
	return strings.Join(words, " ")
}

func TestSlots(t *testing.T) {
	const day = "2026-01-01T00:00Z 2026-01-01T04:01Z"
	spring, autumn := "2026-03-07T12:00Z 2026-03-09T12:00Z", "2026-10-31T12:00Z 2026-11-02T12:00Z"
	for _, c := range []struct {
		why     string
		changes []change
		during  string
		outages []string
		want    string
	}{
		{
			why:    "slots start after the CronJob's creation",
			during: day,
			want:   "01T01:00 01T02:00 01T03:00 01T04:00",
		},
		{
			why:    "the range includes From and excludes To",
			during: "2026-01-05T00:00Z 2026-01-05T02:00Z",
			want:   "05T00:00 05T01:00",
		},
		{
			why:    "an empty range has no slots",
			during: "2026-01-01T04:00Z 2026-01-01T04:00Z",
			want:   "",
		},
		{
			why:    "a range that ends before it starts has no slots",
			during: "2026-01-02T04:00Z 2026-01-01T04:00Z",
			want:   "",
		},
		{
			why:     "no slot of a suspended CronJob gets a Job",
			changes: []change{suspended},
			during:  day,
			want:    "01T01:00:Suspended 01T02:00:Suspended 01T03:00:Suspended 01T04:00:Suspended",
		},
		{
			why:     "every slot misses a deadline of 0",
			changes: []change{deadline(0)},
			during:  day,
			want:    "01T01:00:MissedDeadline 01T02:00:MissedDeadline 01T03:00:MissedDeadline 01T04:00:MissedDeadline",
		},
		{
			why:     "every slot meets a deadline of 1 s",
			changes: []change{deadline(1)},
			during:  day,
			want:    "01T01:00 01T02:00 01T03:00 01T04:00",
		},
		{
			why:     "only the latest slot gets a Job after an outage",
			during:  day,
			outages: []string{"2026-01-01T00:30Z 2026-01-01T03:20Z"},
			want:    "01T01:00:Superseded 01T02:00:Superseded 01T03:00+20m0s 01T04:00",
		},
		{
			why:     "the slots of an outage get no Job if all their deadlines have passed",
			changes: []change{deadline(900)},
			during:  day,
			outages: []string{"2026-01-01T00:30Z 2026-01-01T03:20Z"},
			want:    "01T01:00:MissedDeadline 01T02:00:MissedDeadline 01T03:00:MissedDeadline 01T04:00",
		},
		{
			why:     "an earlier slot of an outage is superseded, unless it is past its deadline",
			changes: []change{deadline(4900)},
			during:  day,
			outages: []string{"2026-01-01T00:30Z 2026-01-01T03:20Z"},
			want:    "01T01:00:MissedDeadline 01T02:00:Superseded 01T03:00+20m0s 01T04:00",
		},
		{
			why:     "two adjacent outages count as one",
			during:  day,
			outages: []string{"2026-01-01T02:30Z 2026-01-01T03:20Z", "2026-01-01T00:30Z 2026-01-01T02:30Z"},
			want:    "01T01:00:Superseded 01T02:00:Superseded 01T03:00+20m0s 01T04:00",
		},
		{
			why:     "a controller that comes back exactly at a slot creates the Job without delay",
			during:  day,
			outages: []string{"2026-01-01T02:30Z 2026-01-01T03:00Z"},
			want:    "01T01:00 01T02:00 01T03:00+0s 01T04:00",
		},
		{
			why:     "a slot after the range supersedes the missed slots if the outage lasts until then",
			during:  day,
			outages: []string{"2026-01-01T02:30Z 2026-01-02T03:00Z"},
			want:    "01T01:00 01T02:00 01T03:00:Superseded 01T04:00:Superseded",
		},
		{
			why:     "@every counts from the CronJob's creation",
			changes: []change{schedule("@every 90m")},
			during:  day,
			want:    "01T01:30 01T03:00",
		},
		{
			why:     "@every still counts from the creation two days later",
			changes: []change{schedule("@every 90m")},
			during:  "2026-01-03T00:00Z 2026-01-03T04:00Z",
			want:    "03T00:00 03T01:30 03T03:00",
		},
		{
			why:     "@every counts from lastScheduleTime if it is set",
			changes: []change{schedule("@every 90m"), last(t, "2026-01-01T00:20:00Z")},
			during:  day,
			want:    "01T01:50 01T03:20",
		},
		{
			why:     "an outage does not shift @every slots",
			changes: []change{schedule("@every 90m")},
			during:  "2026-01-01T00:00Z 2026-01-01T06:00Z",
			outages: []string{"2026-01-01T00:30Z 2026-01-01T04:00Z"},
			want:    "01T01:30:Superseded 01T03:00+1h0m0s 01T04:30",
		},
		{
			why:     "@every gets no Job if the deadline is shorter than the interval",
			changes: []change{schedule("@every 90m"), deadline(600)},
			during:  day,
			want:    "01T01:30:MissedDeadline 01T03:00:MissedDeadline",
		},
		{
			why:     "only the first slot of a minute gets a Job, because the others would have the same name",
			changes: []change{schedule("@every 20s")},
			during:  "2026-01-01T00:00Z 2026-01-01T00:02Z",
			want:    "01T00:00 01T00:00:NameTaken 01T00:01 01T00:01:NameTaken 01T00:01:NameTaken",
		},
		{
			why:     "02:30 does not exist when daylight saving time starts",
			changes: []change{schedule("30 2 * * *"), zone("America/New_York")},
			during:  spring,
			want:    "08T02:30:LeftOut 09T02:30",
		},
		{
			why:     "neither 02:00 nor 02:30 exists when daylight saving time starts",
			changes: []change{schedule("0,30 2,3 * * *"), zone("America/New_York")},
			during:  spring,
			want:    "08T02:00:LeftOut 08T02:30:LeftOut 08T03:00 08T03:30 09T02:00 09T02:30 09T03:00 09T03:30",
		},
		{
			why:     "01:30 runs twice when daylight saving time ends",
			changes: []change{schedule("30 1 * * *"), zone("America/New_York")},
			during:  autumn,
			want:    "01T01:30 01T01:30* 02T01:30",
		},
		{
			why:     "slots outside the repeated hour run once when daylight saving time ends",
			changes: []change{schedule("0 */6 * * *"), zone("America/New_York")},
			during:  autumn,
			want:    "31T12:00 31T18:00 01T00:00 01T06:00 01T12:00 01T18:00 02T00:00 02T06:00",
		},
		{
			why:     "an hourly schedule has no slot marked as left out when daylight saving time starts",
			changes: []change{schedule("0 * 8 3 *"), zone("America/New_York")},
			during:  "2026-03-08T05:30Z 2026-03-08T08:30Z",
			want:    "08T01:00 08T03:00 08T04:00",
		},
		{
			why:     "an hourly schedule has no slot marked as repeated when daylight saving time ends",
			changes: []change{schedule("0 * * * *"), zone("America/New_York")},
			during:  "2026-11-01T04:30Z 2026-11-01T07:30Z",
			want:    "01T01:00 01T01:00 01T02:00",
		},
		{
			why:     "the cron library skips an existing time when Lord Howe's clocks go forward",
			changes: []change{schedule("15 3 * * *"), zone("Australia/Lord_Howe")},
			during:  "2026-10-03T00:00Z 2026-10-05T00:00Z",
			want:    "04T03:15:LeftOut 05T03:15",
		},
		{
			why:     "the cron library skips an existing time when Lord Howe's clocks go back",
			changes: []change{schedule("15 2 * * *"), zone("Australia/Lord_Howe")},
			during:  "2026-04-04T00:00Z 2026-04-06T00:00Z",
			want:    "05T02:15:LeftOut 06T02:15",
		},
		{
			why:     "a half-hour clock change leaves out a slot of an hourly schedule",
			changes: []change{schedule("15 * * * *"), zone("Australia/Lord_Howe")},
			during:  "2026-10-03T14:00Z 2026-10-03T17:00Z",
			want:    "04T01:15 04T02:15:LeftOut 04T03:15",
		},
		{
			why: "the cron library skips the first of two midnights when Lisbon's clocks go back",
			changes: []change{
				schedule("0 */6 * * 0"),
				zone("Europe/Lisbon"),
				func(c *cronjob.CronJob) { c.CreationTimestamp = time.Time{} },
			},
			during: "1976-09-25T12:00Z 1976-09-26T12:00Z",
			want:   "26T00:00:LeftOut 26T00:00* 26T06:00",
		},
		{
			why:     "a schedule for Saturdays also fires on a Sunday that has no midnight",
			changes: []change{schedule("0 */2 * * 6"), zone("America/Havana")},
			during:  "2026-03-08T02:00Z 2026-03-09T12:00Z",
			want:    "07T22:00 08T02:00!",
		},
		{
			why:     "a nonexistent time is left out even while the CronJob is suspended",
			changes: []change{schedule("30 2 * * *"), zone("Europe/Berlin"), suspended},
			during:  "2026-03-28T12:00Z 2026-03-30T12:00Z",
			want:    "29T02:30:LeftOut 30T02:30:Suspended",
		},
		{
			why: "a slot is left out if its time zone skips the whole day",
			changes: []change{
				schedule("0 12 * * *"),
				zone("Pacific/Apia"),
				func(c *cronjob.CronJob) { c.CreationTimestamp = time.Time{} },
			},
			during: "2011-12-29T00:00Z 2012-01-01T00:00+14:00",
			want:   "29T12:00 30T12:00:LeftOut 31T12:00",
		},
	} {
		var outages []cronjob.Interval
		for _, o := range c.outages {
			outages = append(outages, interval(t, o))
		}
		assert.Equal(t, c.want, slotWords(t, newCronJob(c.changes...), interval(t, c.during), outages...), c.why)
	}
}

func TestSlotsAfterAnOutage(t *testing.T) {
	const morning = "2026-01-01T00:00Z 2026-01-01T04:30Z"
	hourlyInterval := both(schedule("@every 1h"), deadline(5000))
	for _, c := range []struct {
		why                  string
		change               change
		during, outage, want string
	}{
		{
			why:    "an empty outage causes no sync",
			change: both(),
			during: morning,
			outage: "2026-01-01T03:00Z 2026-01-01T03:00Z",
			want:   "01T01:00 01T02:00 01T03:00 01T04:00",
		},
		{
			why:    "an outage that starts exactly at a slot delays that slot's Job",
			change: both(),
			during: morning,
			outage: "2026-01-01T03:00Z 2026-01-01T03:10Z",
			want:   "01T01:00 01T02:00 01T03:00+10m0s 01T04:00",
		},
		{
			why:    "all slots are superseded if the outage lasts far beyond the range",
			change: schedule("* * * * *"),
			during: "2026-01-01T00:00Z 2026-01-01T00:03Z",
			outage: "2026-01-01T00:00Z 9026-01-01T00:00Z",
			want:   "01T00:01:Superseded 01T00:02:Superseded",
		},
		{
			why:    "the controller's estimate misses unevenly spaced slots",
			change: schedule("0 1,2 * * *"),
			during: "2026-01-01T00:00Z 2026-01-02T03:00Z",
			outage: "2026-01-01T00:30Z 2026-01-01T05:00Z",
			want:   "01T01:00:Superseded 01T02:00:Superseded 02T01:00 02T02:00",
		},
		{
			why:    "a slot that is due misses a deadline that overflows",
			change: deadline(1 << 54),
			during: "2026-01-01T00:00Z 2026-01-01T02:00Z",
			outage: "2026-01-01T00:30Z 2026-01-01T01:30Z",
			want:   "01T01:00:MissedDeadline",
		},
		{
			why:    "a deadline can shift an @every slot to a time between two missed slots",
			change: hourlyInterval,
			during: morning,
			outage: "2026-01-01T00:30Z 2026-01-01T03:10Z",
			want:   "01T01:00:MissedDeadline 01T02:00:Superseded 01T02:46+23m20s 01T03:00:Superseded 01T03:46",
		},
		{
			why:    "a deadline can shift an @every slot to a time after all missed slots",
			change: hourlyInterval,
			during: morning,
			outage: "2026-01-01T00:30Z 2026-01-01T03:50Z",
			want:   "01T01:00:MissedDeadline 01T02:00:MissedDeadline 01T03:00:Superseded 01T03:26+23m20s 01T04:26",
		},
		{
			why:    "a nonexistent time during an outage is left out, not superseded",
			change: both(schedule("30 2 * * *"), zone("America/New_York")),
			during: "2026-03-07T00:00Z 2026-03-10T00:00Z",
			outage: "2026-03-07T00:00Z 2026-03-09T07:00Z",
			want:   "07T02:30:Superseded 08T02:30:LeftOut 09T02:30+30m0s",
		},
		{
			why:    "both occurrences of a repeated time during an outage are superseded",
			change: both(schedule("30 1 * * *"), zone("America/New_York")),
			during: "2026-11-01T00:00Z 2026-11-03T00:00Z",
			outage: "2026-11-01T00:00Z 2026-11-02T07:00Z",
			want:   "01T01:30:Superseded 01T01:30:Superseded* 02T01:30+30m0s",
		},
		{
			why:    "a deadline lets a restarted controller search from after the stuck slot",
			change: both(schedule("54 3 * * *"), zone("Pacific/Chatham"), deadline(600)),
			during: "2034-04-01T00:00Z 2034-04-03T00:00Z",
			outage: "2034-04-02T15:00Z 2034-04-02T15:11Z",
			want:   "02T02:54:InvalidSchedule*! 02T03:54:InvalidSchedule 03T03:54+2m0s",
		},
	} {
		assert.Equal(t, c.want, slotWords(t, newCronJob(c.change), interval(t, c.during), interval(t, c.outage)), c.why)
	}
}

func TestSlotsOfAnInterval(t *testing.T) {
	for _, c := range []struct {
		why          string
		change       change
		during, want string
	}{
		{
			why:    "no slot is before lastScheduleTime",
			change: both(schedule("@every 90m"), last(t, "2026-01-01T03:20:00Z")),
			during: "2026-01-01T00:00Z 2026-01-01T06:00Z",
			want:   "01T04:50",
		},
		{
			why:    "the Job for lastScheduleTime has taken its minute's name",
			change: both(schedule("@every 30s"), last(t, "2026-01-01T00:01:00Z")),
			during: "2026-01-01T00:01Z 2026-01-01T00:03Z",
			want:   "01T00:01:NameTaken 01T00:02 01T00:02:NameTaken",
		},
		{
			why:    "@every counts elapsed time across a clock change",
			change: both(schedule("@every 6h"), zone("Australia/Lord_Howe")),
			during: "2026-10-03T11:00Z 2026-10-04T01:00Z",
			want:   "03T22:30 04T05:00 04T11:00",
		},
		{
			why:    "@every has no left-out slot in a range that starts just after a clock change",
			change: both(schedule("@every 6h"), zone("Australia/Lord_Howe")),
			during: "2026-10-03T19:00Z 2026-10-04T01:00Z",
			want:   "04T11:00",
		},
	} {
		assert.Equal(t, c.want, slotWords(t, newCronJob(c.change), interval(t, c.during)), c.why)
	}

	// Scheduled times are truncated to whole seconds. The first one is 01:30:00, not 01:30:00.5, so it falls outside an
	// interval that starts at 01:30:00.2.
	cj := newCronJob(schedule("@every 90m"))
	cj.CreationTimestamp = moment(t, "2026-01-01T00:00:00.5Z")
	assert.Equal(t, "01T03:00", slotWords(t, cj, cronjob.Interval{From: moment(t, "2026-01-01T01:30:00.2Z"), To: moment(t, "2026-01-01T04:00:00Z")}))
}

func TestSlotsWhereTheLibrarySkipsTimes(t *testing.T) {
	troll := both(schedule("30 1 * * *"), zone("Antarctica/Troll"))
	for _, c := range []struct {
		why          string
		change       change
		during, want string
	}{
		{
			why:    "a skipped time is listed even if the range starts after the clock change",
			change: both(schedule("15 3 * * *"), zone("Australia/Lord_Howe")),
			during: "2026-10-03T15:35Z 2026-10-05T00:00Z",
			want:   "04T03:15:LeftOut 05T03:15",
		},
		{
			why:    "without a deadline, the search starts at the first 01:30 and finds the second",
			change: troll,
			during: "2026-10-24T12:00Z 2026-10-25T12:00Z",
			want:   "25T01:30 25T01:30*",
		},
		{
			why:    "with a deadline of an hour, the search starts at the first 02:30 and misses the second 01:30",
			change: both(troll, deadline(3600)),
			during: "2026-10-24T12:00Z 2026-10-25T12:00Z",
			want:   "25T01:30 25T01:30:MissedDeadline*",
		},
		{
			why:    "with a deadline of an hour, the search misses each slot of the repeated hour",
			change: both(troll, deadline(3600), schedule("0,30 1 * * *")),
			during: "2026-10-24T12:00Z 2026-10-25T12:00Z",
			want:   "25T01:00 25T01:30 25T01:00:MissedDeadline* 25T01:30:MissedDeadline*",
		},
		{
			why:    "a schedule whose next time is more than five years away gives no slots and no error",
			change: schedule("0 0 29 2 *"),
			during: "2096-03-01T00:00Z 2099-01-01T00:00Z",
			want:   "",
		},
	} {
		assert.Equal(t, c.want, slotWords(t, newCronJob(c.change), interval(t, c.during)), c.why)
	}
}

func TestLeftOutSlotIsAWholeMinute(t *testing.T) {
	cj := newCronJob(schedule("15 3 * * *"), zone("Australia/Lord_Howe"))
	slots, err := cronjob.Controller{}.Slots(cj, cronjob.Interval{From: moment(t, "2026-10-04T02:35:20+11:00"), To: moment(t, "2026-10-04T12:00:00+11:00")})
	require.NoError(t, err)
	all := slices.Collect(slots)
	require.Len(t, all, 1)
	assert.Equal(t, "2026-10-04T03:15:00+11:00", all[0].Time.Format(time.RFC3339Nano))
}

func TestSlotsWithALongNextScheduleDelta(t *testing.T) {
	for _, c := range []struct {
		why    string
		delta  time.Duration
		change change
		want   string
	}{
		{
			why:    "every slot gets a Job if each sync comes before the next slot",
			delta:  59 * time.Second,
			change: both(),
			want:   "01T00:01+59s 01T00:02+59s",
		},
		{
			why:    "a slot is superseded if its sync comes exactly at the next slot",
			delta:  time.Minute,
			change: both(),
			want:   "01T00:01:Superseded 01T00:02+0s",
		},
		{
			why:    "a slot is superseded if its sync comes after the next slot",
			delta:  90 * time.Second,
			change: both(),
			want:   "01T00:01:Superseded 01T00:02+30s",
		},
		{
			why:    "every slot misses a deadline that is as long as the delay",
			delta:  2 * time.Second,
			change: deadline(2),
			want:   "01T00:01:MissedDeadline 01T00:02:MissedDeadline",
		},
		{
			why:    "every slot meets a deadline that is longer than the delay",
			delta:  2 * time.Second,
			change: deadline(3),
			want:   "01T00:01+2s 01T00:02+2s",
		},
	} {
		cj := newCronJob(schedule("* * * * *"), c.change)
		slots, err := cronjob.Controller{NextScheduleDelta: &c.delta}.Slots(cj, interval(t, "2026-01-01T00:00Z 2026-01-01T00:03Z"))
		require.NoError(t, err)
		assert.Equal(t, c.want, shownSlots(t, slots), c.why)
	}
}

// The iterator that Slots returns must stop wherever the caller breaks out of the loop. If it yielded another slot, the
// range loop would panic.
func TestSlotsCanBeLeftAtAnySlot(t *testing.T) {
	cj := newCronJob(schedule("0,30 2,3 * * *"), zone("America/New_York"))
	slots, err := cronjob.Controller{}.Slots(cj, interval(t, "2026-03-07T00:00Z 2026-03-10T00:00Z"), interval(t, "2026-03-07T07:10Z 2026-03-08T07:40Z"))
	require.NoError(t, err)
	all := slices.Collect(slots)
	require.Len(t, all, 12)
	for n := 1; n <= len(all); n++ {
		var first []cronjob.Slot
		for s := range slots {
			first = append(first, s)
			if len(first) == n {
				break
			}
		}
		assert.Equal(t, all[:n], first)
	}
}

func TestSlotsErrors(t *testing.T) {
	for _, c := range []struct {
		why    string
		change change
		want   string
	}{
		{
			why:    "a schedule that never fires is an error",
			change: schedule("0 0 31 2 *"),
			want:   "invalid schedule: 0 0 31 2 * : the schedule matches no time",
		},
		{
			why:    "an unparseable schedule is an error",
			change: schedule("TZ=0"),
			want:   `unparseable schedule: "TZ=0" : invalid schedule format: runtime error: slice bounds out of range [:-1]`,
		},
		{
			why:    "an unknown time zone is an error",
			change: zone("Mars/Base"),
			want:   `invalid timeZone: "Mars/Base": unknown time zone Mars/Base`,
		},
	} {
		_, err := cronjob.Controller{}.Slots(newCronJob(c.change), interval(t, "2026-01-01T00:00Z 2027-01-01T00:00Z"))
		assert.EqualError(t, err, c.want, c.why)
	}
}

func TestSlotsCanBeLeftEarly(t *testing.T) {
	slots, err := cronjob.Controller{}.Slots(newCronJob(), interval(t, "2026-01-01T00:00Z 9026-01-01T00:00Z"))
	require.NoError(t, err)
	n := 0
	for range slots {
		if n++; n == 3 {
			break
		}
	}
	assert.Equal(t, 3, n)
}

func BenchmarkSlotsOfAYear(b *testing.B) {
	for _, c := range []struct {
		name    string
		changes []change
	}{
		{"minutely", []change{schedule("* * * * *")}},
		{"minutely in New York", []change{schedule("* * * * *"), zone("America/New_York")}},
		{"minutely on Lord Howe", []change{schedule("* * * * *"), zone("Australia/Lord_Howe")}},
		{"minutely too late", []change{schedule("* * * * *"), deadline(0)}},
		{"minutely with a deadline in New York", []change{schedule("* * * * *"), zone("America/New_York"), deadline(600)}},
		{"hourly", nil},
		{"daily in New York", []change{schedule("30 2 * * *"), zone("America/New_York")}},
		{"monthly", []change{schedule("@monthly")}},
	} {
		b.Run(c.name, func(b *testing.B) {
			cj := newCronJob(c.changes...)
			year := interval(b, "2026-01-01T00:00Z 2027-01-01T00:00Z")
			n := 0
			for b.Loop() {
				slots, err := cronjob.Controller{}.Slots(cj, year)
				if err != nil {
					b.Fatal(err)
				}
				for range slots {
					n++
				}
			}
			b.ReportMetric(float64(n)/float64(b.N), "slots")
		})
	}
}

// When the clocks go back on the Chatham Islands, the cron library keeps returning the same time for this schedule. The
// controller then treats the schedule as invalid and creates no more Jobs.
func TestSlotsWhereTheLibraryStandsStill(t *testing.T) {
	during := interval(t, "2034-04-01T00:00Z 2034-04-04T00:00Z")
	c := newCronJob(schedule("54 3 * * *"), zone("Pacific/Chatham"))
	assert.Equal(t, "02T02:54:InvalidSchedule*! 02T03:54:InvalidSchedule 03T03:54:InvalidSchedule 04T03:54:InvalidSchedule", slotWords(t, c, during))
}

func TestFirstSlotOfARange(t *testing.T) {
	first := func(cj *cronjob.CronJob, from time.Time) cronjob.Slot {
		slots, err := cronjob.Controller{}.Slots(cj, cronjob.Interval{From: from, To: from.Add(48 * time.Hour)})
		require.NoError(t, err)
		return slices.Collect(slots)[0]
	}
	midnight := time.Date(2026, 10, 25, 0, 0, 0, 0, time.UTC) // Berlin's clocks go back an hour later
	assert.Equal(t, time.Hour, first(cronjob.New("c", "@every 1h", nil), midnight).Time.Sub(midnight))
	assert.Zero(t, first(cronjob.New("c", "@hourly", nil), midnight).Time.Sub(midnight))
	nightly := cronjob.New("c", "30 2 * * *", nil).WithTimeZone("Europe/Berlin")
	for minutes, want := range map[time.Duration]bool{10: false, 60: true, 70: true, 100: false} {
		assert.Equal(t, want, first(nightly, midnight.Add(minutes*time.Minute)).Repeated, "%d minutes", minutes)
	}
}
