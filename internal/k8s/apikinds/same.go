package apikinds

import "strings"

// InGroupOf reports whether a kind given with apiVersion belongs to the API group of want, which
// is an apiVersion too. Versions are ignored, and an empty apiVersion matches every group. A Job
// of the group extensions, which served Jobs first, counts as a Job of the group batch.
func InGroupOf(want, apiVersion, kind string) bool {
	return apiVersion == "" || groupOf(apiVersion, kind) == groupOf(want, kind)
}

func groupOf(apiVersion, kind string) string {
	name, _, grouped := strings.Cut(apiVersion, "/")
	switch {
	case !grouped:
		return ""
	case name == "extensions" && kind == "Job":
		return "batch"
	}
	return name
}
