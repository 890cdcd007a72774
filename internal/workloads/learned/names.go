package learned

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// These match the names of Jobs that run the same manifest. The first group is the common prefix.
var (
	// OfCronJob matches a CronJob's name and a scheduled time in minutes, which has had eight
	// digits since 1989.
	OfCronJob = regexp.MustCompile(`^(.+-)([0-9]{8})$`)
	// generatedName matches the five characters that the API server appends to generateName.
	generatedName = regexp.MustCompile(`^(.+)[bcdfghjklmnpqrstvwxz2456789]{5}$`)
	// numberedName matches a build number, a version or a date.
	numberedName = regexp.MustCompile(`^(.+?-)[0-9][-.0-9]*$`)
)

// Prefix returns the part of a Job's name that related Jobs share, or "" if the name has no recognized
// suffix. certain is true if the suffix is clearly generated, as by a CronJob.
func Prefix(name string) (prefix string, certain bool) {
	generated, numbered := generatedName.FindStringSubmatch(name), numberedName.FindStringSubmatch(name)
	switch scheduled := OfCronJob.FindStringSubmatch(name); {
	case scheduled != nil:
		return scheduled[1], true
	case generated != nil && name[len(generated[1])-1] == '-':
		return generated[1], numbered == nil
	case numbered != nil:
		return numbered[1], false
	case generated != nil:
		return generated[1], false
	}
	return "", false
}

// AnyTime is a pattern for the scheduled time in the name of a CronJob's Job.
var AnyTime = strings.Repeat("[0-9]", 8)

// IsScheduled reports whether a Job's name ends with a scheduled time in the 30 days before one of its pods was created.
// A date or a build number may also have eight digits.
func IsScheduled(name string, created time.Time) bool {
	match := OfCronJob.FindStringSubmatch(name)
	if match == nil {
		return false
	}
	minute, _ := strconv.ParseInt(match[2], 10, 64) // cannot fail: the match is eight digits
	return created.Sub(time.Unix(60*minute, 0)).Abs() < 30*24*time.Hour
}

// These sentences give the effect of the gaps that [HasGaps] finds, and the remedy.
const (
	BiasedSample = "Jobs seem to be missing. A CronJob's history limits keep fixed numbers of successes and failures, which biases the failure rate."
	FairSample   = "For a fair sample, raise both limits until no Job is removed, or save the pods after every run and pass all files."
)

// HasGaps reports whether history limits seem to have removed some Jobs of a CronJob. Successes and
// failures have separate limits, so the history is complete only where it has both. HasGaps checks
// whether the Jobs before that period are further apart than the Jobs in it.
func HasGaps(succeeded map[string]bool) bool {
	names := slices.Sorted(maps.Keys(succeeded))
	var gaps []int
	previous := 0
	for _, name := range names {
		match := OfCronJob.FindStringSubmatch(name)
		if match == nil || strings.HasPrefix(match[2], "20") { // the suffix is a date, or a scheduled time before 2010
			return false
		}
		minute, _ := strconv.Atoi(match[2]) // cannot fail: the match is eight digits
		gaps, previous = append(gaps, minute-previous), minute
	}
	whole := slices.IndexFunc(names, func(name string) bool { return succeeded[name] != succeeded[names[0]] })
	if whole < 0 {
		return false
	}
	gaps = gaps[1:]
	usual := slices.Max(append([]int{slices.Min(gaps)}, gaps[whole:]...))
	return 2*slices.Max(gaps[:whole]) > 3*usual // days and months differ in length
}
