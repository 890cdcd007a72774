package forecast

import (
	"fmt"
	"slices"
	"time"

	"github.com/jobsim/jobsim/internal/k8s/apitime"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/internal/diagnosis"
)

// This file predicts and describes what happens to pods on a lost node. The node is assumed to stay lost.

const (
	// lostNode is the simulated node that stands for all lost nodes. Its taint lostTaint evicts each
	// pod when the rest of the pod's toleration time has passed.
	lostNode         = "lost-node"
	lostTaint        = "jobsim.dev/lost"
	unreachableTaint = "node.kubernetes.io/unreachable"
	// defaultToleration is how long a pod tolerates unreachableTaint unless its spec says otherwise.
	defaultToleration = 300 * time.Second
	// maxEvictionDelay is how late an eviction may be before the forecast no longer expects it.
	maxEvictionDelay = 2 * time.Minute
)

// evictionTime returns when a pod on a lost node is due to be evicted. It returns zero if the pod is
// already terminating, or tolerates the lost node forever.
func evictionTime(p diagnosis.SavedPod) time.Time {
	if p.DeletionTimestamp != nil {
		return time.Time{}
	}
	since := p.Status.Condition(pod.Ready).LastTransitionTime // the pod became unready when its node was tainted
	for _, t := range p.Spec.Tolerations {
		if !t.Tolerates(unreachableTaint, "", pod.NoExecute) {
			continue
		}
		if t.TolerationSeconds == nil {
			return time.Time{}
		}
		return since.Add(apitime.Seconds(max(0, *t.TolerationSeconds)))
	}
	return since.Add(defaultToleration)
}

// moveLostPods moves the Job's pods that are on a lost node to the simulated lost node. There, each
// pod is evicted when the real pod is due to be.
func (j *inputJob) moveLostPods(now time.Time) {
	for i, saved := range j.snapshot.Pods {
		if !saved.NodeLost {
			continue
		}
		p := j.pods[i]
		p.Spec.NodeName = lostNode
		// The simulated node has lostTaint, which evicts the pod when the first toleration expires. The second
		// toleration keeps Kubernetes' own taint for a lost node from evicting the pod at another time.
		p.Spec.Tolerations = []pod.Toleration{
			{Key: lostTaint, Operator: "Exists", Effect: pod.NoExecute, TolerationSeconds: secondsUntilEviction(saved, now)},
			{Key: unreachableTaint, Operator: "Exists"},
		}
		j.Spec.Template.Spec.Tolerations = nil // no new pod may go to the lost node
	}
}

// secondsUntilEviction returns the seconds until a pod on a lost node is evicted. It returns nil if no
// eviction is due, or if the eviction is so long overdue that it is no longer expected.
func secondsUntilEviction(p diagnosis.SavedPod, now time.Time) *int64 {
	due := evictionTime(p)
	isLongOverdue := now.Sub(due) > maxEvictionDelay
	if due.IsZero() || isLongOverdue {
		return nil
	}
	left := max(0, due.Sub(now))
	return new(int64(left / time.Second))
}

// hasLostPods reports whether any of the Job's pods in the input is on a lost node.
func (j *inputJob) hasLostPods() bool {
	return slices.ContainsFunc(j.snapshot.Pods, func(p diagnosis.SavedPod) bool { return p.NodeLost })
}

// addLostNode adds the node that stands for all lost nodes.
func addLostNode(c *sim.Cluster) error {
	node := sim.Node{Name: lostNode, Taints: []pod.Taint{{Key: lostTaint, Effect: pod.NoExecute}}}
	if err := c.AddNode(node); err != nil {
		return err
	}
	return c.LoseNode(lostNode)
}

// describeEviction returns a line that says when the Job's first pod on a lost node is evicted. It ignores
// pods that are already terminating.
func (s *simulator) describeEviction(j *inputJob) (l lines) {
	i := slices.IndexFunc(j.snapshot.Pods, func(p diagnosis.SavedPod) bool { return p.State.Kind == diagnosis.NodeLost })
	if i < 0 {
		return nil
	}
	p := j.snapshot.Pods[i]
	switch due := evictionTime(p); {
	case due.IsZero():
		l.add("Pod %s tolerates a lost node without a time limit, so it is not evicted.", p.Name)
	case s.now.Sub(due) > maxEvictionDelay:
		l.add("Pod %s should have been evicted at %s. Kubernetes slows or stops evictions while many nodes are lost.", p.Name, s.formatTime(due))
	default:
		l.add("Unless the node comes back first, pod %s is evicted %s.", p.Name, s.formatFuture(due))
	}
	return l
}

// describeEndingOnLostNode completes the sentence "The Job ..." for a Job that cannot finish because a pod
// is on a lost node. If the simulated Job decides its outcome while the node is still lost, the sentence
// states that outcome.
func (s *simulator) describeEndingOnLostNode(forecast *Job, j *inputJob) string {
	const whenNodeIsBack = "only when the lost node comes back or is removed"
	decision := j.simulatedDecision
	if decision == nil { // the simulated Job got neither FailureTarget nor SuccessCriteriaMet
		return "can finish " + whenNodeIsBack
	}
	outcome := "completes " + whenNodeIsBack
	if decision.Type == job.FailureTarget {
		outcome = "fails " + whenNodeIsBack + ": " + decision.Reason
	}
	if j.isOutcomeDecided() { // the input already has the condition
		return outcome
	}
	return fmt.Sprintf("gets the condition %s %s%s, but %s", decision.Type, s.formatFuture(decision.LastTransitionTime), j.moreAttempts(forecast), outcome)
}
