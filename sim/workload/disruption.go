package workload

import (
	"slices"

	"github.com/jobsim/jobsim/internal/util/hidden"
	"github.com/jobsim/jobsim/internal/workloads/inspect"
)

// Preempted returns a workload in which the container's pod is preempted, as on a spot node. The pod gets the
// condition DisruptionTarget, and ends as under sim.Config.PreemptEvery, which gives the time that it has to stop.
//
//	workload.Sequence(workload.After(time.Minute, workload.Preempted()), workload.Succeed())
//
// Preempted, [Evicted], [Drained] and [Deleted] are disruptions. The container runs until the cluster stops its whole
// pod, and [After] sets how long after the container's start that happens. All regular containers of a pod share one
// random draw of a disruption. The node stays usable.
//
// A container that outlives the disruption, as in a long grace period, succeeds once it has run for as long as the
// workload's success. If that has a [Checkpoint], the disrupted run saves its work too, and succeeds if that work ends first.
func Preempted() Task { return disrupted(inspect.Preempted) }

// Evicted is like [Preempted], but the kubelet evicts the pod for lack of memory, as in sim.Cluster.EvictPod. The pod
// gets DisruptionTarget and the reason Evicted, and its containers have 2s to stop. For a critical pod, it is an error.
func Evicted() Task { return disrupted(inspect.Evicted) }

// Drained is like [Preempted], but the pod is evicted through the Eviction API, as in sim.Cluster.DrainNode. It gets
// DisruptionTarget, and is deleted with its own grace period. While a PodDisruptionBudget refuses, the pod keeps running.
func Drained() Task { return disrupted(inspect.Drained) }

// Deleted is like [Preempted], but the pod is deleted, as in sim.Cluster.DeletePod. It gets no DisruptionTarget.
func Deleted() Task { return disrupted(inspect.Deleted) }

func disrupted(word string) Task { return Task{work: Outcome{Hang: true, disruption: word}} }

// Disruption returns "preempted", "evicted", "drained" or "deleted" if the cluster disrupts the pod once the duration
// o.After has passed, and "" otherwise. See [Preempted].
func (o Outcome) Disruption() string {
	if !o.Hang {
		return ""
	}
	return o.disruption
}

// takeWork tells a disruption of attempt a that it interrupts the success of w, if there is one. It leaves other outcomes alone.
func (o *Outcome) takeWork(w Workload, a *Attempt) {
	base := hidden.Value(o.base)
	if o.disruption == "" || base.HasWork {
		return
	}
	const fails = false
	success, ok := DrawEnd(w, *a, fails)
	if !ok || success.Hang { // a sidecar's success may last until its pod ends
		return
	}
	if o.Checkpoint <= 0 {
		o.Checkpoint, o.Saving = success.Checkpoint, success.Saving
	}
	base.HasWork, base.SavesWork, base.WorkTime = true, success.Checkpoint > 0, success.After
	o.base = hidden.New(base)
}

// mayDisrupt reports whether w is a disruption, or a random choice that has one.
func mayDisrupt(w Workload) bool {
	return slices.ContainsFunc(laterOutcomes(plain(w), Attempt{}), func(o Outcome) bool { return o.disruption != "" })
}

// onlySucceeds reports whether w is a success, or a random choice among successes.
func onlySucceeds(w Workload) bool {
	return !slices.ContainsFunc(laterOutcomes(plain(w), Attempt{}), func(o Outcome) bool { return !succeeds(o, nil) })
}
