package kubelets

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/hidden"
	"github.com/jobsim/jobsim/internal/inspect"
	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/pod/kubelet"
	"github.com/jobsim/jobsim/sim/internal/nodes"
	"github.com/jobsim/jobsim/sim/internal/store"
	"github.com/jobsim/jobsim/sim/workload"
)

// FailsForever reports whether each present and future pod of the Job is certain to hang or to fail
// without effect on the Job, and not all of them hang. If unlimited is set, a failure that counts
// against the backoffLimit has no effect.
func (k *Kubelets) FailsForever(r *store.Job, unlimited bool) bool {
	j := r.Get()
	f := fate{kubelets: k, job: j, unlimited: unlimited}
	if j.Spec.PodFailurePolicy != nil {
		f.rules = j.Spec.PodFailurePolicy.Rules
	}
	if k.mayBeRefused(&j.Spec.Template.Spec) {
		return false
	}
	for _, index := range nextIndexes(j) {
		var next job.Creation
		if index >= 0 {
			next.Index = &index
		}
		if !f.isFutile(j.NewPod(next), k.opts.Numbering.NextReplica(r, index), nil) {
			return false
		}
	}
	for row := range k.opts.Pods.All(j.Namespace) {
		if row.Owner() != r || !row.Outline().HasFinalizer(job.TrackingFinalizer) {
			continue
		}
		if !f.isExistingPodFutile(row) {
			return false
		}
	}
	return f.someFail
}

// isExistingPodFutile reports whether a pod has failed without effect, or can only hang or do so.
func (f *fate) isExistingPodFutile(row *store.Pod) bool {
	p := row.Get()
	if p.IsTerminal() {
		return p.Status.Phase == pod.Failed && !f.hasEffect(f.ruleFor(p.Status))
	}
	w := f.kubelets.workers.Get(row)
	awaitsKubelet := w == nil && p.Spec.NodeName != ""
	isDisrupted := w != nil && (w.view.offline || w.eviction != nil || w.rejection != nil)
	if p.DeletionTimestamp != nil || awaitsKubelet || isDisrupted {
		return false
	}
	return f.isFutile(p, row.Replica(), w)
}

// mayBeRefused reports whether a pod may get to a node that rejects or evicts it.
func (k *Kubelets) mayBeRefused(spec *pod.Spec) bool {
	if spec.NodeName != "" {
		return true
	}
	// Only a toleration lets the scheduler choose such a node.
	mayRefuse := func(n *nodes.Node) bool {
		return n.Lost || n.NotReady || n.Pressure != nodes.Pressure{} || len(n.NoExecuteTaints()) > 0
	}
	return len(spec.Tolerations) > 0 && slices.ContainsFunc(k.opts.Nodes.All(), mayRefuse)
}

// nextIndexes returns the completion indexes that get pods as long as no index ends, or only -1 if
// the Job is not Indexed.
func nextIndexes(j *job.Job) (list []int) {
	if field.ValueOr(j.Spec.CompletionMode, "") != job.Indexed {
		return []int{-1}
	}
	completed, _ := job.ParseIndexes(j.Status.CompletedIndexes)
	failed, _ := job.ParseIndexes(field.ValueOr(j.Status.FailedIndexes, ""))
	for i := 0; i < int(*j.Spec.Completions) && len(list) < int(*j.Spec.Parallelism); i++ {
		if !completed.Contains(i) && !failed.Contains(i) {
			list = append(list, i)
		}
	}
	return list
}

// A fate predicts which rules of a Job's podFailurePolicy its pods will match. The number len(rules)
// stands for no rule.
type fate struct {
	kubelets  *Kubelets
	job       *job.Job
	rules     []job.PodFailurePolicyRule
	unlimited bool
	someFail  bool // some pod can fail instead of hanging
}

// ruleFor returns the first rule that a failed pod with the given status matches, or len(f.rules) if there is none.
func (f *fate) ruleFor(status pod.Status) int {
	if i, ok := f.job.PodFailurePolicyRuleFor(&pod.Pod{Status: status}); ok {
		return i
	}
	return len(f.rules)
}

// hasEffect reports whether a failure that matches the rule brings the Job closer to its end.
func (f *fate) hasEffect(rule int) bool {
	if rule == len(f.rules) || f.rules[rule].Action == job.ActionCount {
		return !f.unlimited
	}
	return f.rules[rule].Action != job.ActionIgnore
}

// ruleForCondition returns the first rule that a pod with only the given condition matches.
func (f *fate) ruleForCondition(t pod.ConditionType, status jobsim.ConditionStatus) int {
	return f.ruleFor(pod.Status{Conditions: []pod.Condition{{Type: t, Status: status}}})
}

// isFutile reports whether a pod can only hang or fail without effect. w is its worker, or nil.
//
// The first rule that any container or condition matches decides. So a failure has no effect if the
// pod is certain to match some rule before the first rule with an effect that it may match.
func (f *fate) isFutile(p *pod.Pod, replica int32, w *podWorker) bool {
	none := len(f.rules)
	possible := []int{none} // the rules that the pod may match
	for _, t := range [...]pod.ConditionType{pod.Scheduled, pod.ReadyToStartContainers, pod.Initialized, pod.ContainersReady, pod.Ready} {
		possible = append(possible, f.ruleForCondition(t, jobsim.ConditionTrue), f.ruleForCondition(t, jobsim.ConditionFalse))
	}
	// These are the latest rules that can decide if an init container fails, if the main containers
	// end, and if the pod is preempted.
	byInit := neverFails
	byMain := none
	byPreemption := neverFails
	if f.kubelets.opts.PreemptEvery > 0 {
		byPreemption = f.ruleForCondition(pod.DisruptionTarget, jobsim.ConditionTrue)
		possible = append(possible, byPreemption)
	}
	cannotSucceed := false
	for i := range len(p.Spec.InitContainers) + len(p.Spec.Containers) {
		c := p.Spec.Container(i)
		isInit := i < len(p.Spec.InitContainers)
		codes, ifStopped, known := f.exitCodes(p, i, replica, w)
		if !known {
			return false
		}
		all := slices.Concat(codes, ifStopped)
		for _, code := range all {
			possible = append(possible, f.ruleForExit(c.Name, code))
		}
		if isInit && c.IsSidecar() {
			continue
		}
		if !slices.Contains(all, 0) {
			cannotSucceed = true
		}
		latest := f.latestRule(c.Name, codes, isInit)
		if !isInit {
			byMain = min(byMain, latest)
			continue
		}
		byInit = max(byInit, latest)
		if cannotSucceed { // the main containers never start
			byMain = neverFails
		}
	}
	// A pod that has failed is not ready, so it is certain to match a rule about that.
	notReady := min(f.ruleForCondition(pod.Ready, jobsim.ConditionFalse), f.ruleForCondition(pod.ContainersReady, jobsim.ConditionFalse))
	byContainers := min(max(byInit, byMain), notReady)
	lastToDecide := max(byContainers, byPreemption)
	if lastToDecide != neverFails {
		f.someFail = true
	}
	mayHaveEffect := func(rule int) bool { return rule <= lastToDecide && f.hasEffect(rule) }
	return cannotSucceed && !slices.ContainsFunc(possible, mayHaveEffect)
}

// neverFails takes the place of a rule if a pod cannot fail in some way. It is less than every rule.
const neverFails = -1

// ruleForExit returns the first rule that a pod with only the given exit of a container matches.
func (f *fate) ruleForExit(container string, code int32) int {
	end := pod.ContainerState{Terminated: &pod.ContainerStateTerminated{ExitCode: code}}
	return f.ruleFor(pod.Status{ContainerStatuses: []pod.ContainerStatus{{Name: container, State: end}}})
}

// latestRule returns the latest rule that can decide if a container exits with one of the codes, or
// neverFails if none of the codes can end the pod.
func (f *fate) latestRule(container string, codes []int32, isInit bool) int {
	latest := neverFails
	for _, code := range codes {
		podContinues := isInit && code == 0
		if !podContinues {
			latest = max(latest, f.ruleForExit(container, code))
		}
	}
	return latest
}

// exitCodes returns the codes with which container i of the pod may exit, if they are known.
// ifStopped holds further codes for a preemption, and for a sidecar at the end of its pod.
func (f *fate) exitCodes(p *pod.Pod, i int, replica int32, w *podWorker) (codes, ifStopped []int32, known bool) {
	opts := &f.kubelets.opts
	spec := p.Spec.Container(i)
	a := attemptOf(p, i, replica, opts.Loop.Now())
	a.Job = f.job.Name
	a.Created = f.job.CreationTimestamp
	inspector := hidden.Of[inspect.Inspector[workload.Attempt, workload.Outcome]](opts.Workload)
	outcomes := inspector.Later(a)
	hasOutcome := w != nil && (w.containers[i].prepared || w.runs[i].Number > 0)
	if hasOutcome { // the workload may have been replaced since
		current := w.containers[i].outcome
		current.FollowTerm = w.containers[i].followTerm // only the first step has it
		outcomes = append(outcomes, current)
		if w.runs[i].State == kubelet.Exited {
			codes = append(codes, w.runs[i].ExitCode)
		}
	}
	left, known := f.timeToRun(p)
	hangs := false
	for _, o := range outcomes {
		starts := o.Err == nil && o.PullError == "" && o.ConfigError == "" && o.AdmissionError == ""
		if !starts || o.Next != nil {
			known = false
		}
		if !o.Hang {
			codes = append(codes, o.ExitCode)
		}
		overdue := p.Spec.ActiveDeadlineSeconds != nil && (o.Hang || o.After >= left)
		mayFailProbe := o.Health != nil && spec.HasProbes()
		switch {
		case overdue || mayFailProbe:
			codes = append(codes, codesAfterTerm(&o, &a)...)
		case spec.IsSidecar() || opts.PreemptEvery > 0:
			ifStopped = append(ifStopped, codesAfterTerm(&o, &a)...)
		case o.Hang:
			hangs = true
		}
	}
	// If a container may either exit or hang, some run hangs in the end, and the retries stop.
	mayExitOrHang := hangs && len(codes) > 0
	return codes, ifStopped, known && len(outcomes) > 0 && !mayExitOrHang
}

// timeToRun returns how long each container can run at least before the pod's own deadline, if it
// has one. It returns false if some container may not have started by then.
func (f *fate) timeToRun(p *pod.Pod) (time.Duration, bool) {
	if p.Spec.ActiveDeadlineSeconds == nil {
		return 0, true
	}
	const margin = 3 * time.Second // for times in whole seconds, and the kubelet's cadence
	pull, start := f.kubelets.opts.Latency(p)
	startup := (pull + start) * time.Duration(len(p.Spec.Containers))
	left := apitime.Seconds(*p.Spec.ActiveDeadlineSeconds) - margin - startup
	restarts := slices.ContainsFunc(p.Spec.Containers, func(c pod.Container) bool { return c.RestartPolicy != nil })
	mayStartLate := len(p.Spec.InitContainers) > 0 || restarts || !f.kubelets.opts.Missing.IsEmpty()
	return left, left > 0 && !mayStartLate
}
