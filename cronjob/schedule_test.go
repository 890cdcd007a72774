package cronjob_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/cronjob"
)

// moment parses an RFC 3339 time.
func moment(t testing.TB, text string) time.Time {
	t.Helper()
	at, err := time.Parse(time.RFC3339, text)
	require.NoError(t, err)
	return at
}

// nextSlots formats the next n scheduled times after the given time, in the schedule's time zone. The list
// ends with "never" if Next finds no further time.
func nextSlots(t testing.TB, schedule, zone, after string, n int) string {
	t.Helper()
	s, err := cronjob.ParseSchedule(schedule, zone)
	require.NoError(t, err, schedule)
	var shown []string
	for at := moment(t, after); n > 0; n-- {
		if at = s.Next(at); at.IsZero() {
			shown = append(shown, "never")
			break
		}
		shown = append(shown, at.Format("01-02T15:04:05-07:00"))
	}
	return strings.Join(shown, " ")
}

// Each case lists the first two scheduled times after Thursday, 1 January 2026, 00:00 UTC.
func TestSchedule(t *testing.T) {
	for _, c := range []struct{ schedule, want, why string }{
		{"* * * * *", "01-01T00:01:00+00:00 01-01T00:02:00+00:00", "every minute, starting with the next minute"},
		{"*/20 * * * *", "01-01T00:20:00+00:00 01-01T00:40:00+00:00", "a step"},
		{"5/25 * * * *", "01-01T00:05:00+00:00 01-01T00:30:00+00:00", "a step from a number goes to the end"},
		{"0 8-10 * * *", "01-01T08:00:00+00:00 01-01T09:00:00+00:00", "a range"},
		{"0 6-16/4 * * 1-5", "01-01T06:00:00+00:00 01-01T10:00:00+00:00", "a range with a step"},
		{"0 1,13 * * *", "01-01T01:00:00+00:00 01-01T13:00:00+00:00", "a list"},
		{"0 0 1 JAN,mar *", "03-01T00:00:00+00:00 01-01T00:00:00+00:00", "names of months, in any case"},
		{"0 0 * * SUN", "01-04T00:00:00+00:00 01-11T00:00:00+00:00", "a name of a day"},
		{"0 0 ? * 3", "01-07T00:00:00+00:00 01-14T00:00:00+00:00", "? is *"},
		{"0 0 13 * 5", "01-02T00:00:00+00:00 01-09T00:00:00+00:00", "if day of month and day of week are both restricted, either may match"},
		{"0 0 */2 * 5", "01-02T00:00:00+00:00 01-03T00:00:00+00:00", "*/2 restricts the day of the month"},
		{"0 0 */1 * 5", "01-02T00:00:00+00:00 01-09T00:00:00+00:00", "*/1 does not restrict the day of the month"},
		{"0 0 29 2 *", "02-29T00:00:00+00:00 02-29T00:00:00+00:00", "once in four years"},
		{"@hourly", "01-01T01:00:00+00:00 01-01T02:00:00+00:00", "@hourly fires on the hour"},
		{"@daily", "01-02T00:00:00+00:00 01-03T00:00:00+00:00", "@daily fires at midnight"},
		{"@midnight", "01-02T00:00:00+00:00 01-03T00:00:00+00:00", "@midnight is the same as @daily"},
		{"@weekly", "01-04T00:00:00+00:00 01-11T00:00:00+00:00", "@weekly fires on Sundays"},
		{"@monthly", "02-01T00:00:00+00:00 03-01T00:00:00+00:00", "@monthly fires on the first of the month"},
		{"@yearly", "01-01T00:00:00+00:00 01-01T00:00:00+00:00", "@yearly fires on 1 January"},
		{"@annually", "01-01T00:00:00+00:00 01-01T00:00:00+00:00", "@annually is the same as @yearly"},
		{"@every 90m", "01-01T01:30:00+00:00 01-01T03:00:00+00:00", "an interval counts from the given time"},
		{"@every 1.9s", "01-01T00:00:01+00:00 01-01T00:00:02+00:00", "an interval is truncated to whole seconds"},
		{"@every -1h", "01-01T00:00:01+00:00 01-01T00:00:02+00:00", "an interval is at least one second"},
		{"TZ=Asia/Tokyo 0 0 * * *", "01-02T00:00:00+09:00 01-03T00:00:00+09:00", "TZ= sets the time zone"},
		{"CRON_TZ=Asia/Kathmandu @daily", "01-02T00:00:00+05:45 01-03T00:00:00+05:45", "CRON_TZ= sets the time zone"},
		{"TZ= 0 0 * * *", "01-02T00:00:00+00:00 01-03T00:00:00+00:00", "an empty TZ= means UTC"},
		{"TZ=Local 0 0 * * *", "01-02T00:00:00+00:00 01-03T00:00:00+00:00", "Local is the zone of the caller"},
		{"0 0 31 2 *", "never", "no February has a 31st"},
		{"0 0 30,31 2 *", "never", "February has neither a 30th nor a 31st"},
		{"0 0 31 4,6,9,11 *", "never", "April, June, September and November have no 31st"},
		{"* * , * *", "never", "an empty list of days of the month"},
		{", * * * *", "never", "an empty list of minutes"},
		{"* , * * *", "never", "an empty list of hours"},
		{"* * * , *", "never", "an empty list of months"},
		{"* * * * ,", "never", "an empty list of days of the week"},
		{"0 0 1 , 1", "never", "an empty list of months with both kinds of day"},
		{"0 0 1 * ,", "02-01T00:00:00+00:00 03-01T00:00:00+00:00", "the 1st or an empty list of days of the week fires on the 1st"},
		{"59 23 31 12 *", "12-31T23:59:00+00:00 12-31T23:59:00+00:00", "the greatest value of each field"},
		{"0 0 31 2 ,", "never", "31 February and an empty list of days of the week"},
		{"0 0 31 2 1", "02-02T00:00:00+00:00 02-09T00:00:00+00:00", "31 February or Monday fires on Mondays in February"},
		{"0 0 , * 1", "01-05T00:00:00+00:00 01-12T00:00:00+00:00", "an empty list of days of the month or Monday fires on Mondays"},
	} {
		assert.Equal(t, c.want, nextSlots(t, c.schedule, "", "2026-01-01T00:00:00Z", 2), "%q: %s", c.schedule, c.why)
		s, err := cronjob.ParseSchedule(c.schedule, "")
		require.NoError(t, err)
		assert.Equal(t, c.want == "never", s.Never(), c.schedule)
		assert.Equal(t, c.schedule, s.String())
	}
}

func TestScheduleErrors(t *testing.T) {
	for _, c := range []struct{ schedule, zone, want, why string }{
		{"", "", "empty spec string", "an empty schedule"},
		{"* * * *", "", "expected exactly 5 fields, found 4: [* * * *]", "a field too few"},
		{"0 * * * * *", "", "expected exactly 5 fields, found 6: [0 * * * * *]", "seconds are not a field"},
		{"60 * * * *", "", "end of range (60) above maximum (59): 60", "a minute too many"},
		{"* * 0 * *", "", "beginning of range (0) below minimum (1): 0", "days begin at 1"},
		{"* * * * 7", "", "end of range (7) above maximum (6): 7", "Sunday is 0 only"},
		{"5-1 * * * *", "", "beginning of range (5) beyond end of range (1): 5-1", "a range backwards"},
		{"*/0 * * * *", "", "step of range should be a positive number: */0", "a step of 0"},
		{"x * * * *", "", `failed to parse int from x: strconv.Atoi: parsing "x": invalid syntax`, "no number"},
		{"1-2-3 * * * *", "", "too many hyphens: 1-2-3", "two hyphens"},
		{"1/2/3 * * * *", "", "too many slashes: 1/2/3", "two slashes"},
		{"@often", "", "unrecognized descriptor: @often", "no such macro"},
		{"@every", "", "unrecognized descriptor: @every", "no interval"},
		{"@every x", "", `failed to parse duration @every x: time: invalid duration "x"`, "an invalid interval"},
		{"TZ=0", "", "invalid schedule format: runtime error: slice bounds out of range [:-1]", "TZ=0 without fields makes the cron library panic"},
		{"TZ=", "", "invalid schedule format: runtime error: slice bounds out of range [:-1]", "TZ= without fields makes the cron library panic"},
		{"CRON_TZ=UTC", "", "invalid schedule format: runtime error: slice bounds out of range [:-1]", "CRON_TZ=UTC without fields makes the cron library panic"},
		{"TZ=Mars/Base 0 0 * * *", "", "provided bad location Mars/Base: unknown time zone Mars/Base", "a zone that is unknown"},
		{"TZ=/etc 0 0 * * *", "", "provided bad location /etc: time: invalid location name", "a time zone that is an absolute path"},
		{"TZ=UTC ", "", "expected exactly 5 fields, found 0: []", "a zone alone"},
		{"TZ=UTC TZ=UTC * * * *", "", `failed to parse int from TZ=UTC: strconv.Atoi: parsing "TZ=UTC": invalid syntax`, "two TZ= prefixes"},
		{"* * * * *", "Mars/Base", "unknown time zone Mars/Base", "an unknown time zone argument"},
		{"* * * * *", "Local", "unknown time zone Local", "Local is refused as the time zone argument"},
	} {
		_, err := cronjob.ParseSchedule(c.schedule, c.zone)
		assert.EqualError(t, err, c.want, "%q: %s", c.schedule, c.why)
	}
}

// TestClockChanges checks the times that Next returns around clock changes, such as daylight saving time.
func TestClockChanges(t *testing.T) {
	for _, c := range []struct{ zone, schedule, after, want, why string }{
		{"America/New_York", "30 2 * * *", "2026-03-07T07:30:00Z", "03-09T02:30:00-04:00", "02:30 does not exist on 8 March: no slot"},
		{"America/New_York", "30 1 * * *", "2026-10-31T12:00:00Z", "11-01T01:30:00-04:00 11-01T01:30:00-05:00 11-02T01:30:00-05:00", "01:30 comes twice on 1 November: two slots"},
		{"America/New_York", "0 * * * *", "2026-03-08T05:30:00Z", "03-08T01:00:00-05:00 03-08T03:00:00-04:00 03-08T04:00:00-04:00", "an hourly one goes on each 60 minutes"},
		{"America/New_York", "0 * * * *", "2026-11-01T04:30:00Z", "11-01T01:00:00-04:00 11-01T01:00:00-05:00 11-01T02:00:00-05:00", "back too"},
		{"America/New_York", "@every 6h", "2026-03-08T00:00:00Z", "03-08T01:00:00-05:00 03-08T08:00:00-04:00 03-08T14:00:00-04:00", "an interval has no clock"},
		{"America/New_York", "0 2-4 * * *", "2026-03-08T05:30:00Z", "03-08T03:00:00-04:00 03-08T04:00:00-04:00", "of three hours one does not exist"},
		{"Europe/Berlin", "30 2 * * *", "2026-03-28T12:00:00Z", "03-30T02:30:00+02:00", "02:30 does not exist on 29 March"},
		{"Europe/Berlin", "30 2 * * *", "2026-10-24T12:00:00Z", "10-25T02:30:00+02:00 10-25T02:30:00+01:00 10-26T02:30:00+01:00", "02:30 comes twice on 25 October"},
		{"Europe/London", "30 1 29 3 *", "2026-01-01T00:00:00Z", "03-29T01:30:00+01:00", "01:30 does not exist on 29 March 2026: the next is a year later"},
		{"Australia/Lord_Howe", "15 2 * * *", "2026-10-02T16:00:00Z", "10-05T02:15:00+11:00", "half an hour from 02:00 is left out on 4 October"},
		{"Australia/Lord_Howe", "15 3 * * *", "2026-10-02T17:00:00Z", "10-05T03:15:00+11:00", "03:15 exists on that day, and the library passes over it"},
		{"Australia/Lord_Howe", "45 1 * * *", "2026-04-04T04:00:00Z", "04-05T01:45:00+11:00 04-05T01:45:00+10:30", "half an hour that comes twice"},
		{"America/Sao_Paulo", "0 0 * * *", "2018-11-02T12:00:00Z", "11-03T00:00:00-03:00 11-05T00:00:00-02:00", "midnight does not exist on 4 November 2018"},
		{"America/Sao_Paulo", "0 12 4 11 *", "2018-11-01T00:00:00Z", "11-04T12:00:00-02:00", "noon does"},
		{"America/Havana", "30 0 * * *", "2026-03-07T12:00:00Z", "03-09T00:30:00-04:00", "the half hour after midnight does not exist on 8 March"},
		{"America/Havana", "30 0 * * *", "2025-11-01T12:00:00Z", "11-02T00:30:00-04:00 11-02T00:30:00-05:00", "and comes twice on 2 November 2025"},
		{"America/Havana", "0 */6 * * 0", "2025-11-01T12:00:00Z", "11-02T00:00:00-04:00 11-02T00:00:00-05:00 11-02T06:00:00-05:00", "Sunday has two midnights"},
		{"Europe/Lisbon", "0 */6 * * 0", "1976-09-25T12:00:00Z", "09-26T00:00:00+00:00 09-26T06:00:00+00:00", "of the two midnights of this one the library finds the later"},
		{"Africa/Casablanca", "30 2 * * *", "2026-02-14T12:00:00Z", "02-15T02:30:00+01:00 02-15T02:30:00+00:00 02-16T02:30:00+00:00", "the clocks go back for Ramadan"},
		{"Asia/Kathmandu", "0 2 * * *", "2026-03-08T00:00:00Z", "03-09T02:00:00+05:45 03-10T02:00:00+05:45", "no clock changes"},
		{"America/Asuncion", "21 9 * 11 *", "2023-10-30T14:33:00Z", "11-01T09:21:00-03:00 11-02T09:21:00-03:00", "of 2024: October 2023 began without a midnight, and the library, which goes on from there, passes over November"},
		{"America/New_York", "0 2 * * *", "2026-03-08T05:30:00Z", "03-09T02:00:00-04:00", "02:00 is the first minute that does not exist on 8 March"},
		{"America/New_York", "0 12 * * *", "1969-07-01T00:00:00Z", "07-01T12:00:00-04:00", "daylight saving time applies before 1970"},
		{"America/New_York", "0 12 * * *", "2126-07-01T00:00:00Z", "07-01T12:00:00-04:00", "daylight saving time applies after 2100"},
		{"Pacific/Apia", "15 12 1 10 *", "2011-09-20T00:00:00Z", "10-01T12:15:00-10:00", "a slot lies between a clock change and the skipped day"},
		{"Pacific/Apia", "0 12 30 12 *", "2011-12-01T00:00:00Z", "12-30T12:00:00+14:00", "30 December 2011 does not exist: the library does not return"},
		{"Pacific/Apia", "0 12 * * *", "2011-12-29T12:00:00Z", "12-29T12:00:00-10:00 12-31T12:00:00+14:00", "the day after does"},
	} {
		n := strings.Count(c.want, " ") + 1
		assert.Equal(t, c.want, nextSlots(t, c.schedule, c.zone, c.after, n), "%s in %s: %s", c.schedule, c.zone, c.why)
	}
}

func TestZeroSchedule(t *testing.T) {
	var s cronjob.Schedule
	assert.True(t, s.Never())
	assert.True(t, s.Next(moment(t, "2026-01-01T00:00:00Z")).IsZero())
	assert.Equal(t, time.UTC, s.Location())
}

// 2100 is not a leap year, so the next leap day after 2096 is eight years away. The cron library searches
// only five years ahead.
func TestNoLeapYear(t *testing.T) {
	assert.Equal(t, "02-29T00:00:00+00:00 never", nextSlots(t, "0 0 29 2 *", "", "2096-01-01T00:00:00Z", 2))
}

// On the Chatham Islands, the clocks go back from 03:45 to 02:45. For a schedule of 03:54, the cron library
// then returns 02:54, and keeps returning that time. Next advances past it. The controller follows the
// library, so it reports the schedule as invalid.
func TestNextWhereTheLibraryStandsStill(t *testing.T) {
	s, err := cronjob.ParseSchedule("54 3 * * *", "Pacific/Chatham")
	require.NoError(t, err)
	at := moment(t, "2034-04-01T00:00:00+13:45")
	var slots []string
	for range 4 {
		at = s.Next(at)
		slots = append(slots, at.Format(time.RFC3339))
	}
	assert.Equal(t, []string{"2034-04-01T03:54:00+13:45", "2034-04-02T02:54:00+12:45", "2034-04-02T03:54:00+12:45", "2034-04-03T03:54:00+12:45"}, slots)

	c := newCronJob(schedule("54 3 * * *"), zone("Pacific/Chatham"), last(t, "2034-04-02T02:54:00+12:45"))
	got := cronjob.Controller{}.Reconcile(cronjob.Observation{Now: moment(t, "2034-04-05T00:00:00Z"), CronJob: c})
	assert.Equal(t, "InvalidSchedule", shown(got))

	c = newCronJob(schedule("54 3 * * *"), zone("Pacific/Chatham"), last(t, "2034-03-30T03:54:00+13:45"))
	got = cronjob.Controller{}.Reconcile(cronjob.Observation{Now: moment(t, "2034-04-02T05:00:00+12:45"), CronJob: c})
	assert.Equal(t, "InvalidSchedule", shown(got), "upstream does not return")
}

func TestScheduleLength(t *testing.T) {
	const longest = 1536 * 1024
	padded := func(length int) string { return "0 0 * * *" + strings.Repeat(" ", length-len("0 0 * * *")) }
	_, err := cronjob.ParseSchedule(padded(longest), "")
	assert.NoError(t, err)
	_, err = cronjob.ParseSchedule(padded(longest+1), "")
	assert.EqualError(t, err, "may not be more than 1572864 bytes")
}

func TestScheduleEqual(t *testing.T) {
	daily, err := cronjob.ParseSchedule("@daily", "UTC")
	require.NoError(t, err)
	for _, c := range []struct {
		schedule, zone string
		want           bool
	}{
		{"@daily", "UTC", true},
		{"@daily", "", true},
		{"@daily", "Asia/Tokyo", false},
		{"@midnight", "UTC", false},
	} {
		other, err := cronjob.ParseSchedule(c.schedule, c.zone)
		require.NoError(t, err)
		assert.Equal(t, c.want, daily.Equal(other), "%q in %q", c.schedule, c.zone)
	}
}

func TestEitherDay(t *testing.T) {
	for text, want := range map[string]bool{
		"0 0 13 * 5": true, "0 0 */2 * 5": true,
		"0 0 13 * *": false, "0 0 * * 5": false, "0 0 ? * 5": false, "0 0 * * *": false, "@every 1h": false,
	} {
		s, err := cronjob.ParseSchedule(text, "")
		require.NoError(t, err)
		assert.Equal(t, want, s.EitherDay(), text)
	}
}

// A schedule for the last day of a month fires. A schedule for one day more, such as 31 April, never fires.
func TestLengthsOfMonths(t *testing.T) {
	for month := time.January; month <= time.December; month++ {
		lastDay := time.Date(2028, month+1, 0, 0, 0, 0, 0, time.UTC)
		s, err := cronjob.ParseSchedule(fmt.Sprintf("0 0 %d %d *", lastDay.Day(), month), "")
		require.NoError(t, err)
		assert.Equal(t, lastDay, s.Next(moment(t, "2028-01-01T00:00:00Z")))
		if lastDay.Day() < 31 {
			s, err = cronjob.ParseSchedule(fmt.Sprintf("0 0 %d %d *", lastDay.Day()+1, month), "")
			require.NoError(t, err)
			assert.True(t, s.Never(), "%s", s)
		}
	}
}
