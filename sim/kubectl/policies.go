package kubectl

import (
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/field"
	"github.com/jobsim/jobsim/sim/policy"
)

// policyKinds defines how kubectl handles the kinds in package policy.
var policyKinds = kinds{
	policyRow(policy.KindResourceQuota, "quota", view{columns: columnsOf("NAME,REQUEST,LIMIT,AGE"), cells: quotaCells}),
	policyRow(policy.KindLimitRange, "limits", view{}),
	policyRow(policy.KindPriorityClass, "pc", view{}),
	policyRow(policy.KindPodDisruptionBudget, "pdb", view{}),
}

func policyRow(kind, alias string, v view) *resource {
	r := policy.New(kind).APIResource()
	row := &resource{
		kind: kind, apiVersion: r.APIVersion, plural: r.Name, aliases: []string{alias}, view: v,
		clusterScoped: kind == policy.KindPriorityClass, notSimulated: []string{"watching"},
	}
	if kind == policy.KindResourceQuota {
		row.describe = describeQuota
	}
	return row
}

// describeQuota returns the limits and usage of a ResourceQuota (upstream: describeQuota).
func describeQuota(o jobsim.Object, _ DescribeOptions) string {
	w := newDescribeWriter(o.GetObjectMeta())
	w.line(0, "Resource\tUsed\tHard")
	w.line(0, "--------\t----\t----")
	if q, ok := o.(*policy.ResourceQuota); ok {
		for _, name := range field.Keys(q.Status.Hard) {
			w.line(0, "%s\t%s\t%s", name, q.Status.Used[name].String(), q.Status.Hard[name].String())
		}
	}
	return w.String()
}

// quotaCells returns the row of a ResourceQuota (upstream: printResourceQuota).
func quotaCells(now time.Time, o jobsim.Object) []string {
	var requests, limits []string
	if q, ok := o.(*policy.ResourceQuota); ok {
		for _, name := range field.Keys(q.Status.Hard) {
			cell := name + ": " + q.Status.Used[name].String() + "/" + q.Status.Hard[name].String()
			if strings.HasPrefix(name, "limits.") {
				limits = append(limits, cell)
			} else {
				requests = append(requests, cell)
			}
		}
	}
	m := o.GetObjectMeta()
	return []string{m.Name, strings.Join(requests, ", "), strings.Join(limits, ", "), since(now, m.CreationTimestamp)}
}
