package learn

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/jobsim/jobsim/internal/learned"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/history"
)

// A family is a set of Jobs in one namespace whose names differ only in a suffix.
type family struct{ namespace, prefix string }

// familyOf returns the namespace and name prefix that the pod's Job shares with related Jobs.
// See [learned.Prefix].
func familyOf(p *pod.Pod) (f family, certain bool) {
	name, _ := history.JobOf(p)
	prefix, certain := learned.Prefix(name)
	return family{p.Namespace, prefix}, certain
}

// families groups Jobs by namespace and name prefix. The inner map says, for each Job name, whether
// any of the Job's pods has succeeded.
type families map[family]map[string]bool

func familiesOf(histories []*podHistory) families {
	all := families{}
	for _, h := range histories {
		p := h.last()
		if f, _ := familyOf(p); f.prefix != "" {
			if all[f] == nil {
				all[f] = map[string]bool{}
			}
			name, _ := history.JobOf(p)
			all[f][name] = all[f][name] || p.Status.Phase == pod.Succeeded
		}
	}
	return all
}

// hasGaps reports whether history limits seem to have removed some Jobs of a CronJob. Successes and
// failures have separate limits, so the history is complete only where it has both. hasGaps checks
// whether the Jobs before that period are further apart than the Jobs in it.
func hasGaps(succeeded map[string]bool) bool {
	names := slices.Sorted(maps.Keys(succeeded))
	var gaps []int
	previous := 0
	for _, name := range names {
		match := learned.OfCronJob.FindStringSubmatch(name)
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
