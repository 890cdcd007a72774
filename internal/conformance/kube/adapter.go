package kube

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"testing/synctest"

	"github.com/go-logr/logr"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/klog/v2"

	"github.com/jobsim/jobsim/internal/conformance/scenario"
	"github.com/jobsim/jobsim/internal/podorder"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/kube/controller"
)

// jobControllerOf returns what runs the Job controller of the Plan.
func (c *cluster) jobControllerOf(p Plan) func(*fake.Clientset) (stop func()) {
	return func(client *fake.Clientset) func() {
		if p.Adapter == nil {
			return startController(client, c.turns, c.choices, c.order)
		}
		return c.startAdapter(client, *p.Adapter)
	}
}

// startAdapter is startController for jobsim's controller of API servers.
func (c *cluster) startAdapter(client *fake.Clientset, adapter controller.Controller) (stop func()) {
	ctx, cancel := context.WithCancel(klog.NewContext(context.Background(), logr.Discard()))
	jobs, pods := informers.NewSharedInformerFactory(client, 0), informers.NewSharedInformerFactory(client, 0)
	adapter.Client, adapter.NewQueue = orderedClient{client, c.order}, c.newQueue
	adapter.JobReconciler = ordered{adapter.Jobs, c.choices}
	jobs.Batch().V1().Jobs().Informer()
	pods.Core().V1().Pods().Informer()
	jobs.Start(ctx.Done())
	pods.Start(ctx.Done())
	synctest.Wait() // with full caches the controller starts at once
	return running(ctx, cancel, func(ctx context.Context, workers int) {
		adapter.Workers = workers
		must(adapter.RunJobs(ctx, podInformer{pods.Core().V1().Pods(), c.choices, c.order}, jobs.Batch().V1().Jobs()))
	}, jobs, pods)
}

// newQueue makes the work queues of the adapter, with gates.
func (c *cluster) newQueue(name string, limiter workqueue.TypedRateLimiter[string]) workqueue.TypedRateLimitingInterface[string] {
	g, queue := newGate(limiter, c.agenda)
	if name == "job" {
		g.delays.isBefore = c.turns.isBefore(scenario.SyncJob)
		c.turns.jobs = g
	} else {
		c.turns.orphans = namedPods{g}
	}
	return queue
}

// namedPods is a gate for the keys of the adapter's orphans: the name of a pod or, behind a
// question mark, a selector.
type namedPods struct{ *gate[string] }

func (n namedPods) waiting() []orphanKey {
	var all []orphanKey
	for _, key := range n.gate.waiting() {
		namespace, value, _ := strings.Cut(key, "/")
		k := orphanKey{0, namespace, value}
		if strings.HasPrefix(value, "?") {
			k.kind = 1
		}
		all = append(all, k)
	}
	return all
}

func (n namedPods) next(k orphanKey) bool { return n.gate.next(k.namespace + "/" + k.value) }

// ordered are the rules for pods in the order in which they came, as jobsim has them: informers list
// them in any. Before them come those that the other side's trace shows as let go of or deleted at
// this moment, since the rules choose the first among equals; and where a sync counts few pods, those that
// the other side counts.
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
			cmp.Compare(turn(counting, first.String()), turn(counting, second.String())), cmp.Compare(age, than))
	})
	return r.Reconciler.Plan(o)
}
