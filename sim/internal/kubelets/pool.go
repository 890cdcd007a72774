package kubelets

import (
	"github.com/jobsim/jobsim/internal/util/share"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/pod/kubelet"
)

// A Pool holds spare memory and immutable values that consecutive clusters can reuse.
type Pool struct {
	rules     sharingRules
	workers   []*podWorker // idle workers, kept for reuse
	view      *pod.Pod     // a spare copy for a podView, or nil
	decisions [4]*podNotes // recently shared values, newest first
}

// sharingRules makes the same decisions as a kubelet.Kubelet, but saves memory by sharing equal
// values between pods.
type sharingRules interface {
	Sync(kubelet.Kubelet, kubelet.Observation) kubelet.Decision
}

// maxKeptWorkers is the most idle pod workers that Reset keeps, because it must clear each one.
const maxKeptWorkers = 64

// NewPool returns an empty Pool.
func NewPool() *Pool { return &Pool{rules: share.NewKubelet().(sharingRules)} }

// Reset drops all references to the cluster that has used the Pool, so that another can use it.
func (p *Pool) Reset() {
	p.view = nil
	kept := min(len(p.workers), maxKeptWorkers)
	clear(p.workers[kept:])
	p.workers = p.workers[:kept]
	for _, w := range p.workers {
		clear(w.runs)
		clear(w.containers)
		*w = podWorker{runs: w.runs, containers: w.containers}
	}
}

// worker returns an unused podWorker for a pod with n containers.
func (p *Pool) worker(n int) *podWorker {
	if last := len(p.workers) - 1; last >= 0 && cap(p.workers[last].containers) >= n {
		w := p.workers[last]
		p.workers[last] = nil
		p.workers = p.workers[:last]
		w.runs, w.containers = w.runs[:n], w.containers[:n]
		return w
	}
	if n > 1 {
		return &podWorker{runs: make([]kubelet.Run, n), containers: make([]container, n)}
	}
	w := new(struct { // a single allocation for the usual pod with one container
		podWorker
		runs       [1]kubelet.Run
		containers [1]container
	})
	w.podWorker.runs, w.podWorker.containers = w.runs[:n], w.containers[:n]
	return &w.podWorker
}
