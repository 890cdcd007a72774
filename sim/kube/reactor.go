package kube

import (
	"cmp"

	policyv1 "k8s.io/api/policy/v1"
	policyv1beta1 "k8s.io/api/policy/v1beta1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	clienttesting "k8s.io/client-go/testing"

	"github.com/jobsim/jobsim/pod"
)

// reactor answers the actions of a fake clientset. Unlike a tracker it is given the
// subresource.
type reactor struct{ tracker *tracker }

// React applies one request from a client-go fake client to the cluster, as a
// clientset from [Cluster.Clientset] does. Package fakeclient calls it directly
// for requests that controller-runtime's fake client would otherwise alter.
func (k *Cluster) React(action clienttesting.Action) (handled bool, answer runtime.Object, err error) {
	return (&reactor{tracker: &tracker{cluster: k}}).react(action)
}

func (r *reactor) react(action clienttesting.Action) (bool, runtime.Object, error) {
	k := kindOf(action.GetResource())
	if k == nil {
		if handled, o, err := r.dryOther(action); handled {
			return true, o, err
		}
		return clienttesting.ObjectReaction(r.tracker)(action)
	}
	o, err := r.answer(k, action)
	return true, o, err
}

// answer carries out an action on an object that is simulated.
func (r *reactor) answer(k *kind, action clienttesting.Action) (runtime.Object, error) {
	switch sub := action.GetSubresource(); {
	case sub == "log":
		return nil, nil // the clientset has an answer of its own
	case sub == "eviction" && k.gvk.Kind == pod.Kind:
		return nil, r.evict(action)
	case sub != "" && sub != "status":
		return nil, apierrors.NewBadRequest("kube: " + k.gvr.Resource + "/" + sub + " is not simulated")
	}
	switch a := action.(type) {
	case clienttesting.CreateActionImpl:
		return none(r.tracker.asked(a.CreateOptions.DryRun).create(k, a.GetObject(), a.GetNamespace()))
	case clienttesting.UpdateActionImpl:
		return update(r.tracker.asked(a.UpdateOptions.DryRun), k, a, a.GetObject())
	case clienttesting.PatchActionImpl:
		return r.patch(k, a)
	case clienttesting.DeleteCollectionActionImpl:
		return nil, r.tracker.deleteAll(k, a.GetNamespace(), a.DeleteOptions, a.ListOptions)
	}
	_, o, err := clienttesting.ObjectReaction(r.tracker)(action)
	return o, err
}

// evict carries out the creation of an Eviction.
func (r *reactor) evict(action clienttesting.Action) error {
	a, _ := action.(clienttesting.CreateActionImpl)
	t := r.tracker.asked(a.CreateOptions.DryRun)
	switch e := a.Object.(type) {
	case *policyv1.Eviction:
		return t.evict(cmp.Or(a.Namespace, e.Namespace), cmp.Or(a.Name, e.Name), e.DeleteOptions)
	case *policyv1beta1.Eviction:
		return t.evict(cmp.Or(a.Namespace, e.Namespace), cmp.Or(a.Name, e.Name), e.DeleteOptions)
	}
	return apierrors.NewBadRequest("kube: pods/eviction takes the creation of an Eviction only")
}

// none is an answer without an object where there is an error.
func none(o object, err error) (runtime.Object, error) {
	if err != nil {
		return nil, err
	}
	return o, nil
}

// update replaces the status, or all but the status.
func update(t *tracker, k *kind, a clienttesting.Action, given runtime.Object) (runtime.Object, error) {
	o, err := k.typed(given)
	if err != nil {
		return nil, err
	}
	if err := inNamespace(o, a.GetNamespace()); err != nil {
		return nil, err
	}
	if a.GetSubresource() == "status" {
		return none(t.updateStatus(k, o))
	}
	return none(t.update(k, o))
}

// patch lets client-go's reaction make the patched object, and stores that. Nothing happens in
// between, so only a patch that names a resourceVersion can conflict.
func (r *reactor) patch(k *kind, a clienttesting.PatchActionImpl) (stored runtime.Object, err error) {
	if a.GetPatchType() == types.ApplyPatchType {
		return nil, r.tracker.Apply(k.gvr, nil, a.GetNamespace())
	}
	err = r.tracker.atOnce(func(t *tracker) (err error) {
		p := &patched{tracker: t}
		if _, _, err := clienttesting.ObjectReaction(p)(a); err != nil {
			return err
		}
		stored, err = update(t.asked(a.PatchOptions.DryRun), k, a, p.object)
		return err
	})
	return stored, err
}

// patched is a tracker that keeps what a patch makes of an object.
type patched struct {
	*tracker
	object runtime.Object
}

func (p *patched) Patch(_ schema.GroupVersionResource, o runtime.Object, _ string, _ ...metav1.PatchOptions) error {
	p.object = o.DeepCopyObject()
	return nil
}

func (p *patched) Apply(gvr schema.GroupVersionResource, o runtime.Object, ns string, opts ...metav1.PatchOptions) (err error) {
	p.object, err = p.cluster.others.applied(gvr, o, ns, firstOf(opts))
	return err
}

func (p *patched) Get(gvr schema.GroupVersionResource, ns, name string, opts ...metav1.GetOptions) (runtime.Object, error) {
	if p.object != nil {
		return p.object, nil
	}
	return p.tracker.Get(gvr, ns, name, opts...)
}

func (r *reactor) watch(action clienttesting.Action) (bool, watch.Interface, error) {
	var opts metav1.ListOptions
	if a, ok := action.(clienttesting.WatchActionImpl); ok {
		opts = a.ListOptions
	}
	w, err := r.tracker.Watch(action.GetResource(), action.GetNamespace(), opts)
	return true, w, err
}
