package simenv

import (
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/jobsim/jobsim/sim"
)

// checkDuplicates fails the case if it has had more equal Jobs at once than the undisturbed run.
func (x *exploration) checkDuplicates(m *monitor, jobs []*jobRecord) {
	for _, r := range jobs {
		isIntended := slices.ContainsFunc(x.undisturbedJobs, func(usual *jobRecord) bool {
			hasSameName := r.GenerateName == "" && r.Name == usual.Name
			return hasSameName || r.hasImagesOf(usual) && len(r.duplicates) <= len(usual.duplicates)
		})
		if len(r.duplicates) > 0 && !isIntended {
			m.fail("Job created twice", "Job %s was created while the equal Job %s was unfinished.\n"+
				"Derive the Job's name from its owner and the attempt, so that a repeated create gets AlreadyExists.", r.Name, r.duplicates[0])
			return
		}
	}
}

// checkOrphans looks for a pod that was left behind because its Job was deleted without a propagation policy. Such a pod
// fails a case that has Scenario.Result, and gives any other case a warning. The journal must be closed.
func (m *monitor) checkOrphans(c *sim.Cluster) error {
	const format = "Job %s was deleted without a propagation policy, so its pods remain. " +
		"Use the policy Background to delete them too, or Orphan to keep them on purpose."
	for _, p := range c.Pods("") {
		name := p.Labels[batchv1.JobNameLabel]
		isOrphan := name != "" && len(p.OwnerReferences) == 0 && p.DeletionTimestamp == nil
		if !isOrphan || !m.journal.deletedWithoutPolicy(p.Namespace, name) {
			continue
		}
		if m.result != nil {
			m.fail("pods left behind", format, name)
		} else {
			m.warn(format, name)
		}
		break
	}
	return nil
}

// deletedWithoutPolicy reports whether a request without a propagation policy has deleted the named Job or its collection.
func (j *journal) deletedWithoutPolicy(namespace, name string) bool {
	return slices.ContainsFunc(j.entries, func(e *entry) bool {
		hasDeleted := e.verb == "delete" && e.reachedServer() && !e.isRefusal()
		coversJob := e.object.Resource == "jobs" && e.object.namespace == namespace && (e.object.name == name || e.object.name == "")
		hasPolicy := strings.Contains(e.content, "propagationPolicy") || strings.Contains(e.content, "orphanDependents")
		return hasDeleted && coversJob && !hasPolicy
	})
}
