// Package zones embeds the IANA time zone database.
//
// time.LoadLocation prefers the machine's database, even if the program imports time/tzdata. Clock
// changes would then depend on the machine, and runs would not be reproducible elsewhere. The
// script .ci/zones updates the archive. To make Kubernetes' own code use the same data, set ZONEINFO
// to its path. The data is in the public domain.
package zones

import (
	"archive/zip"
	_ "embed"
	"errors"
	"io"
	"sort"
	"strings"
	"sync"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/apitime"
)

// Release is the IANA release of the embedded database.
const Release = "2026f"

//go:embed zoneinfo.zip
var archive string

// Zone is a time zone with precomputed clock changes. Package time recomputes the changes of future
// years on every call.
type Zone struct {
	// Location is the zone for package time.
	Location *time.Location
	// DayGaps lists, in order, the clock changes since 1970 that skipped a whole calendar day. Most
	// zones have none.
	DayGaps []time.Time

	stretches []Stretch // in chronological order, without gaps
}

// Stretch is a time between two clock changes.
type Stretch struct {
	// From and Until are in seconds since 1970; From is included, Until is not.
	From, Until int64
	// Offset is the zone's offset from UTC, in seconds. Shift is how far the clocks moved forward
	// at From, or 0 if they did not change.
	Offset, Shift int64
	// Settled is when the change at From stops affecting calendar arithmetic. That is the start of
	// the next day or, if the change skips a midnight, the start of the next month.
	Settled int64
	// Doubtful is when wall-clock times become ambiguous because they repeat after the change at
	// Until. Package time may resolve such a time to its second occurrence. Doubtful equals Until
	// if that change does not move the clocks back.
	Doubtful int64
}

// UTC has no clock changes.
var UTC = newZone(time.UTC)

// index returns a loader for each zone in the archive, by name. Each zone is loaded at most once.
var index = sync.OnceValue(func() map[string]func() (*Zone, error) {
	files, err := zip.NewReader(strings.NewReader(archive), int64(len(archive)))
	if err != nil {
		panic("zones: the archive cannot be read: " + err.Error()) // the archive is embedded in the program
	}
	loaders := make(map[string]func() (*Zone, error), len(files.File))
	for _, f := range files.File {
		loaders[f.Name] = sync.OnceValues(func() (*Zone, error) { return load(f) })
	}
	return loaders
})

// Load returns the named zone, such as Europe/Berlin, or UTC if the name is empty. Its error
// messages match time.LoadLocation. It rejects the name Local, which the caller must resolve.
func Load(name string) (*Zone, error) {
	switch {
	case name == "" || name == "UTC":
		return UTC, nil
	case strings.Contains(name, "..") || name[0] == '/' || name[0] == '\\':
		return nil, errors.New("time: invalid location name")
	}
	load, ok := index()[name]
	if !ok || strings.HasSuffix(name, "/") {
		return nil, errors.New("unknown time zone " + name)
	}
	return load()
}

// Names returns the names of all zones, in no particular order.
func Names() []string {
	var names []string
	for name := range index() {
		if !strings.HasSuffix(name, "/") {
			names = append(names, name)
		}
	}
	return names
}

func load(f *zip.File) (*Zone, error) {
	r, err := f.Open()
	if err != nil {
		return nil, err
	}
	defer r.Close()
	data, err := io.ReadAll(r)
	if err != nil {
		return nil, err
	}
	location, err := time.LoadLocationFromTZData(f.Name, data)
	if err != nil {
		return nil, err
	}
	return newZone(location), nil
}

// Clock changes are precomputed for the years from firstYear up to lastYear. No rule in the time
// zone database skips a day every year, so no days are skipped after that range.
const firstYear, lastYear = 1970, 2100

// newZone divides the time from firstYear to lastYear into stretches between the location's clock changes.
func newZone(location *time.Location) *Zone {
	z := &Zone{Location: location}
	at := time.Date(firstYear, 1, 1, 0, 0, 0, 0, location)
	end := time.Date(lastYear, 1, 1, 0, 0, 0, 0, location)
	var by time.Duration // how far the clocks moved at the start of the current stretch
	for {
		next, nextBy := NextShift(at, end)
		if nextBy == 0 {
			next = end
		}
		_, offset := at.Zone()
		stretch := Stretch{
			From:     at.Unix(),
			Until:    next.Unix(),
			Offset:   int64(offset),
			Shift:    int64(by / time.Second),
			Settled:  settled(at, by).Unix(),
			Doubtful: next.Add(min(0, nextBy)).Unix(),
		}
		z.stretches = append(z.stretches, stretch)
		if nextBy == 0 {
			return z
		}
		if nextBy >= 24*time.Hour {
			z.DayGaps = append(z.DayGaps, next)
		}
		at = next
		by = nextBy
	}
}

// settled returns the time from which a clock change no longer affects calendar arithmetic; see
// [Stretch].
func settled(at time.Time, by time.Duration) time.Time {
	if by == 0 {
		return at
	}
	year, month, day := at.Date()
	if day != at.Add(-time.Nanosecond).Day() && (by > 0 && (at.Hour() > 0 || at.Minute() > 0)) {
		return time.Date(year, month+1, 1, 0, 0, 0, 0, at.Location())
	}
	return time.Date(year, month, day+1, 0, 0, 0, 0, at.Location())
}

// Stretch returns the Stretch that contains a Unix time. It returns false if the time is outside
// the years 1970 to 2099.
func (z *Zone) Stretch(unix int64) (Stretch, bool) {
	i := sort.Search(len(z.stretches), func(i int) bool { return unix < z.stretches[i].Until })
	if i == len(z.stretches) || unix < z.stretches[i].From {
		return Stretch{}, false
	}
	return z.stretches[i], true
}

// NextShift returns the first clock change in t's location after t and no later than end, and how
// far the clocks move forward (negative for backward). The duration is 0 if there is no such
// change.
func NextShift(t, end time.Time) (time.Time, time.Duration) {
	for {
		at := nextBound(t)
		if at.IsZero() || at.After(end) {
			return time.Time{}, 0
		}
		if by := shift(at); by != 0 {
			return at, by
		}
		t = at
	}
}

// nextBound returns the next zone transition after t, or the zero time if there is none. It works
// around https://go.dev/issue/81583: in the first releases of Go 1.27, ZoneBounds can return a past
// time on the last day of a leap year.
func nextBound(t time.Time) time.Time {
	_, end := t.ZoneBounds()
	if end.IsZero() || end.After(t) {
		return end
	}
	return t.Add(time.Hour)
}

func shift(at time.Time) time.Duration {
	_, before := at.Add(-time.Nanosecond).Zone()
	_, after := at.Zone()
	return apitime.Seconds(int64(after - before))
}
