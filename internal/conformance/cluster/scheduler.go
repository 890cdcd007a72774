package cluster

import (
	"context"
	"fmt"
	"maps"
	"math"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/events"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler"
	"k8s.io/kubernetes/pkg/scheduler/apis/config"
	"k8s.io/kubernetes/pkg/scheduler/apis/config/latest"
	"k8s.io/kubernetes/pkg/scheduler/framework"
	frameworkruntime "k8s.io/kubernetes/pkg/scheduler/framework/runtime"
)

// attempts is subtracted from jobsim's scheduling latency to get the time that a pod waits for Kubernetes' scheduler.
// It leaves time for a batch of scheduling attempts. The test makes each attempt take a nanosecond, because pods
// rejected at the same instant would be requeued in random order.
const attempts = 100 * time.Nanosecond

// newScheduler returns Kubernetes' scheduler and its informer factory. The scheduler has jobsim's latency, and backs
// off only if the scenario makes its API calls fail. It prefers the node that jobsim chose for each pod. If the nodes
// differ only in pod capacity, that preference only breaks ties. Otherwise it overrides all scores.
func newScheduler(
	ctx context.Context, server *fake.Clientset, others clienttesting.ObjectTracker, trace *Trace, o *ours, scenario *Scenario,
) (*scheduler.Scheduler, informers.SharedInformerFactory, error) {
	settings, err := latest.Default()
	if err != nil {
		return nil, nil, err
	}
	plugins := &settings.Profiles[0].Plugins.MultiPoint
	deciding := config.Plugin{Name: asInJobsim{}.Name(), Weight: 1_000_000}
	if scenario.isUniform() {
		deciding.Weight = 1
		for i := range plugins.Enabled {
			plugins.Enabled[i].Weight *= 1000
		}
	}
	plugins.Enabled = append(plugins.Enabled, deciding)
	client := newSchedulerClient(server, others)
	factory := scheduler.NewInformerFactory(client, 0, nil)
	initialBackOff := int64(0)
	maxBackOff := int64(0)
	longest := time.Duration(math.MaxInt64)
	if scenario.failsScheduling() {
		initialBackOff, maxBackOff, longest = 1, 10, 10*time.Millisecond // poll, since the end of a back-off is not signaled
	}
	// Canceling this context stops the scheduler's metrics, which would take most of the test's time.
	unmeasured, cancel := context.WithCancel(ctx)
	defer cancel()
	s, err := scheduler.New(unmeasured, client, factory, nil,
		func(string) events.EventRecorderLogger { return schedulerEvents{trace} },
		scheduler.WithProfiles(settings.Profiles...),
		scheduler.WithFrameworkOutOfTreeRegistry(frameworkruntime.Registry{
			asInJobsim{}.Name(): func(context.Context, runtime.Object, fwk.Handle) (fwk.Plugin, error) { return asInJobsim{o.nodes}, nil },
		}),
		scheduler.WithPodInitialBackoffSeconds(initialBackOff), scheduler.WithPodMaxBackoffSeconds(maxBackOff),
		scheduler.WithPodMaxInUnschedulablePodsDuration(math.MaxInt64))
	if err != nil {
		return nil, nil, err
	}
	next := s.NextEntity
	changed := notified(factory)
	due := dueTimes{}
	s.NextEntity = func(logger klog.Logger) (framework.QueuedEntityInfo, error) {
		for {
			wait := due.next(s.SchedulingQueue.PodsInActiveQ())
			if wait <= 0 {
				break
			}
			select {
			case <-changed:
				time.Sleep(time.Nanosecond) // let the scheduling queue see the change too
			case <-time.After(min(wait, longest)):
			case <-ctx.Done():
				return nil, nil
			}
		}
		time.Sleep(time.Nanosecond)
		return next(logger)
	}
	return s, factory, nil
}

// dueTimes maps each pod in the scheduler's active queue to the time at which the scheduler may try to place it. The
// wait reproduces jobsim's scheduling latency.
type dueTimes map[types.UID]time.Time

// next returns the time until the scheduler may try to place a pod from its active queue, which is given as pods. It
// also updates t: it adds newly queued pods and removes the pods that have left the queue.
func (t dueTimes) next(pods []*corev1.Pod) time.Duration {
	now, wait := time.Now(), time.Duration(math.MaxInt64)
	waiting := dueTimes{}
	for _, p := range pods {
		at, known := t[p.UID]
		if !known {
			at = now.Add(scheduling - attempts)
		}
		waiting[p.UID] = at
		wait = min(wait, at.Sub(now))
	}
	clear(t)
	maps.Copy(t, waiting)
	return wait
}

// notified returns a channel that receives a value when a pod or a node changes.
func notified(factory informers.SharedInformerFactory) <-chan struct{} {
	changed := make(chan struct{}, 1)
	notify := func() {
		select {
		case changed <- struct{}{}:
		default:
		}
	}
	for _, informer := range []cache.SharedIndexInformer{factory.Core().V1().Pods().Informer(), factory.Core().V1().Nodes().Informer()} {
		_, _ = informer.AddEventHandler(cache.ResourceEventHandlerFuncs{
			AddFunc: func(any) { notify() }, UpdateFunc: func(any, any) { notify() }, DeleteFunc: func(any) { notify() },
		}) // fails only if the informer has stopped
	}
	return changed
}

// asInJobsim is a scheduler scoring plugin that prefers the node that jobsim chose. nodes maps pod names to node names.
type asInJobsim struct{ nodes map[string]string }

// Name implements fwk.Plugin.
func (asInJobsim) Name() string { return "AsInJobsim" }

// Score implements fwk.ScorePlugin.
func (a asInJobsim) Score(_ context.Context, _ fwk.CycleState, p *corev1.Pod, node fwk.NodeInfo) (int64, *fwk.Status) {
	if a.nodes[p.Name] == node.Node().Name {
		return 1, nil
	}
	return 0, nil
}

// ScoreExtensions implements fwk.ScorePlugin.
func (asInJobsim) ScoreExtensions() fwk.ScoreExtensions { return nil }

// schedulerEvents records the events of the scheduler.
type schedulerEvents struct{ trace *Trace }

// Eventf implements events.EventRecorder.
func (r schedulerEvents) Eventf(about, _ runtime.Object, kind, reason, _, note string, args ...any) {
	r.trace.event(time.Now(), time.Now(), 1, "default-scheduler", kind, reason, about.(*corev1.Pod).Name, fmt.Sprintf(note, args...))
}

// WithLogger implements events.EventRecorderLogger.
func (r schedulerEvents) WithLogger(klog.Logger) events.EventRecorderLogger { return r }

// newSchedulerClient returns a client whose pod watch omits terminated pods, as the scheduler's field selector
// requires. The client sends pod requests to the given server, and all other requests to the given tracker.
func newSchedulerClient(server *fake.Clientset, others clienttesting.ObjectTracker) *fake.Clientset {
	client := &fake.Clientset{}
	client.AddReactor("*", "pods", func(action clienttesting.Action) (bool, runtime.Object, error) {
		o, err := server.Invokes(action, nil)
		return true, o, err
	})
	client.AddWatchReactor("pods", func(action clienttesting.Action) (bool, watch.Interface, error) {
		w, err := server.InvokesWatch(action)
		if err != nil {
			return true, nil, err
		}
		return true, watchActive(w), nil
	})
	client.AddReactor("*", "*", clienttesting.ObjectReaction(others))
	client.AddWatchReactor("*", func(action clienttesting.Action) (bool, watch.Interface, error) {
		w, err := others.Watch(action.GetResource(), action.GetNamespace())
		return true, w, err
	})
	return client
}

// watchActive filters a pod watch. It reports a pod as deleted when the pod succeeds or fails, and
// drops the pod's later events.
func watchActive(all watch.Interface) watch.Interface {
	events := make(chan watch.Event)
	active := watch.NewProxyWatcher(events)
	known := map[string]bool{}
	go func() {
		defer all.Stop()
		for {
			var e watch.Event
			select {
			case e = <-all.ResultChan():
			case <-active.StopChan():
				return
			}
			p := e.Object.(*corev1.Pod)
			if p.Status.Phase == corev1.PodSucceeded || p.Status.Phase == corev1.PodFailed {
				e.Type = watch.Deleted
			}
			if e.Type == watch.Deleted && !known[p.Name] {
				continue
			}
			known[p.Name] = e.Type != watch.Deleted
			select {
			case events <- e:
			case <-active.StopChan():
				return
			}
		}
	}()
	return active
}

// room returns a node's allocatable resources for a pod capacity, where 0 means unlimited. CPU and memory are sized so
// that the scheduler counts a pod without requests as 1% of each, and thus prefers the node with the fewest pods.
func room(pods int) corev1.ResourceList {
	if pods == 0 {
		pods = math.MaxInt32
	}
	return corev1.ResourceList{
		corev1.ResourcePods: *resource.NewQuantity(int64(pods), resource.DecimalSI),
		corev1.ResourceCPU:  resource.MustParse("10"), corev1.ResourceMemory: resource.MustParse("20000Mi"),
	}
}
