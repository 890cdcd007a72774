package sim

import (
	"errors"
	"time"

	"github.com/jobsim/jobsim/internal/few"
	"github.com/jobsim/jobsim/pod"
)

// podGCPeriod is how often the pod garbage collector looks, counted from the
// start of the cluster (upstream: podgc's gcCheckPeriod).
const podGCPeriod = 20 * time.Second

// podGC is the pod garbage collector. It finds pods that are being deleted, are
// held by a finalizer and are on no node. No kubelet will ever report their
// end, so it marks them as Failed. A Job that replaces only failed pods waits
// for that (upstream: gcUnscheduledTerminating). Of very many pods that have ended it deletes some, too; see
// podgcterminated.go.
type podGC struct {
	finite
	cluster *Cluster
	view    informer
	looks   workQueue[struct{}]
	found   []*podRow         // what the next look will find, each once
	isFound map[*podRow]bool  // nil: none
	gone    workQueue[string] // nodes that are there no longer
	off     workQueue[*node]  // nodes whose machines are off
	// terminated is kept from the first look at a crowded cluster on; nil: there was none.
	terminated *terminatedPods
}

func startPodGC(c *Cluster) controller {
	c.podGC = podGC{
		cluster: c, view: c.informer(ComponentPodGC),
		looks: newWorkQueue(c, afterPodGCPeriod, func(c *Cluster, _ struct{}) error { return c.podGC.look() }),
		gone:  newWorkQueue(c, afterQuarantine, func(c *Cluster, name string) error { return c.podGC.collect(name) }),
		off:   newWorkQueue(c, afterPodGCPeriod, func(c *Cluster, n *node) error { return c.podGC.collectOff(n) }),
	}
	c.podGC.view.pods.subscribe(func(c *Cluster, n notice[pod.Pod, podDerived]) { c.podGC.podChanged(n) })
	return &c.podGC
}

// busy is false: a pod that has not ended keeps a run going by itself, and a run does not wait
// for one that has ended to be cleared away, as it does not for the time to live of a Job.
func (*podGC) busy() bool { return false }

func (g *podGC) podChanged(n notice[pod.Pod, podDerived]) {
	untilLook := podGCPeriod - g.cluster.now%podGCPeriod
	if g.terminated != nil {
		g.terminated.update(n.row)
	}
	if g.isCrowded() && n.row.outline().IsTerminal() {
		g.looks.addAfter(struct{}{}, untilLook)
	}
	switch on := n.row.derived.node; {
	case n.kind == Added && g.isOrphan(n.row.get()):
		g.quarantineAtLook(n.row, untilLook)
	case n.kind != Modified || n.row.get().DeletionTimestamp == nil:
	case on != nil:
		g.nodeChanged(on)
	case isUnscheduledTerminating(n.row) && len(n.row.get().Finalizers) > 0:
		g.find(n.row)
		g.looks.addAfter(struct{}{}, untilLook)
	}
}

func (g *podGC) find(r *podRow) {
	if !g.isFound[r] {
		g.found = append(g.found, r)
		few.Put(&g.isFound, r, true)
	}
}

// look marks all that were found since the last look, in one go. What is refused
// is left for the next one.
func (g *podGC) look() error {
	found := g.found
	g.found = nil
	clear(g.isFound)
	errs := g.removeTerminated()
	for _, r := range found {
		if err := g.fail(r); err != nil {
			g.find(r)
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

func (g *podGC) fail(r *podRow) error {
	if r.removed || !isUnscheduledTerminating(r) {
		return nil
	}
	return ignoreNotFound(ask(g.cluster, ComponentPodGC, VerbUpdateStatus, r, podFailed{}))
}

func isUnscheduledTerminating(r *podRow) bool {
	return r.get().IsTerminating() && r.get().Spec.NodeName == ""
}
