package kube

import (
	"context"
	"errors"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	podutil "k8s.io/kubernetes/pkg/api/pod"
	"k8s.io/kubernetes/pkg/apis/core"

	"github.com/jobsim/jobsim/internal/conformance/scenario"
	"github.com/jobsim/jobsim/internal/conformance/wire"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// perform performs a user action from the test scenario. If the API server rejects it, perform records the error.
func (c *cluster) perform(a scenario.Action) {
	defer func() { c.actions++ }()
	if a.Verb == scenario.Create {
		c.createJob(c.scenario.Manifest(int(a.N)))
		return
	}
	if err := c.act(a); err != nil {
		c.server.mu.Lock()
		defer c.server.mu.Unlock()
		c.recorder.ActionRefused(c.now(), a, refusal(err))
	}
}

// createJob creates a Job as a user would. If the API server rejects the Job, createJob records the error.
func (c *cluster) createJob(j *job.Job) {
	_, err := c.server.Client.BatchV1().Jobs(j.Namespace).
		Create(context.Background(), wire.Over[job.Job, batchv1.Job](j), metav1.CreateOptions{})
	if err != nil {
		c.server.mu.Lock()
		defer c.server.mu.Unlock()
		c.recorder.JobRefused(c.now(), refusal(err))
	}
}

// refusal converts an API error to strings for comparison with jobsim's error: the rejected object's kind and name,
// then each distinct field error. If err has no field errors, refusal returns only err's message.
func refusal(err error) []string {
	var status apierrors.APIStatus
	if !errors.As(err, &status) || status.Status().Details == nil || len(status.Status().Details.Causes) == 0 {
		return []string{err.Error()}
	}
	details := status.Status().Details
	list := []string{details.Kind + " " + details.Name}
	for _, cause := range details.Causes {
		text := string(cause.Type) + " " + cause.Field + ": " + cause.Message
		if !slices.Contains(list, text) {
			list = append(list, text)
		}
	}
	return list
}

// act performs a user action, such as deleting a pod, and returns the API server's error, if any.
func (c *cluster) act(a scenario.Action) error {
	if done, err := c.actOnCronJob(a); done {
		return err
	}
	if patch := a.JobPatch(); patch != "" {
		return c.editJob(a.Job, patch)
	}
	if policy := propagations[a.Verb]; policy != "" {
		manifest := c.scenario.Manifest(a.Job)
		return c.server.Client.BatchV1().Jobs(manifest.Namespace).
			Delete(context.Background(), manifest.Name, metav1.DeleteOptions{PropagationPolicy: &policy})
	}
	switch a.Verb {
	case scenario.Restart:
		c.jobController.restart()
	case scenario.EditPod, scenario.ReleasePod, scenario.ReturnPod:
		return c.withPod(a, func(k key) error { return c.editPod(k, a) })
	case scenario.DeletePod:
		return c.withPod(a, func(k key) error { return c.server.deletePod(k, nil, nil) })
	case scenario.DeletePodNow:
		return c.withPod(a, func(k key) error { return c.server.deletePod(k, new(int64), nil) })
	case scenario.Evict:
		c.evict(a)
	case scenario.EvictByAPI:
		return c.withPod(a, c.server.evictPod)
	case scenario.SetCondition:
		return c.withPod(a, func(k key) error { return c.setCondition(k, a) })
	case scenario.CreateStray:
		return c.createStray(a)
	case scenario.LoseNode:
		c.nodes.lose(c.nodes.all[a.Node])
	case scenario.RecoverNode:
		c.nodes.recover(c.nodes.all[a.Node])
	case scenario.RebootNode:
		c.nodes.reboot(c.nodes.all[a.Node])
	case scenario.SetRoom:
		c.nodes.resize(c.nodes.all[a.Node], int(a.N))
	case scenario.SetQuota:
		c.server.setQuota(c.scenario.Manifest(a.Job).Namespace, a.N)
	case scenario.LiftQuota:
		c.server.setQuota(c.scenario.Manifest(a.Job).Namespace, -1)
	default:
		panic("conformance: unknown verb " + string(a.Verb))
	}
	return nil
}

// propagations maps each kind of user action that deletes a Job to its propagation policy.
var propagations = map[scenario.Verb]metav1.DeletionPropagation{
	scenario.DeleteBackground: metav1.DeletePropagationBackground,
	scenario.DeleteForeground: metav1.DeletePropagationForeground,
	scenario.DeleteOrphan:     metav1.DeletePropagationOrphan,
}

// editJob applies a JSON merge patch to the Job that was created from the scenario's n-th manifest.
func (c *cluster) editJob(n int, patch string) error {
	manifest := c.scenario.Manifest(n)
	jobs := c.server.Client.BatchV1().Jobs(manifest.Namespace)
	j, err := jobs.Get(context.Background(), manifest.Name, metav1.GetOptions{})
	if err != nil {
		return err
	}
	must(scenario.MergePatch(j, patch))
	_, err = jobs.Update(context.Background(), j, metav1.UpdateOptions{})
	return err
}

// withPod calls the function request with the namespace and name of the pod that the user action targets, while holding
// the API server's lock. If that pod was never created, withPod returns nil without the call.
func (c *cluster) withPod(a scenario.Action, request func(key) error) error {
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	k, ok := c.keys[c.scenario.Pod(a)]
	if !ok {
		return nil
	}
	return request(k)
}

// editPod applies the action's metadata patch to the pod named k. The caller must hold the server's lock.
func (c *cluster) editPod(k key, a scenario.Action) error {
	patch := a.PodPatch(c.selector(a.Job))
	_, err := c.server.updatePod(k, func(p *core.Pod) {
		edited := asObject(c.server.pods, p).(*corev1.Pod)
		must(scenario.MergePatch(edited, patch))
		*p = *asRequest(edited).(*core.Pod)
	})
	return err
}

// selector returns pod labels that satisfy the selector of the test scenario's n-th Job, or nil if that Job does not
// exist.
func (c *cluster) selector(n int) map[string]string {
	manifest := c.scenario.Manifest(n)
	j, err := c.server.jobs.get(key{Namespace: manifest.Namespace, Name: manifest.Name})
	if err != nil {
		return nil
	}
	return scenario.SelectedLabels(j.(*batchv1.Job).Spec.Selector.MatchLabels)
}

// setCondition sets the action's condition in the status of the pod named k. The caller must hold the server's lock.
func (c *cluster) setCondition(k key, a scenario.Action) error {
	t, status := a.Condition()
	return c.server.updatePodStatus(k, func(p *core.Pod) {
		set := core.PodCondition{Type: core.PodConditionType(t), Status: core.ConditionStatus(status)}
		podutil.UpdatePodCondition(&p.Status, &set)
	})
}

// createStray creates a pod directly, as a user would, instead of through a Job.
func (c *cluster) createStray(a scenario.Action) error {
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	stray := c.scenario.Stray(a)
	_, err := c.server.createPod(stray.Namespace, wire.Over[pod.Pod, corev1.Pod](stray))
	return err
}

// evict makes the kubelet evict the pod that the action targets.
func (c *cluster) evict(a scenario.Action) {
	c.server.mu.Lock()
	var w *worker
	if k, ok := c.keys[c.scenario.Pod(a)]; ok {
		if o, err := c.server.pods.get(k); err == nil {
			w = c.nodes.workers[o.GetUID()]
		}
	}
	c.server.mu.Unlock()
	if w != nil {
		w.evict()
	}
}
