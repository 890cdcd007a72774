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
	"github.com/jobsim/jobsim/internal/k8s/podrules"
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
	jobs := informers.NewSharedInformerFactory(client, 0)
	pods := informers.NewSharedInformerFactory(client, 0)
	adapter.Client = orderedClient{Interface: client, calls: c.order}
	adapter.NewQueue = c.newQueue
	adapter.JobReconciler = ordered{Reconciler: adapter.Jobs, choices: c.choices}
	jobs.Batch().V1().Jobs().Informer()
	pods.Core().V1().Pods().Informer()
	jobs.Start(ctx.Done())
	pods.Start(ctx.Done())
	synctest.Wait() // fill the caches first, so that the controller starts without delay
	return running(ctx, cancel, func(ctx context.Context, workers int) {
		adapter.Workers = workers
		must(adapter.RunJobs(ctx, podInformer{PodInformer: pods.Core().V1().Pods(), choices: c.choices, calls: c.order}, jobs.Batch().V1().Jobs()))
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
		k := orphanKey{kind: 0, namespace: namespace, value: value}
		if strings.HasPrefix(value, "?") { // a selector instead of a pod's name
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

// Plan implements job.Reconciler. It first sorts the pods, so that the controller picks the same pods as jobsim did.
func (r ordered) Plan(o job.Observation) job.Plan {
	removed := r.choices.removed[r.choices.now()]
	counting := map[string]int{}
	if r.choices.countsFew {
		removed = nil
		counting = r.choices.counting()
	}
	slices.SortFunc(o.Pods, func(a, b *pod.Pod) int {
		idA, ageA, _ := r.choices.identities.Known(a.UID)
		idB, ageB, _ := r.choices.identities.Known(b.UID)
		removedFirst := podrules.FalseFirst(!removed[idA.String()], !removed[idB.String()])
		byPriority := cmp.Compare(priority(counting, idA.String()), priority(counting, idB.String()))
		return cmp.Or(removedFirst, byPriority, cmp.Compare(ageA, ageB))
	})
	return r.Reconciler.Plan(o)
}
