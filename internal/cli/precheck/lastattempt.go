package precheck

import (
	"math"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/internal/util/hidden"
	"github.com/jobsim/jobsim/internal/workloads/firstrun"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/workload"
)

// LastAttemptRaces reports whether a Job is subject to a race between the kubelet and the Job controller:
// in samples of w, a container often succeeds within a second of its last allowed restart. It also
// returns the Job's backoffLimit.
func LastAttemptRaces(o jobsim.Object, w workload.Workload) (limit int, races bool) {
	j, isJob := firstrun.Single(o).(*job.Job)
	work, err := workload.Start(w)
	if !isJob || err != nil || j.Spec.Template.Spec.RestartPolicy != pod.RestartOnFailure {
		return 0, false
	}
	defaulted := job.Job{Spec: job.Spec{BackoffLimit: j.Spec.BackoffLimit, BackoffLimitPerIndex: j.Spec.BackoffLimitPerIndex}}
	defaulted.SetDefaults()
	limit = int(*defaulted.Spec.BackoffLimit)
	const samples, often = 1000, 50
	_, spec, a := firstrun.Attempt(o)
	hidden.Edit(&a).IsAtLimit = true
	// The restarts of all containers in all unfinished pods count toward the limit.
	sharers := max(1, int(field.ValueOr(j.Spec.Parallelism, 1))*(len(spec.InitContainers)+len(spec.Containers)))
	for _, c := range spec.Containers {
		a.Container, a.Image, a.Spec = c.Name, c.Image, &c
		failures, quick := 0, 0
		for range samples {
			a.Run = max(1, min(limit, math.MaxInt16))
			if work.Run(a).ExitCode != 0 {
				failures++
			}
			a.Run++
			if last := work.Run(a); last.Err == nil && last.Next == nil && !last.Hang && last.ExitCode == 0 && last.After <= time.Second {
				quick++
			}
		}
		races = races || failures > 0 && quick >= often && mayKeepFailing(work, a, limit/sharers)
	}
	return limit, races
}

// mayKeepFailing reports whether a container has a real chance to fail in each of its first n runs. It samples
// each run once. If 20 of them succeed, that chance is roughly e^-20, or less.
func mayKeepFailing(work workload.Workload, a workload.Attempt, n int) bool {
	const tooMany = 20
	successes := 0
	for a.Run = 1; a.Run <= min(n, math.MaxInt16) && successes < tooMany; a.Run++ {
		if work.Run(a).ExitCode == 0 {
			successes++
		}
	}
	return successes < tooMany
}
