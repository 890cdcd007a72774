package simenv

import (
	"slices"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
)

// These name failures of package explore, whose own constants are internal to the root module.
const (
	suspendName     = "suspend"
	failAlwaysName  = "fail-always"
	hangName        = "hang"
	badImageName    = "bad-image"
	nodeGoneName    = "node-gone"
	noRoomEverName  = "no-room-ever"
	noExitName      = "no-exit"
	hangAllName     = "hang-all"
	badImageAllName = "bad-image-all"
	badMainImage    = "bad-main-image" // applies only to some Jobs with init containers
)

// A variant repeats a case that has passed, with one difference. Its name follows the name of that case.
const (
	operatorDown = "operator-down"
	missedEnd    = "missed-pod-end"
	pastTTL      = "past-ttl" // varies the undisturbed case, so this is its whole name
)

// variants returns the description of each variant that the scenario can have.
func (x *exploration) variants() map[string]string {
	variants := map[string]string{}
	if x.Result != nil {
		variants[missedEnd] = "A pod ends and is removed at the same instant, and the operator sees only its deletion."
		variants[pastTTL] = "The case lasts until the Job's own TTL has passed."
	}
	if x.Result != nil && x.Operator != nil {
		variants[operatorDown] = "In this variant the Job keeps its own TTL instead, and the operator is down for 20m from the Job's end."
	}
	return variants
}

// wantedVariants returns the variants with which the case of m should be repeated.
func (m *monitor) wantedVariants() []string {
	var variants []string
	if m.wantsDowntime.Load() {
		variants = append(variants, operatorDown)
	}
	if m.wantsMissedEnd.Load() {
		variants = append(variants, missedEnd)
	}
	return variants
}

// disruptions returns the disruptions that the scenario selects, or the default ones if it selects none.
//
// [explore.Named] does not know this package's disruptions (ttl, watch-ends, retries-fail, jobs-fail and the faults), and
// returns placeholders that have only a name. disruptions replaces these placeholders with the real disruptions.
func (x *exploration) disruptions() []explore.Disruption {
	list := slices.Clone(x.Search.Disruptions)
	if len(list) == 0 {
		list = append(explore.Transient(), explore.Named(ttlName)...)
		if x.Operator != nil {
			list = append(list, explore.Named(writeFails.name, writeTimeout.name, crash.name)...)
		}
		if x.Run != nil {
			list = append(list, explore.Named(failAlwaysName, retriesFail, writeFails.name, writeTimeout.name,
				readFails.name, watchEnds, lateWatch.name, watchExpires.name, jobsFail)...)
		}
		if x.Result != nil {
			list = append(list, explore.Named(failAlwaysName, jobsFail, badImageName, badMainImage, staleCache.name)...)
		}
	}
	for i, d := range list {
		if f := faultNamedBy(d); f != nil {
			list[i] = x.disruptionFor(f)
		} else if d.Name == ttlName && isNameOnly(d) {
			list[i] = x.ttlDisruption()
		} else if d.Name == watchEnds && isNameOnly(d) {
			list[i] = x.watchEndsDisruption()
		} else if d.Name == retriesFail && isNameOnly(d) {
			list[i] = retriesFailDisruption()
		} else if d.Name == jobsFail && isNameOnly(d) {
			list[i] = x.jobsFailDisruption()
		}
	}
	return list
}

// disruptionFor returns the disruption that injects f into a request. The disruption only
// stores f in the monitor of the running case. The code that is sending the request picks f up from there.
func (x *exploration) disruptionFor(f *fault) explore.Disruption {
	inject := func(*sim.Cluster, explore.Target) error {
		m := x.currentMonitor.Load()
		if f == lateWatch && m.stage() != duringJobs || f == watchExpires && m.stage() == afterJobs {
			return errNothingToDisrupt
		}
		m.pendingFault = f // read by monitor.faultAt
		return nil
	}
	return explore.Disruption{Name: f.name, Text: naming(x.client(), f.text), On: explore.EachMoment, Do: inject, AppliesAt: f.appliesAt}
}

// tries reports whether the search selects the named disruption, and does not skip it.
func (x *exploration) tries(name string) bool {
	isSelected := slices.ContainsFunc(x.Search.Disruptions, func(d explore.Disruption) bool { return d.Name == name })
	return isSelected && !slices.Contains(x.Search.Skip, name)
}

// isNameOnly reports whether d is a placeholder with only a name. [explore.Named] returns such a placeholder
// for a name that is not built in.
func isNameOnly(d explore.Disruption) bool { return d.Do == nil }

// faultNamedBy returns the fault that d names, if d is a name-only placeholder such as
// explore.Named("crash") returns. Otherwise it returns nil.
func faultNamedBy(d explore.Disruption) *fault {
	if !isNameOnly(d) {
		return nil // d is a complete disruption, even if it has the name of a fault
	}
	for _, f := range faults {
		if f.name == d.Name {
			return f
		}
	}
	return nil
}

// injectsWriteFaults reports whether the search has disruptions that act on single writes or reads. These
// disruptions have the target EachMoment, because each distinct request is an [explore.Moment].
func (x *exploration) injectsWriteFaults() bool {
	return slices.ContainsFunc(x.Search.Disruptions, func(d explore.Disruption) bool { return d.On == explore.EachMoment })
}

// disruptsJobs reports whether the search has a disruption that acts on a Job or its pods, and not on a write of the
// operator. The disruptions that act on writes have the target EachMoment.
func (x *exploration) disruptsJobs() bool {
	return slices.ContainsFunc(x.Search.Disruptions, func(d explore.Disruption) bool { return d.On != explore.EachMoment })
}
