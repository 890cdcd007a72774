package cmdinput

import (
	"fmt"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/internal/util/hidden"
	"github.com/jobsim/jobsim/internal/workloads/firstrun"
	"github.com/jobsim/jobsim/internal/workloads/shell"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// NoteAssumedExitCode prints a note about the first container whose trap jobsim cannot follow, if that container may be
// stopped and its Job's podFailurePolicy reads its exit code.
func NoteAssumedExitCode(e *cmdutil.Environment, cfg sim.Config, objects ...jobsim.Object) {
	work, err := workload.Start(cfg.Workload)
	if err != nil { // the simulation reports the error
		return
	}
	mayStopPods := cfg.PreemptEvery > 0 || hidden.Of(work).Disrupts() || len(cfg.Steps) > 0 || mayPreemptEachOther(&cfg, objects)
	for _, o := range objects {
		j, isJob := firstrun.Single(o).(*job.Job)
		if !isJob || j.Spec.PodFailurePolicy == nil {
			continue
		}
		_, attempts := firstrun.Attempts(o)
		for _, a := range attempts {
			run := work.Run(a)
			mayBeStopped := mayStopPods || j.Spec.Template.Spec.ActiveDeadlineSeconds != nil || a.Sidecar || mayFailProbe(a.Spec, run)
			if mayBeStopped && firstrun.PolicyReadsAssumedCode(j.Spec.PodFailurePolicy, a.Spec, run) {
				e.Note(fmt.Sprintf("the results assume that container %s of %s exits at once with 143 on SIGTERM, because jobsim cannot follow its trap. "+
					"The podFailurePolicy reads that code. To give the real response, set onTerm in a Workload.", a.Container, firstrun.Name(o)))
				return
			}
		}
	}
}

// mayPreemptEachOther reports whether the pods of one object may take the place of another's on a listed node.
func mayPreemptEachOther(cfg *sim.Config, objects []jobsim.Object) bool {
	hasPriority := func(o jobsim.Object) bool {
		spec := firstrun.PodSpec(o)
		return spec != nil && spec.PriorityClassName != ""
	}
	return len(cfg.Nodes) > 0 && len(objects) > 1 && slices.ContainsFunc(objects, hasPriority)
}

// mayFailProbe reports whether a probe may make the kubelet stop the container's run o.
func mayFailProbe(c *pod.Container, o workload.Outcome) bool {
	return (c.LivenessProbe != nil || c.StartupProbe != nil) && (o.Health != nil || shell.HasActiveProbe(c))
}
