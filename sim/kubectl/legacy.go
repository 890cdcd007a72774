package kubectl

import (
	"cmp"
	"fmt"
	"strconv"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// This file reproduces the tables of kubectl 1.2 from 2016 (upstream:
// pkg/kubectl/resource_printer.go in that release). Terminated pods are hidden unless -a is given.
// Finished Jobs are never hidden: they stay in "kubectl get jobs" with their SUCCESSFUL count.

var legacyPods = view{
	prefix:  "po",
	columns: columnsOf("NAME,READY,STATUS,RESTARTS,AGE,+NODE"),
	cells:   legacyPodCells,
	hidden:  func(o jobsim.Object) bool { return o.(*pod.Pod).IsTerminal() },
}

var legacyJobs = view{
	prefix:  "jobs",
	columns: columnsOf("NAME,DESIRED,SUCCESSFUL,AGE,+CONTAINER(S),+IMAGE(S),+SELECTOR"),
	cells:   legacyJobCells,
}

// legacyPodCells returns a pod's table row in the format of kubectl 1.2. It ignores init
// containers, and shows every pod that is being deleted as Terminating.
func legacyPodCells(now time.Time, o jobsim.Object) []string {
	p := o.(*pod.Pod)
	s := podSummary{status: cmp.Or(p.Status.Reason, string(p.Status.Phase)), total: len(p.Spec.Containers)}
	s.addContainers(p)
	if p.DeletionTimestamp != nil {
		s.status = "Terminating"
	}
	return []string{
		p.Name, fmt.Sprintf("%d/%d", s.ready, s.total), s.status, strconv.FormatInt(s.restarts.count, 10),
		legacySince(now, p.CreationTimestamp), p.Spec.NodeName,
	}
}

func legacyJobCells(now time.Time, o jobsim.Object) []string {
	j := o.(*job.Job)
	desired := "<none>"
	if j.Spec.Completions != nil {
		desired = strconv.Itoa(int(*j.Spec.Completions))
	}
	names, images := containerCells(j.Spec.Template.Spec.Containers)
	return []string{
		j.Name, desired, strconv.Itoa(int(j.Status.Succeeded)), legacySince(now, j.CreationTimestamp), names,
		images, selectorText(j.Spec.Selector),
	}
}

func legacySince(now, t time.Time) string {
	if t.IsZero() {
		return "<unknown>"
	}
	return inScale(now.Sub(t), shortScales)
}
