package exportcmd

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/internal/workloads/learned"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/learn"
)

// This file counts the failed Jobs whose runs a sample of pods does not show.

type identity struct{ namespace, name, uid string }

func identityOf(j *job.Job) identity { return identity{j.Namespace, j.Name, string(j.UID)} }

// endedByItself reports whether the pod has ended without being deleted, evicted or failed by the kubelet.
func endedByItself(p *pod.Pod) bool {
	d := p.Status.Condition(pod.DisruptionTarget)
	wasStopped := p.Status.Reason != "" || d != nil && d.Status == jobsim.ConditionTrue
	hasFailed := p.Status.Phase == pod.Failed && !wasStopped
	return p.DeletionTimestamp == nil && (p.Status.Phase == pod.Succeeded || hasFailed)
}

// incompleteJobs returns the failed Jobs that have counted pods that the sample does not show running to their end.
func incompleteJobs(jobs []*job.Job, pods []*pod.Pod) (incomplete []*job.Job) {
	endedByOwner := map[identity]int32{}
	isCounted := map[identity]bool{} // several snapshots may show one pod or Job
	for _, p := range pods {
		id := identity{p.Namespace, p.Name, string(p.UID)}
		if owner := p.ControllerOf(); owner != nil && endedByItself(p) && !isCounted[id] {
			isCounted[id] = true
			endedByOwner[identity{p.Namespace, owner.Name, string(owner.UID)}]++
		}
	}
	for _, j := range jobs {
		id := identityOf(j)
		lacksPods := j.Status.Succeeded+j.Status.Failed > endedByOwner[id]
		if j.Status.IsTrue(job.Failed) && lacksPods && !isCounted[id] {
			isCounted[id] = true
			incomplete = append(incomplete, j)
		}
	}
	return incomplete
}

// outcomes says whether each finished Job completed. If the export lacks a Job, its pods stand for it.
func outcomes(jobs []*job.Job, pods []*pod.Pod) map[identity]bool {
	completed := map[identity]bool{}
	for _, p := range pods {
		if owner := p.ControllerOf(); owner != nil && endedByItself(p) {
			id := identity{p.Namespace, owner.Name, string(owner.UID)}
			completed[id] = completed[id] || p.Status.Phase == pod.Succeeded
		}
	}
	for _, j := range jobs { // an unfinished Job may have successful pods
		delete(completed, identityOf(j))
	}
	for _, j := range jobs {
		if j.Status.Finished() {
			completed[identityOf(j)] = j.Status.IsTrue(job.Complete)
		}
	}
	return completed
}

// countMissingRuns counts each Job in the rules that its pods would have contributed to. A rule without a
// namespace was learned in podNamespace. isBiased is true if history limits seem to distort a count.
func countMissingRuns(model *learn.Model, incomplete []*job.Job, completed map[identity]bool, podNamespace string) (isBiased bool) {
	isIncomplete := map[identity]bool{}
	for _, j := range incomplete {
		isIncomplete[identityOf(j)] = true
	}
	hasRule := map[string]bool{}
	for _, r := range model.Rules {
		hasRule[r.Job] = true
	}
	type pattern struct{ namespace, job string }
	byPattern := map[pattern][]identity{}
	for id := range completed {
		for _, key := range []pattern{{id.namespace, id.name}, {id.namespace, sharedPattern(id.name, hasRule)}} {
			byPattern[key] = append(byPattern[key], id)
		}
	}
	for i := range model.Rules {
		r, byName := &model.Rules[i], map[string]bool{}
		for _, id := range byPattern[pattern{cmp.Or(r.Namespace, podNamespace), r.Job}] {
			byName[id.name] = completed[id]
			if isIncomplete[id] {
				r.MissingRuns++
			}
			if isIncomplete[id] || completed[id] { // another failed Job must not lower the share
				r.SampledJobs++
			}
		}
		if r.MissingRuns > 0 && learned.HasGaps(byName) {
			isBiased = true
		}
	}
	return isBiased
}

// sharedPattern returns the field job of the model's rules for the named Job and the Jobs that are related to it.
// hasRule holds that field of all rules.
func sharedPattern(name string, hasRule map[string]bool) string {
	prefix, _ := learned.Prefix(name)
	if learned.OfCronJob.MatchString(name) {
		for _, pattern := range []string{prefix + learned.AnyTime, strings.TrimSuffix(prefix, "-")} {
			if hasRule[pattern] {
				return pattern
			}
		}
	}
	return prefix + "*"
}

// describeMissing names the Jobs whose runs are missing, and the usual cause.
func describeMissing(incomplete []*job.Job) string {
	names := legible.Each(incomplete, func(j *job.Job) string { return j.Name + " (" + j.Status.Condition(job.Failed).Reason + ")" })
	return fmt.Sprintf("the sample lacks runs of %s: %s. Pods were deleted or stopped, as by a deadline, a backoff limit or an eviction",
		legible.Count(len(names), "failed Job"), strings.Join(legible.Items(names, 3), ", "))
}
