package bounds

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/workload"
)

// container is one of a pod, with what its runs may come to.
type container struct {
	workload.Extent
	name string
	// isInit says that the next one begins when it has succeeded, and isSidecar that it is
	// stopped when the others have ended.
	isInit, isSidecar bool
	// hook is how long it works on after the order to stop, before it gets SIGTERM.
	hook time.Duration
	// isProbed says that a probe decides when it is ready, which may be at any time until its end.
	isProbed bool
	// leastWait and mostWait bound how long the next container waits for a sidecar's startup probe.
	leastWait, mostWait time.Duration
}

// pods are what the pods of a Job may come to, whose containers run once each.
type pods struct {
	containers []container
	// shortest is how long a pod lasts at least that succeeds, soonest one that ends in
	// whichever way, and longest how long each does at most.
	shortest, soonest, longest time.Duration
	maySucceed, mayFail        bool
	mayHang                    bool
	// again is how long a run that follows a restart lasts at most, failing one that fails at least, and
	// briefest any run at least.
	again, failing, briefest time.Duration
	// hasDeadline says that the pod has a deadline of its own, and isCut that it may reach it.
	hasDeadline, isCut bool
	// stop is how long a container takes at most to end after SIGTERM.
	stop time.Duration
}

// newPods puts the ranges together: one for all containers, or one for each.
func newPods(spec *pod.Spec, runs []workload.Extent) (*pods, error) {
	p := &pods{}
	for i := range spec.InitContainers {
		c := &spec.InitContainers[i]
		p.containers = append(p.containers, container{name: c.Name, isInit: true, isSidecar: c.IsSidecar()})
	}
	for i := range spec.Containers {
		p.containers = append(p.containers, container{name: spec.Containers[i].Name})
	}
	if len(runs) != 1 && len(runs) != len(p.containers) {
		return nil, &UnsupportedError{"runs", fmt.Sprintf("there are %d ranges: there must be one, or one for each of %d containers", len(runs), len(p.containers))}
	}
	for i := range p.containers {
		r := runs[min(i, len(runs)-1)]
		if !r.MaySucceed && !r.MayFail && !r.MayHang || r.Shortest < 0 || r.Longest < 0 || r.LongestStop < 0 {
			return nil, &UnsupportedError{"runs", "the ranges are empty"}
		}
		p.containers[i].Extent = r
		c := spec.Container(i)
		p.containers[i].hook = apitime.Seconds(c.PreStopSeconds())
		p.containers[i].isProbed = c.StartupProbe != nil || c.ReadinessProbe != nil
		if own := &p.containers[i]; own.isSidecar && c.StartupProbe != nil {
			own.leastWait, own.mostWait = startupWait(c.StartupProbe, i == 0)
			if (r.MaySucceed || r.MayFail) && r.Shortest <= own.mostWait {
				return nil, &UnsupportedError{"spec.template.spec.initContainers[*].startupProbe", fmt.Sprintf(
					"the sidecar %s may exit within %s, before its probe succeeds; let it run longer or hang", c.Name, own.mostWait)}
			}
		}
	}
	grace := int64(pod.DefaultTerminationGracePeriodSeconds)
	if g := spec.TerminationGracePeriodSeconds; g != nil {
		grace = *g
	}
	p.add(apitime.Seconds(grace))
	if d := spec.ActiveDeadlineSeconds; d != nil {
		p.cut(apitime.Seconds(*d), spec.RestartPolicy == pod.RestartOnFailure)
	}
	return p, nil
}

// startupWait bounds the time from a container's start until its startup probe first runs. The
// probe's period counts from the start of the pod, and its initial delay from a whole second.
func startupWait(probe *pod.Probe, isFirst bool) (least, most time.Duration) {
	delay, period := int64(probe.InitialDelaySeconds), int64(max(1, probe.PeriodSeconds))
	if isFirst { // it starts with the pod
		wait := apitime.Seconds(ceil(max(1, delay), period) * period)
		return wait, wait
	}
	return apitime.Seconds(max(0, delay-1)), apitime.Seconds(delay + period)
}

// add adds up the times of the init containers, and takes the longest of the others. Sidecars are
// stopped when these have ended.
func (p *pods) add(grace time.Duration) {
	var shortest, longest, sidecars time.Duration
	p.soonest, p.failing, p.briefest, p.maySucceed = math.MaxInt64, math.MaxInt64, math.MaxInt64, true
	for _, c := range p.containers {
		stop := min(c.LongestStop, grace)
		if c.hook > 0 { // of what it leaves there are 2 s at least
			stop = c.hook + min(c.LongestStop, max(grace-c.hook, 2*time.Second))
		}
		switch {
		case c.isSidecar:
			p.shortest, p.longest = plus(p.shortest, c.leastWait), plus(p.longest, c.mostWait)
			sidecars = plus(sidecars, stop) // they stop one after the other, and each has 2 s at least
			continue
		case c.isInit:
			p.shortest, p.longest = plus(p.shortest, c.Shortest), plus(p.longest, c.Longest)
			if c.MayFail { // the others do not begin
				p.soonest = min(p.soonest, p.shortest)
			}
		default:
			shortest, longest = max(shortest, c.Shortest), max(longest, c.Longest)
		}
		p.stop = max(p.stop, stop)
		if c.MayFail {
			p.failing = min(p.failing, c.Shortest)
		}
		p.again, p.briefest = max(p.again, c.Longest), min(p.briefest, c.Shortest)
		p.maySucceed = p.maySucceed && c.MaySucceed
		p.mayFail = p.mayFail || c.MayFail
		p.mayHang = p.mayHang || c.MayHang
	}
	p.shortest, p.longest = plus(p.shortest, shortest), plus(p.longest, plus(longest, sidecars))
	p.soonest, p.stop = min(p.soonest, p.shortest), plus(p.stop, sidecars)
}

// cut has the pods fail at a deadline of their own. It counts from a whole second, so that it may pass up to
// a second early. A pod whose containers are restarted may reach any deadline.
func (p *pods) cut(deadline time.Duration, restarts bool) {
	p.hasDeadline, p.isCut = true, p.longest > deadline-time.Second || p.mayHang || restarts && p.mayFail
	p.maySucceed = p.maySucceed && p.shortest <= deadline
	if p.isCut {
		p.mayFail, p.mayHang, p.longest = true, false, plus(deadline, p.stop)
		p.soonest = min(p.soonest, max(0, deadline-time.Second))
	}
}

// isPlain reports whether a pod is nothing but the run of one container.
func (p *pods) isPlain() bool { return len(p.containers) == 1 && !p.hasDeadline }

// endAtOnce reports whether nothing happens to a pod in the last two seconds before its soonest end.
func (p *pods) endAtOnce() bool {
	const settled = 2 * time.Second // the time that the controller takes to notice that a pod runs
	last := p.last()
	return !p.hasDeadline && !slices.ContainsFunc(p.containers, func(c container) bool {
		return c.isSidecar || c.isProbed || c.Shortest <= settled || !c.isInit && c.Shortest < last
	})
}

// endsWithRun reports whether the delay after a failed pod counts from the end of its runs. Where an init
// container has failed it counts from the creation of the pod (getFinishedTime in
// pkg/controller/job/backoff_utils.go).
func (p *pods) endsWithRun() bool {
	return !p.hasDeadline && !slices.ContainsFunc(p.containers, func(c container) bool { return c.isInit })
}

// last is how long the slowest of the containers lasts at least that run side by side.
func (p *pods) last() (last time.Duration) {
	for _, c := range p.containers {
		if !c.isInit {
			last = max(last, c.Shortest)
		}
	}
	return last
}

// culprit is a container that fails, and its exit code. Without a container, -1, the deadline of the
// pod makes it fail.
type culprit struct {
	container int
	code      int32
}

// culprits has an example of a failure for each action of the podFailurePolicy; those without a rule
// are counted. Its conditions are not looked at: they come from outside.
func (p *pods) culprits(policy *job.PodFailurePolicy) map[job.PodFailurePolicyAction]culprit {
	found := map[job.PodFailurePolicyAction]culprit{}
	longest := time.Duration(-1)
	for i, c := range p.containers {
		if !c.MayFail || c.isSidecar {
			continue
		}
		for _, code := range p.codes(c, policy) {
			action := actionOn(policy, c.name, code)
			// Of the failures that are counted the longest is the one that leads to the latest end.
			if _, ok := found[action]; !ok || action == job.ActionCount && c.Longest > longest {
				found[action] = culprit{i, code}
			}
			if action == job.ActionCount {
				longest = max(longest, c.Longest)
			}
		}
	}
	if p.isCut { // the containers are killed, with whichever exit code
		actions := []job.PodFailurePolicyAction{job.ActionCount}
		if policy != nil {
			for _, rule := range policy.Rules {
				if rule.OnExitCodes != nil {
					actions = append(actions, rule.Action)
				}
			}
		}
		for _, action := range actions {
			if _, ok := found[action]; !ok {
				found[action] = culprit{container: -1}
			}
		}
	}
	return found
}

// codes are exit codes with which a container may fail, at least one for each rule that may match.
func (p *pods) codes(c container, policy *job.PodFailurePolicy) []int32 {
	if len(c.ExitCodes) > 0 {
		return c.ExitCodes
	}
	codes := []int32{1}
	if policy == nil {
		return codes
	}
	for _, rule := range policy.Rules {
		if rule.OnExitCodes != nil {
			codes = append(codes, rule.OnExitCodes.Values...)
		}
	}
	for other := int32(1); ; other++ { // one that no rule names
		if !slices.Contains(codes, other) {
			return slices.DeleteFunc(append(codes, other), func(code int32) bool { return code == 0 })
		}
	}
}

// actionOn is the action of the first rule that matches a container's exit code (upstream:
// matchPodFailurePolicy).
func actionOn(policy *job.PodFailurePolicy, name string, code int32) job.PodFailurePolicyAction {
	if policy == nil {
		return job.ActionCount
	}
	for _, rule := range policy.Rules {
		on := rule.OnExitCodes
		if on == nil || on.ContainerName != nil && *on.ContainerName != name {
			continue
		}
		if slices.Contains(on.Values, code) == (on.Operator == job.ExitCodesIn) {
			return rule.Action
		}
	}
	return job.ActionCount
}
