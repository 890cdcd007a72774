package job_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// foreignPod stands in for a pod type from another library, such as v1.Pod of k8s.io/api. Such a type has
// fields that jobsim does not model.
type foreignPod struct {
	GenerateName, Namespace string
	Labels, Annotations     map[string]string
	Finalizers              []string
	Owners                  []string
	Hostname                string
	Volumes                 []string
	Containers              []foreignContainer
}

type foreignContainer struct {
	Name, CPU string
	// FieldOf maps the name of an environment variable to the pod field that supplies its value.
	FieldOf map[string]string
}

// newForeignPod returns a copy of template with the Job controller's additions applied.
func newForeignPod(template foreignPod, a job.Additions) foreignPod {
	p := template
	p.GenerateName, p.Namespace = a.GenerateName, a.Namespace
	p.Labels, p.Annotations = merged(p.Labels, a.Labels), merged(p.Annotations, a.Annotations)
	if !slices.Contains(p.Finalizers, a.Finalizer) {
		p.Finalizers = append(slices.Clone(p.Finalizers), a.Finalizer)
	}
	p.Owners = append(slices.Clone(p.Owners), a.Owner.Kind+"/"+a.Owner.Name)
	if a.Hostname != "" {
		p.Hostname = a.Hostname
	}
	p.Containers = slices.Clone(p.Containers)
	for i := range p.Containers {
		c := &p.Containers[i]
		if _, has := c.FieldOf[job.CompletionIndexEnv]; a.Env != nil && !has {
			c.FieldOf = merged(c.FieldOf, map[string]string{a.Env.Name: a.Env.ValueFrom.FieldRef.FieldPath})
		}
	}
	return p
}

func merged(a, b map[string]string) map[string]string {
	m := maps.Clone(b)
	for k, v := range a {
		if _, has := m[k]; !has {
			if m == nil {
				m = map[string]string{}
			}
			m[k] = v
		}
	}
	return m
}

// If you use another pod type, such as v1.Pod, apply the Additions to a copy of your own template. The pod
// then keeps the fields that you never passed to jobsim, such as the volumes and the CPUs here.
func ExampleCreation_Additions() {
	j := job.New("render", "blender")
	j.Namespace, j.UID = "studio", "7b0e"
	template := foreignPod{
		Labels:     map[string]string{"app": "render"},
		Volumes:    []string{"scenes"},
		Containers: []foreignContainer{{Name: "blender", CPU: "2"}},
	}

	// In a real controller, this value comes from Plan.Create.
	creation := job.Creation{Index: new(3)}
	p := newForeignPod(template, creation.Additions(j))

	fmt.Println(p.GenerateName, p.Namespace, p.Hostname, p.Owners, p.Finalizers)
	fmt.Println(p.Labels)
	fmt.Println(p.Volumes, p.Containers)
	// Output:
	// render-3- studio render-3 [Job/render] [batch.kubernetes.io/job-tracking]
	// map[app:render batch.kubernetes.io/job-completion-index:3]
	// [scenes] [{blender 2 map[JOB_COMPLETION_INDEX:metadata.labels['batch.kubernetes.io/job-completion-index']]}]
}

// Applying the Additions to a template results in the same pod as calling NewPod.
func TestAdditionsAreWhatNewPodAdds(t *testing.T) {
	j := newJob(func(j *job.Job) { j.Name = "pi" })
	for _, creation := range []job.Creation{
		{}, {Index: new(0)}, {Index: new(7), FailureCount: new(int32(2)), IgnoredFailureCount: new(int32(1))},
	} {
		for _, finalizers := range [][]string{nil, {"example.com/hold"}, {job.TrackingFinalizer}} {
			template := jobsim.ObjectMeta{Labels: map[string]string{"app": "pi"}, Finalizers: finalizers}
			j.Spec.Template = pod.Template{ObjectMeta: template, Spec: pod.Spec{Hostname: "mine", Containers: []pod.Container{{Name: "c"}}}}
			made := j.NewPod(creation)
			p := newForeignPod(
				foreignPod{Labels: template.Labels, Finalizers: finalizers, Hostname: "mine", Containers: []foreignContainer{{Name: "c"}}},
				creation.Additions(j))
			assert.Equal(t, made.GenerateName, p.GenerateName)
			assert.Equal(t, made.Namespace, p.Namespace)
			assert.Equal(t, made.Labels, p.Labels)
			assert.Equal(t, made.Annotations, p.Annotations)
			assert.Equal(t, made.Finalizers, p.Finalizers)
			assert.Equal(t, made.Spec.Hostname, p.Hostname)
			assert.Len(t, p.Containers[0].FieldOf, len(made.Spec.Containers[0].Env))
		}
	}
	assert.Equal(t, job.Additions{}, job.Creation{Index: new(0)}.Additions(nil), "a nil Job adds nothing")
}

func TestSetIndexNeedsAJobAndAPod(t *testing.T) {
	c := job.Creation{Index: new(1)}
	var p pod.Pod
	c.SetIndex(nil, &p)
	assert.Zero(t, p)
	assert.NotPanics(t, func() { c.SetIndex(newJob(nil), nil) })
}

func TestAContainerKeepsItsOwnIndexVariable(t *testing.T) {
	own := []pod.EnvVar{{Name: job.CompletionIndexEnv, Value: "mine"}}
	j := newJob(indexedJob(2, 2))
	j.Spec.Template.Spec.Containers = []pod.Container{{Name: "a", Env: own}, {Name: "b"}}
	c := job.Creation{Index: new(1)}
	assert.Equal(t, []pod.Container{{Name: "a", Env: own}, {Name: "b", Env: []pod.EnvVar{*c.Additions(j).Env}}}, j.NewPod(c).Spec.Containers)
}
