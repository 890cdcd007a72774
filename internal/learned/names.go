package learned

import "regexp"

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
