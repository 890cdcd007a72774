package kubelet

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/workload"
)

// generate draws a scenario.
func generate(seed uint64) *Scenario {
	r := random{rand.New(rand.NewPCG(seed, 0))}
	s := &Scenario{Until: time.Hour}
	spec := &s.Spec
	spec.RestartPolicy = pick(r, pod.RestartNever, pod.RestartOnFailure, pod.RestartAlways)
	spec.InitContainers = make([]pod.Container, pick(r, 0, 0, 0, 1, 2, 3))
	spec.Containers = make([]pod.Container, pick(r, 1, 1, 1, 2, 3))
	for i := range len(spec.InitContainers) + len(spec.Containers) {
		c := spec.Container(i)
		c.Name, c.Image = fmt.Sprintf("c%d", i), image(i)
		c.ImagePullPolicy = pick(r, pod.PullIfNotPresent, pod.PullIfNotPresent, pod.PullAlways)
		if i < len(spec.InitContainers) && r.percent(50) {
			c.RestartPolicy = new(pod.RestartAlways)
		}
	}
	// A kubelet tries again to create a container whenever it looks at the pod, and shows
	// an error until then: only where nothing else happens in the pod is that when jobsim does.
	alone := len(spec.Containers) == 1 && !slices.ContainsFunc(spec.InitContainers, func(c pod.Container) bool { return c.IsSidecar() })
	for range len(spec.InitContainers) + len(spec.Containers) {
		s.Containers = append(s.Containers, r.container(alone))
	}
	if r.percent(30) {
		spec.TerminationGracePeriodSeconds = new(r.Int64N(40))
	}
	if r.percent(20) {
		spec.ActiveDeadlineSeconds = new(1 + r.Int64N(200))
	}
	if r.percent(40) {
		s.Delete = r.upTo(300)
		if r.percent(50) {
			s.Grace = new(1 + r.Int64N(40))
		}
	} else if r.percent(20) {
		s.Evict = r.upTo(300)
	}
	random{rand.New(rand.NewPCG(seed, 1))}.restartRules(s)
	random{rand.New(rand.NewPCG(seed, 2))}.probes(s)
	random{rand.New(rand.NewPCG(seed, 3))}.reboot(s)
	random{rand.New(rand.NewPCG(seed, 4))}.restart(s)
	random{rand.New(rand.NewPCG(seed, 5))}.preStop(s)
	s.Until += 500 * time.Microsecond // probes are made at whole seconds, and on the other side a nanosecond later
	return s
}

// restartRules gives the containers of some pods restart policies of their own, and rules.
// They are drawn apart, so that the other pods stay as they are.
func (r random) restartRules(s *Scenario) {
	if !r.percent(30) {
		return
	}
	for i := range s.Containers {
		c := s.Spec.Container(i)
		if i >= len(s.Spec.InitContainers) && r.percent(50) {
			c.RestartPolicy = new(pick(r, pod.RestartNever, pod.RestartNever, pod.RestartOnFailure, pod.RestartAlways))
		} else if !c.IsSidecar() && r.percent(50) {
			c.RestartPolicy = new(pick(r, pod.RestartNever, pod.RestartOnFailure))
		}
		if c.RestartPolicy == nil {
			continue
		}
		for range r.IntN(3) {
			c.RestartPolicyRules = append(c.RestartPolicyRules, pod.ContainerRestartRule{
				Action: pick(r, pod.ActionRestart, pod.ActionRestart, pod.ActionRestartAllContainers),
				ExitCodes: &pod.ContainerRestartRuleOnExitCodes{
					Operator: pick(r, pod.ExitCodesIn, pod.ExitCodesIn, pod.ExitCodesNotIn),
					Values:   pick(r, []int32{0}, []int32{1}, []int32{1, 137}, []int32{0, 1, startErrorCode}),
				},
			})
		}
	}
	if s.Spec.AllContainersCouldRestart() {
		s.Until = 10 * time.Minute // there is no back-off
		for _, c := range s.Containers {
			s.Until = min(s.Until, 150*c.Run(len(c.Runs)).After) // the nanoseconds of all starts are less than a microsecond
			for i := range c.Runs {
				c.Runs[i].StartFails = false // jobsim waits a second then, as a real kubelet does for its next look
			}
		}
	}
}

// random draws what scenarios are made of.
type random struct{ *rand.Rand }

func (r random) percent(n int) bool { return r.IntN(100) < n }

// upTo draws a duration of up to n seconds, mostly a short one. It is no multiple of a second, nor are
// hundreds of them together: a deadline is, and what comes first at one nanosecond is left to chance.
func (r random) upTo(n int64) time.Duration {
	if r.percent(60) {
		n = min(n, 20)
	}
	return time.Duration(r.Int64N(n))*time.Second + time.Duration(1+r.IntN(999))*time.Millisecond + time.Microsecond
}

func pick[T any](r random, from ...T) T { return from[r.IntN(len(from))] }

// container draws what a container does: some runs that may be of any sort, and then
// the same for ever. Only before the first run may a pull or a creation fail: a kubelet
// counts each attempt at a restart as a step of the crash loop, and jobsim only those that
// come to a start.
func (r random) container(mayFail bool) Container {
	c := Container{Stop: r.upTo(50), StopsWell: r.percent(20)}
	for n := range 1 + r.IntN(4) {
		c.Runs = append(c.Runs, r.run(mayFail && n == 0))
	}
	if again := c.Runs[0]; len(c.Runs) == 1 {
		again.PullFailures, again.ConfigFailures = 0, 0
		c.Runs = append(c.Runs, again)
	}
	return c
}

func (r random) run(mayFail bool) Run {
	run := Run{After: r.upTo(900), ExitCode: pick[int32](r, 0, 0, 1, 137), Hang: r.percent(15)}
	switch {
	case !mayFail:
	case r.percent(10):
		run.PullFailures = 1 + r.IntN(5)
	case r.percent(10):
		run.ConfigFailures = 1
	case r.percent(10):
		run.StartFails = true
	}
	return run
}

// probes gives the containers of some pods probes, and what these find. They are drawn apart,
// too. Where two may be stopped because of them it matters in which order, each time that they fail together.
func (r random) probes(s *Scenario) {
	if !r.percent(35) || s.Spec.AllContainersCouldRestart() {
		return
	}
	stopped := 0
	for i := range s.Containers {
		c := s.Spec.Container(i)
		if i < len(s.Spec.InitContainers) && !c.IsSidecar() {
			continue
		}
		// A sidecar that stops because its pod is being deleted, or past its deadline, may pass its startupProbe yet, and whether the pod counts
		// as initialized then depends on which revision the kubelet has; and if it ends, a kubelet reports it as not
		// ready before the others have ended, and jobsim does not.
		stopsLate := (s.Delete+s.Evict > 0 || s.Spec.ActiveDeadlineSeconds != nil) && c.IsSidecar()
		if r.percent(30) {
			if c.StartupProbe = r.probe("startup"); stopsLate {
				c.StartupProbe = nil
			}
		}
		if r.percent(40) {
			c.LivenessProbe = r.probe("liveness")
		}
		if c.StartupProbe != nil || c.LivenessProbe != nil {
			stopped++
			s.keepSandbox(c)
		}
		if r.percent(40) && !stopsLate {
			c.ReadinessProbe = r.probe("readiness")
			c.ReadinessProbe.TerminationGracePeriodSeconds = nil
			if len(s.Containers) == 1 { // else it matters how often the kubelet looks in one moment, as it does for 3
				c.ReadinessProbe.SuccessThreshold = pick[int32](r, 0, 1, 2, 2)
			}
		}
		// Where a container is killed, that is whole seconds after a probe, and so may be another one:
		// which comes first is up to goroutines.
		s.Containers[i].Health, s.Containers[i].Stop = r.health(), time.Duration(1+r.IntN(1999))*time.Millisecond
	}
	if stopped > 1 {
		s.Until = 10 * time.Minute
	}
}

// keepSandbox takes the rules off a container with which a pod of several would get another sandbox after a failed
// probe. There a sidecar in its crash loop starts as soon as a kubelet looks again, and jobsim has it wait;
// and a container that has ended for good runs again, which the API server refuses and that of this judge does not.
func (s *Scenario) keepSandbox(c *pod.Container) {
	if len(s.Containers) > 1 && s.Spec.RestartPolicy != pod.RestartNever && s.Spec.RestartPolicyOf(c) == pod.RestartNever {
		c.RestartPolicyRules = nil
	}
}

// preStop gives containers of some pods a hook that sleeps. There are no probes in them: where a container ends by itself
// while it is stopped because of one, a kubelet waits for the hook, and jobsim does not. Nor is there a reboot, in which
// the kubelet of the other side would sleep on.
func (r random) preStop(s *Scenario) {
	grace := int64(pod.DefaultTerminationGracePeriodSeconds)
	if own := s.Spec.TerminationGracePeriodSeconds; own != nil {
		grace = *own
	}
	if !r.percent(25) || s.Reboot > 0 {
		return
	}
	for i := range s.Containers {
		if s.Spec.Container(i).HasProbes() {
			return
		}
	}
	for i := range s.Containers {
		if c := s.Spec.Container(i); (i >= len(s.Spec.InitContainers) || c.IsSidecar()) && r.percent(60) {
			c.Lifecycle = &pod.Lifecycle{PreStop: &pod.LifecycleHandler{Sleep: &pod.SleepAction{Seconds: r.Int64N(grace + 1)}}}
		}
	}
}

func (r random) probe(kind string) *pod.Probe {
	p := probe(kind, pod.Probe{
		InitialDelaySeconds: pick[int32](r, 0, 0, 5, 33), PeriodSeconds: pick[int32](r, 0, 1, 7, 10), TimeoutSeconds: pick[int32](r, 0, 3),
		FailureThreshold: pick[int32](r, 0, 1, 2, 5),
	})
	if r.percent(20) {
		p.TerminationGracePeriodSeconds = new(1 + r.Int64N(40))
	}
	return p
}

func (r random) health() (h workload.Health) {
	if r.percent(40) {
		h.AnswersAfter = r.upTo(60)
	}
	if r.percent(20) {
		h.ReadyAfter = r.upTo(90)
	}
	if r.percent(40) {
		h.UnhealthyAfter = h.AnswersAfter + r.upTo(200)
	}
	return h
}

// reboot reboots the machine of some pods to which nothing else happens, and whose containers can be
// started: the other side knows of failed attempts what a kubelet forgets. Containers have restart policies of
// their own only where there are no init containers, and none has ended for good: the API server would
// refuse the status of one that runs again.
func (r random) reboot(s *Scenario) {
	hasMore := func(c pod.Container) bool {
		return c.HasProbes() || len(c.RestartPolicyRules) > 0 || c.RestartPolicy != nil && !c.IsSidecar() && len(s.Spec.InitContainers) > 0
	}
	fails := func(run Run) bool { return run.StartFails || run.PullFailures+run.ConfigFailures > 0 }
	for _, c := range s.Containers {
		if slices.ContainsFunc(c.Runs, fails) {
			return
		}
	}
	if r.percent(20) && s.Delete+s.Evict == 0 && !slices.ContainsFunc(append(slices.Clone(s.Spec.InitContainers), s.Spec.Containers...), hasMore) {
		s.Reboot = r.upTo(300)
	}
	for i, c := range s.Containers {
		if own := s.Spec.Container(i).RestartPolicy; own != nil && *own == pod.RestartNever && !c.Runs[0].Hang && c.Runs[0].After < s.Reboot {
			s.Reboot = 0
		}
	}
}

// restart restarts the kubelet of some pods. Their probes do not depend on one another, since it is left to
// goroutines then which is made first, and they are not made in a pod that is being stopped. The deadline of a pod is not
// over: one that has ended before, for another reason, is reported to have exceeded it then, and not by jobsim.
func (r random) restart(s *Scenario) {
	at := r.upTo(300)
	deadline := s.Spec.ActiveDeadlineSeconds
	stops := s.Delete > 0 && s.Delete <= at || s.Evict > 0 && s.Evict <= at
	isOdd := func(c pod.Container) bool {
		return c.HasProbes() && stops || c.StartupProbe != nil && (c.LivenessProbe != nil || c.ReadinessProbe != nil)
	}
	if r.percent(30) && s.Reboot == 0 && !s.Spec.AllContainersCouldRestart() &&
		!slices.ContainsFunc(slices.Concat(s.Spec.InitContainers, s.Spec.Containers), isOdd) &&
		(deadline == nil || time.Duration(*deadline)*time.Second > at) {
		s.Restart = at
	}
}
