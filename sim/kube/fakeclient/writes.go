package fakeclient

import (
	"cmp"
	"context"
	"encoding/json"
	"reflect"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clienttesting "k8s.io/client-go/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/jobsim/jobsim/sim/kube"
)

// writer implements the interceptor functions. It sends writes of Jobs, CronJobs and Pods directly to the cluster, and
// most other writes to controller-runtime's fake client.
type writer struct{ cluster *kube.Cluster }

func (w writer) create(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
	resource, simulated := kube.ResourceOf(o)
	if !simulated || o.GetResourceVersion() != "" { // the fake client rejects a resourceVersion, as an API server does
		return readBack(ctx, c, o, c.Create(ctx, o, opts...))
	}
	all := new(client.CreateOptions).ApplyOptions(opts)
	return w.send(clienttesting.NewCreateActionWithOptions(resource, o.GetNamespace(), o, *all.AsCreateOptions()), o)
}

func (w writer) createSub(ctx context.Context, c client.Client, sub string, o, body client.Object, opts ...client.SubResourceCreateOption) error {
	resource, simulated := kube.ResourceOf(o)
	if !simulated {
		return c.SubResource(sub).Create(ctx, o, body, opts...)
	}
	all := new(client.SubResourceCreateOptions).ApplyOptions(opts)
	return w.send(clienttesting.NewCreateSubresourceActionWithOptions(resource, o.GetName(), sub, o.GetNamespace(), body, *all.AsCreateOptions()), body)
}

func (w writer) update(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.UpdateOption) error {
	if _, simulated := kube.ResourceOf(o); !simulated {
		return readBack(ctx, c, o, c.Update(ctx, o, opts...))
	}
	return w.sendUpdate("", o, o, new(client.UpdateOptions).ApplyOptions(opts))
}

func (w writer) updateSub(ctx context.Context, c client.Client, sub string, o client.Object, opts ...client.SubResourceUpdateOption) error {
	if _, simulated := kube.ResourceOf(o); !simulated {
		return readBack(ctx, c, o, c.SubResource(sub).Update(ctx, o, opts...))
	}
	all := new(client.SubResourceUpdateOptions).ApplyOptions(opts)
	return w.sendUpdate(sub, o, cmp.Or(all.SubResourceBody, o), &all.UpdateOptions)
}

func (w writer) sendUpdate(sub string, o, body client.Object, opts *client.UpdateOptions) error {
	resource, _ := kube.ResourceOf(o)
	return w.send(clienttesting.NewUpdateSubresourceActionWithOptions(resource, sub, o.GetNamespace(), body, *opts.AsUpdateOptions()), body)
}

func (w writer) patch(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
	if _, simulated := kube.ResourceOf(o); !simulated {
		return c.Patch(ctx, o, p, opts...)
	}
	return w.sendPatch("", o, o, p, new(client.PatchOptions).ApplyOptions(opts))
}

func (w writer) patchSub(ctx context.Context, c client.Client, sub string, o client.Object, p client.Patch, opts ...client.SubResourcePatchOption) error {
	if _, simulated := kube.ResourceOf(o); !simulated {
		return c.SubResource(sub).Patch(ctx, o, p, opts...)
	}
	all := new(client.SubResourcePatchOptions).ApplyOptions(opts)
	return w.sendPatch(sub, o, cmp.Or(all.SubResourceBody, o), p, &all.PatchOptions)
}

func (w writer) sendPatch(sub string, o, body client.Object, p client.Patch, opts *client.PatchOptions) error {
	data, err := p.Data(body)
	if err != nil {
		return err
	}
	resource, _ := kube.ResourceOf(o)
	action := clienttesting.NewPatchSubresourceActionWithOptions(resource, o.GetNamespace(), o.GetName(), p.Type(), data, *opts.AsPatchOptions(), sub)
	return w.send(action, body)
}

func (w writer) delete(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.DeleteOption) error {
	resource, simulated := kube.ResourceOf(o)
	all := new(client.DeleteOptions).ApplyOptions(opts)
	if !simulated {
		gvk, err := c.GroupVersionKindFor(o)
		if err != nil || all.PropagationPolicy == nil { // a deletion with a policy goes to the cluster, because the fake client drops the policy
			return c.Delete(ctx, o, opts...)
		}
		resource, _ = meta.UnsafeGuessKindToResource(gvk)
	}
	return w.send(clienttesting.NewDeleteActionWithOptions(resource, o.GetNamespace(), o.GetName(), *all.AsDeleteOptions()), o)
}

func (w writer) deleteAll(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.DeleteAllOfOption) error {
	resource, simulated := kube.ResourceOf(o)
	if !simulated {
		return c.DeleteAllOf(ctx, o, opts...)
	}
	all := new(client.DeleteAllOfOptions).ApplyOptions(opts)
	action := clienttesting.NewDeleteCollectionActionWithOptions(resource, all.Namespace, *all.AsDeleteOptions(), metav1.ListOptions{})
	action.ListOptions = *all.AsListOptions() // the constructor would panic on an invalid selector
	return w.send(action, o)
}

// send executes the action on the simulated cluster, and overwrites the caller's object with the response.
func (w writer) send(action clienttesting.Action, into client.Object) error {
	_, answer, err := w.cluster.React(action)
	if err != nil || answer == nil {
		return err
	}
	if reflect.TypeOf(answer) != reflect.TypeOf(into) { // unstructured and metadata-only objects need their kind
		answer.GetObjectKind().SetGroupVersionKind(into.GetObjectKind().GroupVersionKind())
	}
	text, err := json.Marshal(answer)
	if err != nil {
		return err
	}
	reflect.ValueOf(into).Elem().SetZero()
	return json.Unmarshal(text, into)
}

// readBack refreshes an unstructured o after a write, by copying in the stored UID, resourceVersion, creationTimestamp
// and generation. The tracker cannot set them, because the fake client gives it only a typed copy of o. If the write's
// error err is not nil, readBack only returns it.
func readBack(ctx context.Context, c client.Client, o client.Object, err error) error {
	u, ok := o.(*unstructured.Unstructured)
	if err != nil || !ok {
		return err
	}
	stored := u.DeepCopy()
	if err := c.Get(ctx, client.ObjectKeyFromObject(u), stored); err == nil { // u may not exist after a dry run or a finalizer's removal
		u.SetUID(stored.GetUID())
		u.SetResourceVersion(stored.GetResourceVersion())
		u.SetCreationTimestamp(stored.GetCreationTimestamp())
		u.SetGeneration(stored.GetGeneration())
	}
	return nil
}
