package kube

import "strconv"

// emptyRevision is the resourceVersion that clients see for an empty cluster. Clients see the simulation's revision r
// as 2r+2. The offset avoids 0, which has a special meaning in list requests. Revisions are doubled because
// controller-runtime's fake client adds one to the resourceVersion of an update, and an odd number cannot be mistaken
// for a newer revision.
const emptyRevision = 2

// clientVersion converts the simulation's resourceVersion r to 2r+2, the version that clients see. The offset avoids 0,
// which is special in list requests. The doubling keeps a fake client, which adds 1 to the version of an update, from
// producing a valid newer version. The result is empty if version is not a number.
func clientVersion(version string) string {
	revision, err := strconv.ParseInt(version, 10, 64)
	if err != nil {
		return ""
	}
	return strconv.FormatInt(2*revision+2, 10)
}

// simVersion converts a client's resourceVersion to the simulation's version. It is the inverse of clientVersion, which
// maps r to 2r+2. An empty version, which matches any revision, stays empty. An invalid version becomes "-1", which
// matches no revision.
func simVersion(version string) string {
	if version == "" {
		return ""
	}
	n, err := strconv.ParseInt(version, 10, 64)
	if err != nil || n < emptyRevision {
		return "-1"
	}
	return strconv.FormatInt(n/2-1, 10)
}
