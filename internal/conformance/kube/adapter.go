package kube

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"testing/synctest"

	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/util/workqueue"

	"github.com/jobsim/jobsim/internal/conformance/scenario"
	"github.com/jobsim/jobsim/internal/podorder"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/kube/controller"
)

// jobControllerOf returns a function that starts the Job controller under test: p.Adapter if it is set, and
// Kubernetes' own Job controller otherwise.
func (c *cluster) jobControllerOf(p Plan) func(*fake.Clientset) (stop func()) {
	return func(client *fake.Clientset) func() {
		if p.Adapter == nil {
			return startController(client, c.dispatcher, c.choices, c.order)
		}
		return c.startAdapter(client, *p.Adapter)
	}
}

// startAdapter is like startController, but runs jobsim's controller (sim/kube/controller).
func (c *cluster) startAdapter(client *fake.Clientset, adapter controller.Controller) (stop func()) {
	ctx, cancel := silentContext()
	jobs, pods := informers.NewSharedInformerFactory(client, 0), informers.NewSharedInformerFactory(client, 0)
	adapter.Client, adapter.NewQueue = orderedClient{client, c.order}, c.newQueue
	adapter.JobReconciler = ordered{adapter.Jobs, c.choices}
	jobs.Batch().V1().Jobs().Informer()
	pods.Core().V1().Pods().Informer()
	jobs.Start(ctx.Done())
	pods.Start(ctx.Done())
	synctest.Wait() // fill the caches first, so that the controller starts without delay
	return running(ctx, cancel, func(ctx context.Context, workers int) {
		adapter.Workers = workers
		must(adapter.RunJobs(ctx, podInformer{pods.Core().V1().Pods(), c.choices, c.order}, jobs.Batch().V1().Jobs()))
	}, jobs, pods)
}

// newQueue creates a work queue for jobsim's Job controller. The queue hands out a key only when the test asks it to.
// If name is "job", newQueue creates the queue of Jobs, and otherwise the queue of orphaned pods.
func (c *cluster) newQueue(name string, limiter workqueue.TypedRateLimiter[string]) workqueue.TypedRateLimitingInterface[string] {
	g, queue := newManualQueue(limiter, c.taskQueue)
	if name == "job" {
		g.delays.isBefore = c.dispatcher.isBefore(scenario.SyncJob)
		c.dispatcher.jobs = g
	} else {
		c.dispatcher.orphans = namedPods{g}
	}
	return queue
}

// namedPods implements orphanQueue for the work queue of orphaned pods in jobsim's Job controller. It converts that
// queue's string keys, "namespace/pod-name" or "namespace/?selector", to and from orphanKey structs.
type namedPods struct{ *manualQueue[string] }

func (n namedPods) waiting() []orphanKey {
	var all []orphanKey
	for _, key := range n.manualQueue.waiting() {
		namespace, value, _ := strings.Cut(key, "/")
		k := orphanKey{0, namespace, value}
		if strings.HasPrefix(value, "?") {
			k.kind = 1
		}
		all = append(all, k)
	}
	return all
}

func (n namedPods) next(k orphanKey) bool { return n.manualQueue.next(k.namespace + "/" + k.value) }

// ordered wraps jobsim's Job reconciler so that it picks the same pods from informers as in an earlier simulator run.
// It sorts the pods, because the reconciler picks the first of equal pods and informers list pods in any order. Pods
// that the simulator deleted or removed a finalizer from at the current time come first, then the oldest pods. If the
// test lowers MaxUncountedPods, choices.counting decides which pods come first instead.
type ordered struct {
	job.Reconciler
	choices *choices
}

// Plan implements job.Reconciler.
func (r ordered) Plan(o job.Observation) job.Plan {
	removed, counting := r.choices.removed[r.choices.now()], map[string]int{}
	if r.choices.countsFew {
		removed, counting = nil, r.choices.counting()
	}
	slices.SortFunc(o.Pods, func(a, b *pod.Pod) int {
		first, age, _ := r.choices.identities.Known(a.UID)
		second, than, _ := r.choices.identities.Known(b.UID)
		return cmp.Or(podorder.FalseFirst(!removed[first.String()], !removed[second.String()]),
			cmp.Compare(priority(counting, first.String()), priority(counting, second.String())), cmp.Compare(age, than))
	})
	return r.Reconciler.Plan(o)
}
