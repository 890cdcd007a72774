package scenario

import (
	"maps"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// feature is an optional part of a random scenario, such as a deadline or a lost node. percent is the chance that a
// scenario includes the feature, and draw adds the feature to a scenario.
type feature struct {
	name    string
	percent int
	draw    func(r *random, s *Scenario)
}

// FeatureNames lists all features.
func FeatureNames() []string {
	names := make([]string, len(features))
	for i, f := range features {
		names[i] = f.name
	}
	return names
}

// features lists the optional parts of a random Job scenario in the order in which they are applied: the Job, its
// containers, the cluster, other Jobs, actions, and user mistakes. To test a new field, add a line to one of the tables
// that init joins into this list. The list is built in init to avoid an initialization cycle.
var features []feature

func init() {
	for _, table := range [][]feature{
		calmFeatures, jobFeatures, indexFeatures, containerFeatures, clusterFeatures, nodeFeatures, otherJobFeatures, actionFeatures, oddFeatures,
	} {
		features = append(features, table...)
	}
}

// calmFeatures are the optional parts of a random scenario that need the Job to run undisturbed. A scenario that has
// one gets few other optional parts, because most would end the Job or its pods too early.
var calmFeatures = []feature{
	{"surplus among pods of all phases", 10, func(r *random, s *Scenario) {
		s.calm = true
		if r.percent(25) {
			surplusByRestarts(r, s)
			return
		}
		surplusOfAllPhases(r, s)
	}},
}

// calmPercent is the percentage of optional parts that a random scenario keeps if its Job must run undisturbed.
const calmPercent = 10

// jobFeatures are the optional parts of a random scenario that set fields of the Job's manifest.
var jobFeatures = []feature{
	{"parallelism", 70, func(r *random, s *Scenario) { s.Job.Spec.Parallelism = r.int32(1, 4) }},
	{"completions", 70, func(r *random, s *Scenario) { s.Job.Spec.Completions = r.int32(1, 6) }},
	{"many pods", 33, manyPods},
	{"parallelism 0 at first", 8, func(r *random, s *Scenario) {
		wanted := int64(field.ValueOr(s.Job.Spec.Parallelism, 1))
		s.Job.Spec.Parallelism = new(int32)
		s.act(Action{At: r.anyTime(), Verb: Scale, N: wanted})
	}},
	{"completions 0", 8, noCompletions},
	{"backoffLimit", 60, func(r *random, s *Scenario) { s.Job.Spec.BackoffLimit = r.int32(0, 4) }},
	{"restartPolicy OnFailure", 30, func(_ *random, s *Scenario) { s.template().RestartPolicy = pod.RestartOnFailure }},
	{"activeDeadlineSeconds", 20, func(r *random, s *Scenario) { s.Job.Spec.ActiveDeadlineSeconds = r.int64(1, 90) }},
	{"suspended at first", 12, func(r *random, s *Scenario) {
		s.Job.Spec.Suspend = new(true)
		if r.percent(95) {
			s.act(Action{At: r.anyTime(), Verb: Resume})
		}
	}},
	{"podReplacementPolicy Failed", 25, func(_ *random, s *Scenario) { s.Job.Spec.PodReplacementPolicy = new(job.ReplaceFailed) }},
	{"podReplacementPolicy TerminatingOrFailed", 10, func(_ *random, s *Scenario) { s.Job.Spec.PodReplacementPolicy = new(job.ReplaceTerminatingOrFailed) }},
	{"manualSelector", 20, func(_ *random, s *Scenario) { selectByHand(s.Job, "judged") }},
	{"matchExpressions in the selector", 10, func(r *random, s *Scenario) {
		selectByHand(s.Job, "judged")
		s.Job.Spec.Selector.MatchExpressions = oneOf(r, expressions...)
		if r.percent(50) {
			s.Job.Spec.Selector.MatchLabels = nil
		}
	}},
	{"managedBy the built-in controller", 8, func(_ *random, s *Scenario) { s.Job.Spec.ManagedBy = new(job.ControllerName) }},
	{"labels of the template", 15, func(_ *random, s *Scenario) {
		s.Job.Spec.Template.Labels = with(s.Job.Spec.Template.Labels, "tier", "batch")
	}},
	{"annotations of the template", 15, func(_ *random, s *Scenario) {
		s.Job.Spec.Template.Annotations = map[string]string{"example.com/note": "two words", "empty": ""}
	}},
	{"finalizers of the template", 8, func(_ *random, s *Scenario) {
		s.Job.Spec.Template.Finalizers = []string{"example.com/hold"}
	}},
	{"labels of the job", 12, func(_ *random, s *Scenario) { s.Job.Labels = map[string]string{"chapter": "jobs", "app": "judged"} }},
	{"annotations of the job", 12, func(_ *random, s *Scenario) { s.Job.Annotations = map[string]string{"example.com/owner": "you"} }},
	{"finalizers of the job", 8, func(_ *random, s *Scenario) { s.Job.Finalizers = []string{"example.com/hold"} }},
	{"what a user sets of the system's", 8, systemFields},
	{"command and env", 15, func(_ *random, s *Scenario) {
		c := &s.template().Containers[0]
		c.Command, c.Args, c.WorkingDir = []string{"sh", "-c"}, []string{"echo \"$N\"", ""}, "/tmp"
		c.Env = []pod.EnvVar{{Name: "N", Value: "1"}, {Name: "EMPTY"}, {Name: "job-uid", Value: "$(N)"}}
	}},
	{"tagged image", 15, func(_ *random, s *Scenario) {
		s.template().Containers[0].Image = "registry.example.com:5000/busybox:1.36"
	}},
	{"imagePullPolicy", 10, func(_ *random, s *Scenario) { s.template().Containers[0].ImagePullPolicy = pod.PullIfNotPresent }},
	{"nodeSelector", 8, func(_ *random, s *Scenario) { s.template().NodeSelector = map[string]string{"disk": "fast"} }},
	{"scheduling directives", 8, func(_ *random, s *Scenario) {
		term := pod.PodAffinityTerm{
			TopologyKey: "zone", LabelSelector: &jobsim.LabelSelector{}, MatchLabelKeys: []string{job.NameLabel, job.CompletionIndexAnnotation},
		}
		s.template().Affinity = &pod.Affinity{PodAntiAffinity: &pod.PodAntiAffinity{
			PreferredDuringSchedulingIgnoredDuringExecution: []pod.WeightedPodAffinityTerm{{Weight: 1, PodAffinityTerm: term}},
		}}
		s.template().Tolerations = []pod.Toleration{{Key: "gpu", Operator: pod.TolerationExists}}
	}},
	{"resources", 8, func(_ *random, s *Scenario) {
		s.template().Containers[0].Resources = pod.ResourceRequirements{
			Limits: pod.ResourceList{"cpu": "1500m", "memory": "1Gi"}, Requests: pod.ResourceList{"cpu": "0.5"},
		}
	}},
	{"hostname", 8, func(_ *random, s *Scenario) { s.template().Hostname = "worker" }},
	{"ttlSecondsAfterFinished", 15, func(r *random, s *Scenario) {
		s.Job.Spec.TTLSecondsAfterFinished = new(oneOf(r, 0, 1, *r.int32(1, 5), *r.int32(1, 120), 1_000_000))
	}},

	{"terminationGracePeriodSeconds", 30, func(r *random, s *Scenario) { s.template().TerminationGracePeriodSeconds = r.int64(3, 8) }},
	{"pod activeDeadlineSeconds", 12, func(r *random, s *Scenario) { s.template().ActiveDeadlineSeconds = r.int64(3, 20) }},
	{"two containers", 15, func(_ *random, s *Scenario) {
		s.template().Containers = append(s.template().Containers, container("second"))
	}},
	{"init container", 12, func(_ *random, s *Scenario) {
		s.template().InitContainers = append(s.template().InitContainers, container("init"))
	}},
	{"sidecar", 12, sidecar},
}

// containerFeatures are the optional parts of a random scenario that set how containers run and exit.
var containerFeatures = []feature{
	{"failing pods", 55, func(r *random, s *Scenario) { r.some(s, func(b *Behavior) { b.fail(r) }) }},
	{"pods that always fail", 10, func(r *random, s *Scenario) { s.each(func(b *Behavior) { b.fail(r) }) }},
	{"hanging pods", 10, func(r *random, s *Scenario) {
		r.some(s, func(b *Behavior) { b.Runs[r.IntN(len(b.Runs))].Hang = true })
		if s.Job.Spec.ActiveDeadlineSeconds == nil && r.percent(80) {
			s.Job.Spec.ActiveDeadlineSeconds = r.int64(60, 600)
		}
	}},
	{"long runs", 15, func(r *random, s *Scenario) { r.some(s, func(b *Behavior) { b.Runs[0].After += r.upTo(300) }) }},
	{"equal behaviors", 15, func(_ *random, s *Scenario) { s.Behaviors = s.Behaviors[:1] }},
	{"many failures in a row", 9, manyFailures},
	{"slow stop", 30, func(r *random, s *Scenario) { r.some(s, func(b *Behavior) { b.Stop = r.upTo(40) }) }},
	{"exit codes of stopped containers", 30, func(r *random, s *Scenario) {
		r.some(s, func(b *Behavior) { b.Handles, b.StopCode = true, oneOf[int32](r, 0, 0, 0, 1, 3, 137) })
	}},
	{"image errors", 10, func(r *random, s *Scenario) {
		r.some(s, func(b *Behavior) { b.Runs[r.IntN(len(b.Runs))].PullFailures = oneOf(r, 1, 1, 2, 4, 12) })
		s.endSometime(r)
	}},
	{"config errors", 10, func(r *random, s *Scenario) {
		r.some(s, func(b *Behavior) { b.Runs[r.IntN(len(b.Runs))].ConfigFailures = oneOf(r, 1, 1, 2, 4, 30) })
		s.endSometime(r)
	}},
	{"sidecar that ends", 8, sidecarThatEnds},
	{"limit and deadline in one sync", 8, limitAtDeadline},
	{"limit and completions in one sync", 8, limitAtCompletions},
}

// clusterFeatures are the optional parts of a random scenario that set pod latencies and the Job controller's limits.
var clusterFeatures = []feature{
	{"slow start", 20, func(r *random, s *Scenario) { s.Latency.Start = r.upTo(15) }},
	{"uneven nodes", 30, func(r *random, s *Scenario) { s.Latency.Spread = r.upTo(8) }},
	{"slow scheduling", 15, func(r *random, s *Scenario) { s.Latency.Schedule = r.upTo(10) }},
	{"few creations and deletions a sync", 10, func(r *random, s *Scenario) {
		s.Limits.MaxPodCreateDeletePerSync = int(*r.int32(1, 4))
	}},
	{"few pods counted a sync", 10, func(r *random, s *Scenario) { s.Limits.MaxUncountedPods = int(*r.int32(1, 4)) }},
	{"short back-off", 8, func(r *random, s *Scenario) {
		s.Limits.DefaultPodFailureBackOff = r.below(3 * time.Second)
		s.Limits.MaxPodFailureBackOff = r.below(20 * time.Second)
	}},
	{"other batch period", 8, func(r *random, s *Scenario) { s.Limits.SyncJobBatchPeriod = r.below(3 * time.Second) }},
}

// upAndDown raises the Job's parallelism once or twice and then lowers it, so that the controller must
// choose which pods to delete among pods of different ages and phases.
func upAndDown(r *random, s *Scenario) {
	s.Job.Spec.Completions = r.int32(8, 12)
	at := r.below(10 * time.Second)
	for _, n := range []int64{*r.int64(3, 5), *r.int64(5, 8), *r.int64(1, 4)} {
		s.Actions = append(s.Actions, Action{At: at, Verb: Scale, N: n})
		at += r.upTo(12)
	}
}

// surplusOfAllPhases scales the Job down so that the controller must choose which pods to delete. In some scenarios,
// the pods are a mix of pending, running and waiting for a restart. In the others, all pods are ready, but they did not
// become ready in creation order.
func surplusOfAllPhases(r *random, s *Scenario) {
	if r.percent(40) {
		surplusBesideCrashLoops(r, s)
		return
	}
	s.Latency.Start, s.Latency.Spread = r.below(3*time.Second), time.Second+r.below(6*time.Second)
	s.Job.Spec.Completions = r.int32(8, 12)
	more, fewer := 8*time.Second+r.below(12*time.Second), 500*time.Millisecond+r.below(4*time.Second)
	if r.percent(60) {
		restarting(r, s)
	} else {
		s.each(func(b *Behavior) { b.Runs[0] = Run{After: time.Minute + r.upTo(60)} })
		more, fewer = fewer, more
	}
	at := r.below(3 * time.Second)
	s.act(Action{At: at, Verb: Scale, N: *r.int64(2, 4)})
	s.act(Action{At: at + more, Verb: Scale, N: *r.int64(5, 8)})
	s.act(Action{At: at + more + fewer, Verb: Scale, N: *r.int64(1, 5)})
}

// surplusBesideCrashLoops scales the Job down while the older pods wait for their second restart and
// the newer pods have not started yet.
func surplusBesideCrashLoops(r *random, s *Scenario) {
	s.Job.Spec.PodFailurePolicy = nil
	s.template().RestartPolicy = pod.RestartOnFailure
	s.Job.Spec.BackoffLimit = new(int32(100))
	s.Job.Spec.Parallelism = r.int32(2, 4)
	s.Job.Spec.Completions = r.int32(8, 12)
	s.Latency.Start = 2*time.Second + r.below(time.Second)
	s.Latency.Spread = 500 * time.Millisecond
	s.each(func(b *Behavior) {
		failure := Run{After: r.below(time.Second), ExitCode: 1}
		b.Runs = []Run{failure, failure, {After: r.upTo(15)}}
	})
	// Two starts and runs take 4 to 9 seconds. The back-off that follows lasts 10 seconds.
	more := 9*time.Second + r.below(3*time.Second)
	s.act(Action{At: more, Verb: Scale, N: *r.int64(5, 8)})
	s.act(Action{At: more + 200*time.Millisecond + r.below(1500*time.Millisecond), Verb: Scale, N: *r.int64(1, 4)})
}

// surplusByRestarts scales the Job down while its pods differ only in restart count. All pods are in
// back-off: half of them after three runs of several seconds, and the others after four short runs.
func surplusByRestarts(r *random, s *Scenario) {
	s.template().RestartPolicy = pod.RestartOnFailure
	s.Job.Spec.BackoffLimit = new(int32(100))
	s.Job.Spec.Parallelism = r.int32(6, 12)
	s.Job.Spec.Completions = r.int32(12, 14)
	isLong := r.percent(50)
	s.each(func(b *Behavior) {
		failure := Run{After: r.below(time.Second), ExitCode: 1}
		if isLong {
			failure.After += 7 * time.Second
		}
		isLong = !isLong
		b.Runs = []Run{failure, failure, failure, failure, {After: r.upTo(15)}}
	})
	// Back-offs last 0, 10, 20 and 40 s, so long-running pods wait from 35 s to 51 s or later, others to 70 s.
	s.act(Action{At: 37*time.Second + r.below(12*time.Second), Verb: Scale, N: *r.int64(2, 4)})
}

// restarting makes some containers crash repeatedly, so that pods differ in restart count.
func restarting(r *random, s *Scenario) {
	if s.Job.Spec.PodFailurePolicy != nil {
		return // a podFailurePolicy requires restartPolicy Never
	}
	s.template().RestartPolicy = pod.RestartOnFailure
	s.Job.Spec.BackoffLimit = new(int32(100))
	r.some(s, func(b *Behavior) {
		for i := range b.Runs {
			b.Runs[i] = Run{After: r.below(2 * time.Second), ExitCode: 1}
		}
	})
}

// suspendedForAWhile suspends the Job and resumes it soon after. Half the time it also sets a deadline,
// whose timer restarts when the Job resumes.
func suspendedForAWhile(r *random, s *Scenario) {
	at := r.below(10 * time.Second)
	s.Actions = append(s.Actions, Action{At: at, Verb: Suspend}, Action{At: at + r.upTo(15), Verb: Resume})
	if r.IntN(2) == 0 {
		s.Job.Spec.ActiveDeadlineSeconds = r.int64(3, 30)
	}
}

func (s *Scenario) template() *pod.Spec { return &s.Job.Spec.Template.Spec }

func (s *Scenario) act(a Action) { s.Actions = append(s.Actions, a) }

func (s *Scenario) each(f func(*Behavior)) {
	for i := range s.Behaviors {
		f(&s.Behaviors[i])
	}
}

// fail makes the container exit with an error the first n times that it runs, for a random n of at least 1.
func (b *Behavior) fail(r *random) {
	for i := range 1 + r.IntN(len(b.Runs)) {
		b.Runs[i].ExitCode = 1 + r.Int32N(3)
	}
}

// endSometime usually gives the Job a deadline if it has none, because the Job might otherwise wait forever.
func (s *Scenario) endSometime(r *random) {
	if s.Job.Spec.ActiveDeadlineSeconds == nil && r.percent(80) {
		s.Job.Spec.ActiveDeadlineSeconds = r.int64(60, 900)
	}
}

func container(name string) pod.Container { return pod.Container{Name: name, Image: "busybox"} }

func sidecar(_ *random, s *Scenario) {
	c := container("sidecar")
	c.RestartPolicy = new(pod.RestartAlways)
	s.template().InitContainers = append(s.template().InitContainers, c)
}

// sidecarThatEnds makes a sidecar exit a few times. Under OnFailure, its restarts count toward backoffLimit.
func sidecarThatEnds(r *random, s *Scenario) {
	if !s.template().HasSidecar("sidecar") {
		sidecar(r, s)
	}
	if s.Job.Spec.PodFailurePolicy == nil && r.percent(50) {
		s.template().RestartPolicy = pod.RestartOnFailure
	}
	for range 1 + r.IntN(3) {
		s.SidecarRuns = append(s.SidecarRuns, Run{After: r.upTo(5), ExitCode: r.Int32N(3)})
	}
}

// selectByHand gives a Job a manual selector and matching pod labels.
func selectByHand(j *job.Job, app string) {
	labels := map[string]string{"app": app}
	j.Spec.ManualSelector = new(true)
	j.Spec.Selector = &jobsim.LabelSelector{MatchLabels: labels}
	j.Spec.Template.Labels = labels
}

// expressions are alternative matchExpressions for a Job's selector. Each matches the pods of a Job set
// up by selectByHand, and most match other pods too.
var expressions = [][]jobsim.LabelSelectorRequirement{
	{{Key: "app", Operator: jobsim.SelectorIn, Values: []string{"judged", elsewhere}}},
	{{Key: "app", Operator: jobsim.SelectorIn, Values: []string{"judged"}}},
	{{Key: "app", Operator: jobsim.SelectorExists}},
	{{Key: "app", Operator: jobsim.SelectorNotIn, Values: []string{elsewhere}}, {Key: "note", Operator: jobsim.SelectorDoesNotExist}},
}

// manyPods gives the Job 11 to 24 completions. It usually raises backoffLimit as well, so that the Job does not fail
// before it has created all its pods.
func manyPods(r *random, s *Scenario) {
	s.Job.Spec.Parallelism = r.int32(2, 12)
	s.Job.Spec.Completions = r.int32(11, 24)
	if r.percent(70) {
		s.Job.Spec.BackoffLimit = r.int32(5, 30)
	}
}

// manyFailures makes enough pods fail in a row for the back-off to reach its maximum. The next pod succeeds.
func manyFailures(r *random, s *Scenario) {
	n := 7 + r.IntN(4)
	s.Job.Spec.Parallelism, s.Job.Spec.BackoffLimit = r.int32(1, 2), r.int32(6, int32(n)+2)
	s.Job.Spec.ActiveDeadlineSeconds, s.template().RestartPolicy = nil, pod.RestartNever
	s.Until = 6 * time.Hour
	s.Behaviors = nil
	for i := range n + 1 {
		s.Behaviors = append(s.Behaviors, Behavior{Runs: []Run{{After: r.upTo(15), ExitCode: int32(min(1, n-i))}}, Stop: r.below(3 * time.Second)})
	}
}

// with returns a copy of the map with one more entry.
func with(m map[string]string, key, value string) map[string]string {
	m = maps.Clone(m)
	if m == nil {
		m = map[string]string{}
	}
	m[key] = value
	return m
}

// systemFields sets fields of the Job that only the API server should set.
func systemFields(_ *random, s *Scenario) {
	s.Job.Generation = 7
	s.Job.Status = job.Status{Active: 3, Failed: 2}
	s.Job.Spec.Template.Name, s.Job.Spec.Template.Generation = "ignored", 5
}

// limitAtDeadline makes the first pod fail just before the Job's deadline, so that a single sync finds
// both backoffLimit and the deadline exceeded.
func limitAtDeadline(_ *random, s *Scenario) {
	s.Job.Spec.BackoffLimit = new(int32)
	s.Behaviors[0].Runs[0].ExitCode = 1
	first := s.LatencyOf(s.Pod(Action{}))
	fails := first.Schedule + first.Start + s.Behaviors[0].Runs[0].After
	s.Job.Spec.ActiveDeadlineSeconds = new(int64(fails/time.Second) + 1)
}

// limitAtCompletions makes one pod of a work-queue Job succeed and another fail within a second, so
// that a single sync finds the Job both complete and over its backoffLimit.
func limitAtCompletions(r *random, s *Scenario) {
	spec := &s.Job.Spec
	if isIndexed(s.Job) {
		return // an Indexed Job cannot be a work queue
	}
	spec.BackoffLimit = new(int32)
	spec.Completions = nil
	spec.Parallelism = new(int32(2))
	first := r.below(500 * time.Millisecond)
	second := r.below(500 * time.Millisecond)
	s.Behaviors[0].Runs[0] = Run{After: 2*time.Second + first}
	s.Behaviors[1%len(s.Behaviors)].Runs[0] = Run{After: 2*time.Second + second, ExitCode: 1}
}
