package ordinary

import (
	"math/rand/v2"
	"time"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// These are the names of the containers. Every pod has Main, and Probed has a liveness probe.
const (
	Main, Second, Probed = "main", "second", "probed"
	Setup, Proxy         = "setup", "proxy"
)

// FailingScript is the only script that fails by itself. Only an init container has it.
const FailingScript = "sleep 5; exit 1"

// Draw returns the Job for a seed. It is named "job". It is like the Job of [DrawTimed], but it may have an annotated
// run time, and some rules state no times, as in "fail x2, succeed".
func Draw(seed uint64) Job {
	r := rand.New(rand.NewPCG(seed, 2))
	j := DrawTimed(seed)
	j.RunTime = oneOf(r, 0, 0, 0, 5*time.Minute)
	for _, run := range j.Runs() {
		if r.IntN(3) > 0 {
			continue
		}
		run.Work, run.Checkpoint = 0, 0
		if run.Trouble == "fail" || run.Trouble == "exit 42" {
			run.After = 0
		}
	}
	return j
}

// DrawStored is like [DrawTimed], but also draws where the workload is stored.
func DrawStored(seed uint64) Job {
	r := rand.New(rand.NewPCG(seed, 3))
	j := DrawTimed(seed)
	j.Storage = oneOf(r, InSibling, InSibling, InDocument, InAnnotation)
	j.OmitsJob = oneOf(r, true, true, false)
	if j.Storage == InAnnotation {
		j.RunTime = oneOf(r, time.Minute, 25*time.Minute)
	}
	return j
}

// DrawCronJobs returns three CronJobs, whose names often begin alike. Each is due only once in the
// first month of a simulation, within its first hour.
func DrawCronJobs(seed uint64) []Job {
	r := rand.New(rand.NewPCG(seed, 4))
	names := []string{"backup", "backup-db", "backup-2", "backup-db-29453770", "db"}
	var list []Job
	for _, i := range r.Perm(len(names))[:3] {
		j := Draw(r.Uint64())
		j.Name, j.Schedule = names[i], oneOf(r, "20 0 1 * *", "45 0 1 * *")
		list = append(list, j)
	}
	return list
}

// DrawTimed returns a Job whose rules state all of their times.
func DrawTimed(seed uint64) Job {
	r := rand.New(rand.NewPCG(seed, 0))
	j := Job{
		Name:           "job",
		RestartPolicy:  oneOf(r, pod.RestartNever, pod.RestartNever, pod.RestartOnFailure),
		BackoffLimit:   oneOf[int32](r, 0, 1, 3, 6),
		Completions:    oneOf[int32](r, 1, 1, 2, 5),
		Parallelism:    oneOf[int32](r, 1, 1, 2, 3),
		IsIndexed:      oneOf(r, false, true),
		Deadline:       oneOf(r, nil, nil, nil, new(oneOf[int64](r, 90, 1800, 7200))),
		PodDeadline:    oneOf(r, nil, nil, nil, nil, nil, nil, nil, new(int64(300))),
		Grace:          oneOf(r, nil, nil, nil, new(int64(1)), new(int64(600))),
		NodeSelector:   oneOf(r, nil, nil, map[string]string{"cloud.google.com/gke-spot": "true"}, map[string]string{"karpenter.sh/capacity-type": "spot"}),
		HasBudget:      oneOf(r, false, false, true),
		Containers:     drawContainers(r),
		General:        drawRun(r),
		IsGeneralFirst: oneOf(r, false, true),
	}
	for range oneOf(r, 0, 0, 1, 2, 3) {
		j.Policy = append(j.Policy, drawPolicyRule(r))
	}
	if j.IsIndexed || j.Parallelism == 1 { // other Jobs cannot have checkpoints
		for _, run := range j.Runs() {
			run.Checkpoint = oneOf(r, 0, 0, 0, run.Work/4)
		}
	}
	return j
}

func oneOf[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

func drawContainers(r *rand.Rand) (list []Container) {
	if r.IntN(2) == 0 {
		script := oneOf(r, "", "", "./prepare", "sleep 2", FailingScript)
		list = append(list, Container{Name: Setup, Kind: Init, Script: script, Own: oneOf(r, nil, nil, new(drawRun(r)))})
	}
	if r.IntN(3) == 0 {
		script := oneOf(r, "", "", "sleep infinity", "trap 'exit 0' TERM; sleep infinity & wait", "trap 'exit 75' TERM; ./proxy & wait")
		list = append(list, Container{Name: Proxy, Kind: Sidecar, Script: script, Own: oneOf(r, nil, nil, new(drawSidecarRun(r)))})
	}
	r.Shuffle(len(list), func(a, b int) { list[a], list[b] = list[b], list[a] })
	for _, name := range oneOf(r, []string{Main}, []string{Main}, []string{Main}, []string{Main}, []string{Main, Second}, []string{Main, Probed}) {
		list = append(list, Container{Name: name, Script: oneOf(r, "", "./work", drawTrap(r)), Own: oneOf(r, nil, nil, new(drawRun(r)))})
	}
	return list
}

func drawTrap(r *rand.Rand) string {
	return oneOf(r,
		"trap 'exit 75' TERM; ./work & wait",
		"trap 'exit 143' TERM; ./work",
		"trap 'exit 42' TERM; sleep 600 & wait",
		"trap 'exit 0' TERM; sleep 600 & wait",
		"trap 'sleep 20; exit 75' TERM; sleep 600 & wait",
		"trap '' TERM; sleep 600",
	)
}

// drawRun returns a rule for a container that exits. The short times make events coincide.
func drawRun(r *rand.Rand) Run {
	run := Run{
		Trouble:   oneOf(r, "", "fail", "exit 42", "exit 42", "oomKilled", "preempted", "evicted", "drained", "drained", "deleted"),
		After:     oneOf(r, time.Second, 11*time.Second, time.Minute, 7*time.Minute),
		Work:      oneOf(r, 8*time.Second, 2*time.Minute, 10*time.Minute),
		Responses: oneOf(r, "", "", "", "", drawOnTerm(r), drawOnTerm(r), "onProbe: {unhealthyAfter: 30s}"),
	}
	switch r.IntN(5) {
	case 0, 1:
		run.Times = 1 + r.IntN(3)
	case 2, 3:
		run.Percent = oneOf(r, 10, 30, 60)
	}
	return run
}

// drawSidecarRun returns a rule for a sidecar that may crash, and that otherwise outlasts the pod's work.
func drawSidecarRun(r *rand.Rand) Run {
	return Run{Trouble: oneOf(r, "", "", "fail"), After: 20 * time.Second, Times: 1, Work: 24 * time.Hour, Responses: oneOf(r, "", drawOnTerm(r))}
}

func drawOnTerm(r *rand.Rand) string {
	return "onTerm: " + oneOf(r, "{after: 5s, exitCode: 75}", "{exitCode: 0}", "{ignore: true}")
}

func drawPolicyRule(r *rand.Rand) job.PodFailurePolicyRule {
	rule := job.PodFailurePolicyRule{Action: oneOf(r, job.ActionIgnore, job.ActionIgnore, job.ActionIgnore, job.ActionCount, job.ActionFailJob)}
	if r.IntN(3) == 0 {
		rule.OnPodConditions = []job.PodFailurePolicyOnPodCondition{{Type: pod.DisruptionTarget}}
		return rule
	}
	rule.OnExitCodes = &job.PodFailurePolicyOnExitCodes{
		ContainerName: oneOf(r, nil, nil, new(Main)),
		Operator:      oneOf(r, job.ExitCodesIn, job.ExitCodesIn, job.ExitCodesIn, job.ExitCodesNotIn),
		Values:        oneOf(r, []int32{1}, []int32{42}, []int32{42}, []int32{75}, []int32{143}, []int32{137, 143}),
	}
	return rule
}
