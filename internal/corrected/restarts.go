package corrected

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/firstrun"
	"github.com/jobsim/jobsim/internal/hidden"
	"github.com/jobsim/jobsim/internal/k8s/crashloop"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// Restarts is the tag for an input that [InRestarts] reports.
const Restarts = "crash-loop back-offs expire"

// withFailureRate is the workload of sweep.Failing, which keeps the run times of another workload.
type withFailureRate interface{ WithoutRate() workload.Workload }

// InRestarts reports whether the objects may have other restart waits since "defaults v8". That is so if a
// container can be restarted after a run of four to ten minutes, or after a run of unknown length.
func InRestarts(cfg sim.Config, objects []jobsim.Object) bool {
	rated, anyRunMayFail := cfg.Workload.(withFailureRate)
	if anyRunMayFail {
		cfg.Workload = rated.WithoutRate()
	}
	rule := crashloop.Rule{CrashLoop: cfg.Kubelet.CrashLoop}
	work, err := workload.Start(cfg.Workload)
	if err != nil || !rule.Expires() {
		return false
	}
	for _, o := range objects {
		_, spec, a := firstrun.Attempt(o)
		if spec == nil {
			continue
		}
		for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
			policy, hasRules := spec.RestartPolicyOf(&c), len(c.RestartPolicyRules) > 0
			if policy == pod.RestartNever && !hasRules {
				continue
			}
			successesCount := anyRunMayFail || policy != pod.RestartOnFailure || hasRules
			isAffected := func(run workload.Extent) bool {
				restarts := run.MayFail || run.MaySucceed && successesCount
				withStart := func(d time.Duration) time.Duration { return min(d, time.Hour) + cfg.Latency.Start } // min prevents an overflow
				// A back-off outlasts a restart of all containers, so several short runs can add up.
				return restarts && (spec.AllContainersCouldRestart() || rule.MayExpireAfter(withStart(run.Shortest), withStart(run.Longest)))
			}
			a.Container, a.Image, a.Spec, a.Sidecar = c.Name, c.Image, &c, spec.HasSidecar(c.Name)
			if mayHaveRun(work, a, isAffected) {
				return true
			}
		}
	}
	return false
}

// mayHaveRun reports whether the workload may give the attempt's container a run that matches. It returns
// true in case of doubt.
func mayHaveRun(work *workload.Instance, a workload.Attempt, matches func(workload.Extent) bool) bool {
	all, err := workload.ExtentOf(work, a)
	if err == nil && !matches(all) {
		return false
	}
	// The extent mixes the times of failures and successes, so check each outcome if there are few.
	const maxAttempts = 1000
	attempts := hidden.Of(work).SteadyFrom(a)
	if isIndexed := a.Index >= 0; err != nil || isIndexed || attempts > maxAttempts {
		return true
	}
	for a.Run = 1; a.Run <= attempts; a.Run++ {
		branches := hidden.Of(work).Branches(a)
		if branches == nil {
			return true
		}
		for _, b := range branches {
			fails := b.Outcome.ExitCode != 0
			if !b.Outcome.Hang && matches(workload.Extent{Shortest: b.Outcome.After, Longest: b.Longest, MayFail: fails, MaySucceed: !fails}) {
				return true
			}
		}
	}
	return false
}
