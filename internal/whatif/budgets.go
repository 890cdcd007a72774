package whatif

import (
	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/internal/util/clone"
	"github.com/jobsim/jobsim/internal/workloads/firstrun"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/policy"
)

// This file finds and describes the PodDisruptionBudgets of a Job's pods.

// BudgetsOf returns the PodDisruptionBudgets among the policies that select the pods of a Job or CronJob.
func BudgetsOf(o jobsim.Object, policies []policy.Object) (budgets []*policy.PodDisruptionBudget) {
	namespace := IDOf("", o.GetObjectMeta()).Namespace
	var labels map[string]string
	for _, p := range policies {
		b, isBudget := p.(*policy.PodDisruptionBudget)
		if !isBudget || IDOf("", &b.ObjectMeta).Namespace != namespace {
			continue
		}
		if labels == nil {
			labels = PodLabelsOf(o)
		}
		if b.Spec.Selector.Matches(labels) {
			budgets = append(budgets, b)
		}
	}
	return budgets
}

// PodLabelsOf returns the labels of the pods of a Job or CronJob, including the labels that Kubernetes adds.
func PodLabelsOf(o jobsim.Object) map[string]string {
	j := &job.Job{}
	switch o := o.(type) {
	case *job.Job:
		j = clone.Of(o)
	case *cronjob.CronJob:
		j = firstrun.NewJob(clone.Of(o), sim.DefaultStart)
	}
	j.PrepareForCreate()
	return j.Spec.Template.Labels
}

// NameBudgets returns a phrase such as "PodDisruptionBudget a" or "PodDisruptionBudgets a and b".
func NameBudgets(budgets ...*policy.PodDisruptionBudget) string {
	names := legible.Each(budgets, func(b *policy.PodDisruptionBudget) string { return legible.Line(b.Name) })
	if len(names) == 1 {
		return "PodDisruptionBudget " + names[0]
	}
	return "PodDisruptionBudgets " + legible.List(names)
}

// explainBudget returns a sentence that says why a drain cannot evict the Job's pods.
func (s *Subject) explainBudget() string {
	const refuses = " selects the Job's pods, and refuses to evict them while they run"
	budgets := BudgetsOf(s.object(), s.Config.Policies)
	switch {
	case len(budgets) == 0: // a budget may select by a label that only some pods get, such as an index
		return "A PodDisruptionBudget" + refuses + "."
	case len(budgets) > 1:
		return NameBudgets(budgets...) + " select the Job's pods, and Kubernetes refuses to evict a running pod that has several budgets."
	}
	text := NameBudgets(budgets...) + refuses
	// For a Job's pods, Kubernetes can evaluate only a minAvailable that is a plain number. Any other
	// budget refuses the eviction, however many pods are ready.
	if minAvailable := budgets[0].Spec.MinAvailable; minAvailable != nil && !minAvailable.Percent {
		text += ", unless enough of the other pods that it selects are ready"
	}
	return text + "."
}
