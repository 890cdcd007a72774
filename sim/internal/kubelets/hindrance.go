package kubelets

import (
	"fmt"

	"github.com/jobsim/jobsim/internal/k8s/image"
	"github.com/jobsim/jobsim/internal/workloads/obstacle"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// Hindrance returns why no kubelet lets one of the pod's containers do its work, or "" if there is no such reason.
// It leaves out volumes, every failure that the workload asks for, and what only keeps a container from restarting.
func (k *Kubelets) Hindrance(r *store.Pod) string {
	p := r.Get()
	var owner *job.Job
	if row := r.Owner(); row != nil {
		owner = row.Get()
	}
	w := k.workers.Get(r)
	for i := range len(p.Spec.InitContainers) + len(p.Spec.Containers) {
		c := p.Spec.Container(i)
		if image.IsMistake(c.Image) {
			return fmt.Sprintf("the image %q of container %s is not a valid name", image.WithoutCredentials(c.Image), c.Name)
		}
		if o := k.obstacleOf(p, c, owner); o.Kind != obstacle.None {
			path, problem := o.Field()
			return path + " " + problem
		}
		if w != nil && w.containers[i].activity == retryingSpec && !hasStarted(w.runs[i]) {
			return w.runs[i].ConfigError
		}
	}
	n := k.opts.Nodes.Find(p.Spec.NodeName)
	if n == nil || !p.IsTerminal() {
		return ""
	}
	if rejection := k.checkAdmission(n, p); rejection != nil && rejection.Reason == p.Status.Reason {
		return rejection.Message
	}
	return ""
}
