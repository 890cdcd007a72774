package storycmd

import (
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/util/hidden"
	"github.com/jobsim/jobsim/internal/workloads/firstrun"
)

// noteSleepers prints one note about the containers that have just started with too short an assumed run time.
func (sh *shell) noteSleepers() {
	sleepers := hidden.Of(&sh.session)
	if len(sleepers) == 0 {
		return
	}
	hidden.Set(&sh.session, []firstrun.Sleeper(nil))
	first, c := sleepers[0], sh.session.Cluster()
	advice := first.RuleAdvice("copy the manifest's folder to a place that you do not deploy, and start again with --- and this Workload added to the copied manifest")
	// The command do reaches every container of an object, in every namespace. For a CronJob, it matches by prefix.
	reached := slices.Concat(named(first.Name, c.CronJobs("")), named(first.Name, c.Jobs("")), named(first.Name, c.Pods("")))
	if firstrun.CountContainers(reached) == 1 {
		advice = "type this before the next pod starts: do " + first.Kind + "/" + first.Name + " " + first.Line()
	}
	sh.env.Note(firstrun.SleepNote(sleepers, advice))
}

// named returns the objects without a controller that have the name, or that name with a suffix after a hyphen.
func named[T jobsim.Object](name string, objects []T) (found []jobsim.Object) {
	for _, o := range objects {
		if m := o.GetObjectMeta(); m.ControllerOf() == nil && strings.HasPrefix(m.Name+"-", name+"-") {
			found = append(found, o)
		}
	}
	return found
}
