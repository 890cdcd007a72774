package diagnosis

import (
	"regexp"
	"strings"

	"github.com/jobsim/jobsim/pod"
)

// WaitsForClaim reports whether the scheduler's message says that a PersistentVolumeClaim is missing.
func WaitsForClaim(message string) bool {
	return strings.Contains(message, `persistentvolumeclaim "`)
}

var exceededQuota = regexp.MustCompile(`exceeded quota: \S+, requested: (\S+), used: \S+, limited: (\S+)`)

// WaitsForQuota reports whether the message of a refusal says that a quota is used up. It returns
// false if the request alone exceeds the quota, because waiting does not help then.
func WaitsForQuota(message string) bool {
	match := exceededQuota.FindStringSubmatch(message)
	if match == nil {
		return false
	}
	limits := amounts(match[2])
	for name, requested := range amounts(match[1]) {
		if requested.Cmp(limits[name]) > 0 {
			return false
		}
	}
	return true
}

// amounts parses a list such as "pods=1,requests.cpu=500m".
func amounts(list string) pod.ResourceList {
	parsed := pod.ResourceList{}
	for item := range strings.SplitSeq(list, ",") {
		name, amount, _ := strings.Cut(item, "=")
		parsed[name] = pod.Quantity(amount)
	}
	return parsed
}
