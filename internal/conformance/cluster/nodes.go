package cluster

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	corelisters "k8s.io/client-go/listers/core/v1"
	"k8s.io/client-go/tools/record"
	"k8s.io/kubernetes/pkg/controller/nodelifecycle"
	"k8s.io/kubernetes/pkg/controller/tainteviction"
)

// These are kube-controller-manager's settings for the node lifecycle controller. In a real cluster each health check
// takes some time, so ten monitor periods last slightly longer than the grace period. Checks take no virtual time, so
// the test shortens the grace period by clockSlack to get the same effect.
const (
	monitorPeriod = 5 * time.Second
	startupGrace  = time.Minute
	monitorGrace  = 50 * time.Second
	evictionRate  = 0.1
	secondaryRate = 0.01
	largeCluster  = 50
	unhealthyZone = 0.55
	clockSlack    = time.Microsecond
	taintInterval = 10 * time.Second // the interval between two node taints at evictionRate
)

// These are the pod garbage collector's settings (upstream: NewPodGC). It runs every podGCPeriod, and waits for
// quarantine before it deletes the pods of a missing node. In a real cluster each pass takes some time, so two periods
// last slightly longer than the quarantine.
const (
	podGCPeriod = 20 * time.Second
	quarantine  = 40 * time.Second
)

// nodeControllers drives the node lifecycle controller and simulates the kubelets' heartbeats.
type nodeControllers struct {
	client    *fake.Clientset
	lifecycle *nodelifecycle.Controller
	lost      map[string]bool
	starved   map[string]time.Time // when each node last ran out of memory
}

func newNodeControllers(
	ctx context.Context, client, evicting *fake.Clientset, factory informers.SharedInformerFactory, trace *Trace,
) (*nodeControllers, *tainteviction.Controller, error) {
	pods := factory.Core().V1().Pods()
	nodes := factory.Core().V1().Nodes()
	lifecycle, err := nodelifecycle.NewNodeLifecycleController(ctx, factory.Coordination().V1().Leases(), pods, nodes, factory.Apps().V1().DaemonSets(), client,
		monitorPeriod, startupGrace, monitorGrace-clockSlack, evictionRate, secondaryRate, largeCluster, unhealthyZone)
	if err != nil {
		return nil, nil, err
	}
	*field[record.EventRecorder](lifecycle, "recorder") = &recorder{trace: trace, component: "node-controller"}
	*field[int](lifecycle, "nodeUpdateWorkerSize") = 1
	*field[corelisters.NodeLister](lifecycle, "nodeLister") = inOrder{nodes.Lister()}
	*field[func() metav1.Time](lifecycle, "now") = func() metav1.Time {
		time.Sleep(time.Nanosecond) // queue nodes for tainting in the order in which they are checked
		return metav1.Now()
	}
	evictions, err := tainteviction.New(ctx, evicting, pods, nodes, "taint-eviction-controller")
	if err != nil {
		return nil, nil, err
	}
	*field[record.EventRecorder](evictions, "recorder") = &recorder{trace: trace, component: "taint-eviction-controller"}
	return &nodeControllers{client: client, lifecycle: lifecycle, lost: map[string]bool{}, starved: map[string]time.Time{}}, evictions, nil
}

// inOrder is a NodeLister that sorts nodes by name. The real lister returns them in map order.
type inOrder struct{ corelisters.NodeLister }

// List implements corelisters.NodeLister.
func (l inOrder) List(selector labels.Selector) ([]*corev1.Node, error) {
	nodes, err := l.NodeLister.List(selector)
	slices.SortFunc(nodes, func(a, b *corev1.Node) int { return strings.Compare(a.Name, b.Name) })
	return nodes, err
}

// recorder is a record.EventRecorder that writes a Kubernetes controller's events to the trace.
type recorder struct {
	trace     *Trace
	component string
	marked    sync.Map // maps a pod's name to the time of its "Marking for deletion" event
}

// Event implements record.EventRecorder.
func (r *recorder) Event(about runtime.Object, kind, reason, message string) {
	name := ""
	switch o := about.(type) {
	case *corev1.Pod:
		name = o.Name
	case *corev1.ObjectReference:
		if o.Kind == "Node" {
			return // jobsim has no Node objects, and so no events about them
		}
		name = o.Name
	}
	now := time.Now()
	switch {
	case strings.HasPrefix(message, "Marking for deletion"):
		r.marked.Store(name, now)
	case strings.HasPrefix(message, "Cancelling deletion"):
		// If a pod is deleted immediately, the controller may see the deletion before its own request
		// returns, and then cancels the eviction that it just performed. Ignore the event from that race.
		if at, ok := r.marked.Load(name); ok && now.Equal(at.(time.Time)) {
			return
		}
	}
	r.trace.event(now, now, 1, r.component, kind, reason, name, message)
}

// Eventf implements record.EventRecorder.
func (r *recorder) Eventf(about runtime.Object, kind, reason, format string, args ...any) {
	r.Event(about, kind, reason, fmt.Sprintf(format, args...))
}

// AnnotatedEventf implements record.EventRecorder.
func (r *recorder) AnnotatedEventf(about runtime.Object, _ map[string]string, kind, reason, format string, args ...any) {
	r.Eventf(about, kind, reason, format, args...)
}

// renew renews a node's lease, as its kubelet does for each heartbeat.
func (n *nodeControllers) renew(name string) error {
	ctx, leases := context.Background(), n.client.CoordinationV1().Leases(corev1.NamespaceNodeLease)
	lease, err := leases.Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return err
	}
	lease = lease.DeepCopy()
	lease.Spec.RenewTime = new(metav1.NowMicro())
	_, err = leases.Update(ctx, lease, metav1.UpdateOptions{})
	return err
}

// recover renews a node's lease and marks it ready, as its kubelet does after reconnecting.
func (n *nodeControllers) recover(name string) error {
	delete(n.lost, name)
	if err := n.renew(name); err != nil {
		return err
	}
	ctx := context.Background()
	node, err := n.client.CoreV1().Nodes().Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return err
	}
	node = node.DeepCopy()
	node.Spec.Taints = slices.DeleteFunc(node.Spec.Taints, func(t corev1.Taint) bool { return t.Key == outOfService && t.Value == switchedOff })
	for i := range node.Status.Conditions {
		if c := &node.Status.Conditions[i]; c.Type == corev1.NodeReady {
			c.LastHeartbeatTime = metav1.Unix(time.Now().Unix(), 0) // truncate now, or the next patch would look like a heartbeat
			if c.Status != corev1.ConditionTrue {
				c.Status = corev1.ConditionTrue
				c.Reason = "KubeletReady"
				c.Message = ""
				c.LastTransitionTime = metav1.Now()
			}
		}
	}
	n.setMemory(node)
	_, err = n.client.CoreV1().Nodes().UpdateStatus(ctx, node, metav1.UpdateOptions{})
	return err
}

// switchedOff is the value of a temporary out-of-service taint, which the test removes when the node recovers.
const switchedOff = "nodeshutdown"

// pressureTransition is how long a kubelet reports MemoryPressure after its node runs out of memory.
const pressureTransition = 5 * time.Minute

// starve records that a node has run out of memory, and reports MemoryPressure as its kubelet would.
func (n *nodeControllers) starve(name string) error {
	n.starved[name] = time.Now()
	return n.showMemory(name)
}

// showMemory updates a node's MemoryPressure condition, unless the node is lost or never ran out of memory.
func (n *nodeControllers) showMemory(name string) error {
	if _, ever := n.starved[name]; !ever || n.lost[name] {
		return nil
	}
	return changeNode(n.client, name, n.setMemory)
}

// setMemory sets the node's MemoryPressure condition. It does nothing if the node never ran out of memory.
func (n *nodeControllers) setMemory(node *corev1.Node) {
	at, ever := n.starved[node.Name]
	if !ever {
		return
	}
	c := corev1.NodeCondition{Type: corev1.NodeMemoryPressure, Status: corev1.ConditionFalse, LastHeartbeatTime: metav1.Now()}
	if time.Since(at) < pressureTransition {
		c.Status = corev1.ConditionTrue
	}
	node.Status.Conditions = append(slices.DeleteFunc(node.Status.Conditions, func(old corev1.NodeCondition) bool { return old.Type == c.Type }), c)
}

// remove deletes a node and its lease.
func (n *nodeControllers) remove(name string) error {
	delete(n.lost, name)
	delete(n.starved, name)
	ctx := context.Background()
	if err := n.client.CoordinationV1().Leases(corev1.NamespaceNodeLease).Delete(ctx, name, metav1.DeleteOptions{}); err != nil {
		return err
	}
	return n.client.CoreV1().Nodes().Delete(ctx, name, metav1.DeleteOptions{})
}

// checkHealth renews the leases of the reachable nodes, as their kubelets would. It then makes the node lifecycle
// controller run one health check and one pass that adds NoExecute taints.
func (n *nodeControllers) checkHealth() error {
	nodes, err := n.client.CoreV1().Nodes().List(context.Background(), metav1.ListOptions{})
	if err != nil {
		return err
	}
	for _, node := range nodes.Items {
		if !n.lost[node.Name] {
			if err := n.renew(node.Name); err != nil {
				return err
			}
		}
	}
	synctest.Wait()
	if err := monitorNodeHealth(n.lifecycle, context.Background()); err != nil {
		return err
	}
	synctest.Wait()
	doNoExecuteTaintingPass(n.lifecycle, context.Background())
	return nil
}

// stop ends the workers of the lifecycle controller.
func (n *nodeControllers) stop() {
	for _, name := range []string{"nodeUpdateQueue", "podUpdateQueue"} {
		f := reflect.ValueOf(n.lifecycle).Elem().FieldByName(name)
		reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Elem().MethodByName("ShutDown").Call(nil)
	}
}
