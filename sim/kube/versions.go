package kube

import "strconv"

// Clients see the simulated revision r as the even resourceVersion 2r+2. The reason is that
// controller-runtime's fake client adds one to an object's resourceVersion before it passes on an
// update. An odd version therefore stands for the even version before it, and cannot be mistaken
// for a newer revision. An empty cluster has version 2, because 0 has a special meaning in list
// requests.

const emptyRevision = 2

// outer converts a simulated resourceVersion to the version that clients see.
func outer(version string) string {
	revision, err := strconv.ParseInt(version, 10, 64)
	if err != nil {
		return ""
	}
	return strconv.FormatInt(2*revision+2, 10)
}

// inner converts a client's resourceVersion to the simulated version. An empty version, which
// matches any revision, stays empty. An invalid version becomes "-1", which matches no revision.
func inner(version string) string {
	if version == "" {
		return ""
	}
	n, err := strconv.ParseInt(version, 10, 64)
	if err != nil || n < 2 {
		return "-1"
	}
	return strconv.FormatInt(n/2-1, 10)
}
