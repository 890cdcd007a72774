package casetest

import (
	"fmt"
	"slices"

	"github.com/jobsim/jobsim/sim/explore"
)

// SkipAdvice says how to leave out the failing cases of the search s, which has given the report. It
// returns "" if no disrupted case has failed, or if only one case was replayed.
func SkipAdvice(s explore.Search, report *explore.Report) string {
	if len(report.Results) == 1 {
		return ""
	}
	skip := slices.Clone(s.Skip)
	isSkipped := func(name string) bool { return slices.Contains(skip, name) }
	for _, r := range report.Results {
		if r.Err != nil && len(r.Disruptions) > 0 && !slices.ContainsFunc(r.Disruptions, isSkipped) {
			skip = append(skip, r.Disruptions[len(r.Disruptions)-1])
		}
	}
	if len(skip) == len(s.Skip) {
		return ""
	}
	return fmt.Sprintf("To run the other cases in CI until this is fixed, set Search.Skip to %#v. "+
		"That also hides any other bug that only a skipped failure shows.", skip)
}
