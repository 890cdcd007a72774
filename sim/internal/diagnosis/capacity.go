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

// quotaIsFull reports whether the message of a refusal says that a quota has no room until a pod ends.
func quotaIsFull(message string) bool {
	if strings.Contains(message, "count/pods") { // such a quota also counts the pods that have ended
		return false
	}
	lacksAmounts := !exceededQuota.MatchString(message)
	return WaitsForQuota(message) || lacksAmounts && strings.Contains(message, "exceeded quota")
}

var (
	lackOfRoom     = regexp.MustCompile(`(?i)insufficient|too many pods|anti-affinity|free ports|topology spread|max volume count`)
	unsuitableNode = regexp.MustCompile(`(?i)taint|unschedulable|affinity|selector|volume|no nodes`)
)

// nodesAreFull reports whether a scheduler's message leaves open that a pod fits once another pod has ended.
func nodesAreFull(message string) bool {
	return lackOfRoom.MatchString(message) || !unsuitableNode.MatchString(message)
}

// mentionsCordon reports whether the scheduler's message says that some node is cordoned.
func mentionsCordon(message string) bool { return strings.Contains(message, "were unschedulable") }

// amounts parses a list such as "pods=1,requests.cpu=500m".
func amounts(list string) pod.ResourceList {
	parsed := pod.ResourceList{}
	for item := range strings.SplitSeq(list, ",") {
		name, amount, _ := strings.Cut(item, "=")
		parsed[name] = pod.Quantity(amount)
	}
	return parsed
}
