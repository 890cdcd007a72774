package verdicts

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube/simenv"
)

// This file tests the verdict on a Job that must run beside an application, or on a certain node.

func runsBeside(app string) podEdit {
	term := corev1.PodAffinityTerm{
		TopologyKey:   corev1.LabelHostname,
		LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": app}},
	}
	return func(p *corev1.PodSpec) {
		p.Affinity = &corev1.Affinity{PodAffinity: &corev1.PodAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{term}}}
	}
}

// Nothing makes these applications ready, and the scheduler does not ask for that.
func TestJobBesideAnApplication(t *testing.T) {
	selector := &metav1.LabelSelector{MatchLabels: map[string]string{"app": "db"}}
	template := corev1.PodTemplateSpec{
		ObjectMeta: metav1.ObjectMeta{Labels: selector.MatchLabels},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "server", Image: "server:1"}}},
	}
	statefulSet := func(replicas *int32) client.Object {
		return &appsv1.StatefulSet{ObjectMeta: meta("db"), Spec: appsv1.StatefulSetSpec{Replicas: replicas, Selector: selector, Template: template}}
	}
	deployment := func(replicas *int32) client.Object {
		return &appsv1.Deployment{ObjectMeta: meta("db"), Spec: appsv1.DeploymentSpec{Replicas: replicas, Selector: selector, Template: template}}
	}
	daemonSet := &appsv1.DaemonSet{ObjectMeta: meta("db"), Spec: appsv1.DaemonSetSpec{Selector: selector, Template: template}}

	const waits = neverStarts + "pod affinity"
	search(t, "fixed/stateful-set", "", startTest{pod: runsBeside("db"), fixture: statefulSet(nil)}.operator())
	search(t, "fixed/deployment", "", startTest{pod: runsBeside("db"), fixture: deployment(new(int32(2)))}.operator())
	search(t, "fixed/daemon-set", "", startTest{pod: runsBeside("db"), fixture: daemonSet}.operator())
	search(t, "bug/wrong-label", waits, startTest{pod: runsBeside("database"), fixture: statefulSet(nil)}.operator())
	search(t, "bug/empty-stateful-set", waits, startTest{pod: runsBeside("db"), fixture: statefulSet(new(int32(0)))}.operator())
	search(t, "bug/empty-deployment", waits, startTest{pod: runsBeside("db"), fixture: deployment(new(int32(0)))}.operator())
}

func TestJobThatNamesANode(t *testing.T) {
	const (
		listIt    = neverStarts + `\n[^\n]*list that node in Config\.Nodes`
		correctIt = neverStarts + `\n[^\n]*Correct the Job, or`
	)
	byName := func(p *corev1.PodSpec) { p.NodeName = "nas" }
	byLabel := func(p *corev1.PodSpec) { p.NodeSelector = map[string]string{corev1.LabelHostname: "nas"} }
	listsNode := func(s *simenv.Scenario) { s.Config.Nodes = []sim.Node{{Name: "nas"}} }

	search(t, "bug/node-name", listIt, startTest{pod: byName}.operator())
	search(t, "bug/hostname", listIt, startTest{pod: byLabel}.operator())
	search(t, "fixed/node-name", "", startTest{pod: byName, with: listsNode}.operator())
	search(t, "fixed/hostname", "", startTest{pod: byLabel, with: listsNode}.operator())
	search(t, "bug/another-obstacle", correctIt, startTest{with: listsNode, pod: func(p *corev1.PodSpec) {
		byLabel(p)
		lacksTag(p)
	}}.operator())
	search(t, "bug/no-such-platform", correctIt, startTest{pod: func(p *corev1.PodSpec) {
		p.NodeSelector = map[string]string{corev1.LabelArchStable: "x86_64"}
	}}.operator())
}
