package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"testing/synctest"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/metadata"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/controller/podgc"
	utilpod "k8s.io/kubernetes/pkg/util/pod"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/conformance/wire"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

// realRun holds the state of one run of a scenario under Kubernetes' own scheduler and controllers.
type realRun struct {
	scenario  *Scenario
	client    *fake.Clientset
	metadata  metadata.Interface
	trace     *Trace
	admission podAdmission
	nodes     *nodeControllers
	faults    faults
	tasks     []task
}

// task is a function scheduled to run at a given time.
type task struct {
	at time.Duration
	do func() error
}

func (p *realRun) plan(at time.Duration, do func() error) {
	p.tasks = append(p.tasks, task{at: at, do: do})
}

// playReal runs the scenario with Kubernetes' own controllers and returns the trace. o is the result of the same
// scenario in jobsim, and supplies the kubelets' API calls. playReal must be called in a synctest bubble.
func playReal(s *Scenario, o *ours) (*Trace, error) {
	trace := newTrace()
	ctx, cancel := context.WithCancel(klog.NewContext(context.Background(), discard))
	defer cancel()
	client, others := newClient(trace)
	p := &realRun{
		scenario: s, trace: trace, client: client, metadata: newMetadataClient(client),
		faults: faults{rules: s.Faults, calls: make([]int, len(s.Faults))},
	}
	for i := range s.Nodes {
		if err := createNode(p.client, s.node(i), s.isUniform()); err != nil {
			return nil, err
		}
	}
	factory := informers.NewSharedInformerFactory(p.client, 0)
	nodes, evictions, err := newNodeControllers(ctx, p.client, p.clientOf(sim.ComponentTaintEviction), factory, trace)
	if err != nil {
		return nil, err
	}
	p.nodes = nodes
	collector := podgc.NewPodGCInternal(ctx, p.clientOf(sim.ComponentPodGC), factory.Core().V1().Pods(), factory.Core().V1().Nodes(),
		s.Keeps, podGCPeriod, quarantine-clockSlack)
	garbage, err := newGarbageCollector(ctx, p.client, p.metadata, factory)
	if err != nil {
		return nil, err
	}
	usage, quotas, err := newQuotas(ctx, p.client, factory)
	if err != nil {
		return nil, err
	}
	p.admission = newPodAdmission(quotas)
	scheduler, seen, err := newScheduler(ctx, p.clientOf(sim.ComponentScheduler), others, trace, o, s)
	if err != nil {
		return nil, err
	}
	factory.Start(ctx.Done())
	seen.Start(ctx.Done())
	synctest.Wait()
	for _, run := range []func(context.Context){
		evictions.Run, collector.Run, scheduler.Run,
		func(ctx context.Context) { usage.Run(ctx, 1) },
		func(ctx context.Context) { garbage.Run(ctx, 1, time.Minute) },
		func(ctx context.Context) { doNodeProcessingPassWorker(nodes.lifecycle, ctx) },
		func(ctx context.Context) { doPodProcessingWorker(nodes.lifecycle, ctx) },
	} {
		go run(ctx)
	}
	synctest.Wait()
	err = resyncMonitors(garbage, discard, collected())
	if err == nil {
		err = p.run(o)
	}
	cancel()
	nodes.stop()
	factory.Shutdown()
	seen.Shutdown()
	synctest.Wait()
	return trace, err
}

// run executes the scenario against Kubernetes in time order. It creates the objects, performs the actions and triggers
// the node health checks. It also replays the API calls of jobsim's kubelets, which are recorded in o.
func (p *realRun) run(o *ours) error {
	s := p.scenario
	for i := range s.Owners {
		p.plan(s.Owners[i].Create, func() error { return p.createOwner(i) })
	}
	for i := range s.Pods {
		p.plan(s.Pods[i].Create, func() error { return p.createPod(i) })
	}
	for _, a := range s.Actions {
		p.plan(a.At, func() error { return p.act(a) })
	}
	for _, c := range o.calls {
		p.plan(c.at, func() error {
			if err := p.call(c); apierrors.ReasonForError(err) == metav1.StatusReasonUnknown {
				return err
			}
			return nil // if the API server rejects the call, the pod's trace will differ from jobsim's
		})
	}
	for _, one := range o.starved {
		p.plan(one.at, func() error { return p.nodes.starve(one.node) })
		p.plan(one.at+pressureTransition, func() error { return p.nodes.showMemory(one.node) })
	}
	p.planHealthChecks()
	slices.SortStableFunc(p.tasks, func(a, b task) int { return int(a.at - b.at) })
	for _, t := range p.tasks {
		if t.at > s.Until {
			break
		}
		synctest.Sleep(t.at - time.Since(start))
		if err := t.do(); err != nil {
			return fmt.Errorf("at %s: %w", t.at, err)
		}
	}
	synctest.Sleep(s.Until - time.Since(start))
	return nil
}

// planHealthChecks schedules a node health check every five seconds. It adds checks at the times when the result may
// change: at each scenario action (such as a node outage), one node monitor grace period later, and whenever the rate
// limit then allows another node to be tainted.
func (p *realRun) planHealthChecks() {
	for at := time.Duration(0); at <= p.scenario.Until; at += monitorPeriod {
		p.plan(at, p.nodes.checkHealth)
	}
	for _, a := range p.scenario.Actions {
		for _, wait := range []time.Duration{0, monitorGrace} {
			for n := range time.Duration(p.scenario.allNodes() + 1) {
				p.plan(a.At+wait+n*taintInterval, p.nodes.checkHealth)
			}
		}
	}
}

func (p *realRun) pods() typedcorev1.PodInterface {
	return p.client.CoreV1().Pods(sim.DefaultNamespace)
}

// object returns the object with the given kind and name, or nil if there is none.
func (p *realRun) object(kind, name string) metav1.Object {
	var o metav1.Object
	var err error
	ctx, batch := context.Background(), p.client.BatchV1()
	switch kind {
	case job.Kind:
		o, err = batch.Jobs(sim.DefaultNamespace).Get(ctx, name, metav1.GetOptions{})
	case cronjob.Kind:
		o, err = batch.CronJobs(sim.DefaultNamespace).Get(ctx, name, metav1.GetOptions{})
	default:
		o, err = p.pods().Get(ctx, name, metav1.GetOptions{})
	}
	if err != nil {
		return nil
	}
	return o
}

func (p *realRun) uid(kind, name string) jobsim.UID {
	if o := p.object(kind, name); o != nil {
		return jobsim.UID(o.GetUID())
	}
	return ""
}

// createPod runs admission on the scenario's i-th pod and creates it.
func (p *realRun) createPod(i int) error {
	admitted, err := p.admission.admit(wire.Over[pod.Pod, corev1.Pod](p.scenario.pod(i, p.uid)))
	if apierrors.IsForbidden(err) {
		p.trace.refused(time.Now(), podName(i), err)
		return nil
	}
	if err == nil {
		prioritize(admitted)
		_, err = p.pods().Create(context.Background(), admitted, metav1.CreateOptions{})
	}
	return err
}

// createOwner creates the scenario's i-th owner, a Job or a CronJob.
func (p *realRun) createOwner(i int) error {
	ctx, batch := context.Background(), p.client.BatchV1()
	var err error
	switch o := p.scenario.owner(i, p.uid).(type) {
	case *job.Job:
		_, err = batch.Jobs(sim.DefaultNamespace).Create(ctx, wire.Over[job.Job, batchv1.Job](o), metav1.CreateOptions{})
	case *cronjob.CronJob:
		_, err = batch.CronJobs(sim.DefaultNamespace).Create(ctx, wire.Over[cronjob.CronJob, batchv1.CronJob](o), metav1.CreateOptions{})
	}
	return err
}

// act performs a scenario action, such as deleting a pod, in the cluster that Kubernetes' own controllers manage.
func (p *realRun) act(a Action) error {
	kind := pod.Kind
	name := podName(a.Of)
	switch a.Verb {
	case Lose:
		p.nodes.lost[nodeName(a.Of)] = true
		return p.nodes.renew(nodeName(a.Of))
	case Recover:
		return p.nodes.recover(nodeName(a.Of))
	case Cordon, Uncordon:
		return changeNode(p.client, nodeName(a.Of), func(n *corev1.Node) { n.Spec.Unschedulable = a.Verb == Cordon })
	case Resize:
		return changeNode(p.client, nodeName(a.Of), func(n *corev1.Node) {
			n.Status.Allocatable[corev1.ResourcePods] = room(a.Room)[corev1.ResourcePods]
		})
	case AddNode:
		return createNode(p.client, sim.Node{Name: nodeName(a.Of), Pods: a.Room}, p.scenario.isUniform())
	case RemoveNode:
		return p.nodes.remove(nodeName(a.Of))
	case SwitchOff:
		return changeNode(p.client, nodeName(a.Of), func(n *corev1.Node) {
			n.Spec.Taints = append(n.Spec.Taints, corev1.Taint{Key: outOfService, Value: switchedOff, Effect: corev1.TaintEffectNoExecute})
		})
	case Taint:
		return changeNode(p.client, nodeName(a.Of), func(n *corev1.Node) {
			if !slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool { return t.Key == outOfService && t.Value == "" }) {
				n.Spec.Taints = append(n.Spec.Taints, corev1.Taint{Key: outOfService, Effect: corev1.TaintEffectNoExecute})
			}
		})
	case EvictPod:
		return nil // nothing to do: the test replays the API calls with which jobsim's kubelet evicted the pod
	case Change:
		return changeNode(p.client, nodeName(a.Of), func(n *corev1.Node) { makeLike(n, a.Like) })
	case SetQuota:
		return setQuota(p.client, a.Of)
	case DeleteOwner, ReleaseOwner:
		kind = p.scenario.Owners[a.Of].kind()
		name = ownerName(a.Of)
	}
	o := p.object(kind, name)
	if o == nil {
		return nil
	}
	client := p.metadata.Resource(resources[kind]).Namespace(sim.DefaultNamespace)
	if a.Verb == DeletePod || a.Verb == DeleteOwner {
		options := metav1.DeleteOptions{GracePeriodSeconds: a.Grace}
		if a.Policy != "" {
			options.PropagationPolicy = new(metav1.DeletionPropagation(a.Policy))
		}
		return client.Delete(context.Background(), name, options)
	}
	held := slices.DeleteFunc(slices.Clone(o.GetFinalizers()), func(f string) bool { return f == finalizer })
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"finalizers": held}})
	if err == nil {
		_, err = client.Patch(context.Background(), name, types.MergePatchType, patch, metav1.PatchOptions{})
	}
	return err
}

// call replays an API call that a kubelet made in jobsim.
func (p *realRun) call(c call) error {
	ctx := context.Background()
	name := c.after.Name
	switch c.verb {
	case sim.VerbDelete:
		return p.pods().Delete(ctx, name, *metav1.NewDeleteOptions(0))
	case sim.VerbUpdateStatus:
		stored, err := p.pods().Get(ctx, name, metav1.GetOptions{})
		if err != nil {
			return err
		}
		status := func(p *pod.Pod) corev1.PodStatus { return *wire.Over[pod.Status, corev1.PodStatus](&p.Status) }
		_, _, _, err = utilpod.PatchPodStatus(ctx, p.client, stored.Namespace, name, stored.UID, status(c.before), status(c.after))
		return err
	}
	return fmt.Errorf("unknown call: %s pod %s", c.verb, name)
}
