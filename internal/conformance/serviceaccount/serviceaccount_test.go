// Package serviceaccount_test compares jobsim's admission of pods with Kubernetes' ServiceAccount
// admission plugin.
package serviceaccount_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"k8s.io/kubernetes/pkg/apis/core"
	_ "k8s.io/kubernetes/pkg/apis/core/install" // registers the API group's types in legacyscheme.Scheme
	"k8s.io/kubernetes/plugin/pkg/admission/serviceaccount"

	_ "github.com/jobsim/jobsim/internal/conformance/round" // defines the test flags that every package must accept
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
)

var (
	namespaces = []string{"default", "prod", "test"}
	accounts   = []string{"default", "migrator", "backup.v2"}
)

func pick(r *rand.Rand, list ...string) string { return list[r.IntN(len(list))] }

func TestAdmission(t *testing.T) {
	const inputs = 3000
	refused := 0
	for seed := range uint64(inputs) {
		r := rand.New(rand.NewPCG(seed, 0))
		c, err := sim.New(sim.Config{Seed: seed})
		require.NoError(t, err)
		missing := map[[2]string]bool{}
		for range r.IntN(6) {
			ref := sim.Reference{Kind: "ServiceAccount", Namespace: pick(r, "", "", "default", "prod"), Name: pick(r, "migrator", "backup.v2")}
			isMissing := r.IntN(4) > 0
			require.NoError(t, c.SetMissing(ref, isMissing))
			for _, namespace := range namespaces {
				if ref.Namespace == "" || ref.Namespace == namespace {
					missing[[2]string{namespace, ref.Name}] = isMissing
				}
			}
		}
		p := randomPod(r)
		if seed == 0 { // only once: the real plugin sleeps for over a second if the default account is missing
			p.Spec.ServiceAccountName, p.Spec.DeprecatedServiceAccount = "", ""
			missing[[2]string{p.Namespace, "default"}] = true
			require.NoError(t, c.SetMissing(sim.Reference{Kind: "ServiceAccount", Name: "default"}, true))
		}

		raw, err := json.Marshal(p)
		require.NoError(t, err)
		var ours pod.Pod
		require.NoError(t, json.Unmarshal(raw, &ours))
		got, want := c.Create(&ours), realAdmit(t, p, missing)
		if want == nil {
			require.NoError(t, got, "seed %d", seed)
			continue
		}
		refused++
		response, ok := errors.AsType[*sim.APIError](got)
		require.True(t, ok, "seed %d: got %v, want %v", seed, got, want)
		require.Equal(t, string(apierrors.ReasonForError(want)), response.Reason, "seed %d", seed)
		require.Equal(t, want.Error(), response.Message, "seed %d", seed)
	}
	t.Logf("%d of %d pods were refused", refused, inputs)
	require.Greater(t, refused, inputs/10)
	require.Less(t, refused, inputs*9/10)
}

func randomPod(r *rand.Rand) *corev1.Pod {
	p := &corev1.Pod{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"}}
	p.Namespace = pick(r, namespaces...)
	if name := fmt.Sprint("p", r.IntN(100)); r.IntN(2) == 0 {
		p.Name = name
	} else {
		p.GenerateName = name + "-"
	}
	p.Spec.Containers = []corev1.Container{{Name: "main", Image: "app"}}
	p.Spec.ServiceAccountName = pick(r, "", "default", "migrator", "backup.v2")
	p.Spec.DeprecatedServiceAccount = pick(r, "", "", "migrator", "backup.v2")
	if r.IntN(3) == 0 {
		p.Spec.AutomountServiceAccountToken = new(r.IntN(2) == 0)
	}
	return p
}

// realAdmit passes a pod to the real plugin, in a cluster that has every account but the missing ones.
func realAdmit(t *testing.T, external *corev1.Pod, missing map[[2]string]bool) error {
	client := fake.NewSimpleClientset()
	factory := informers.NewSharedInformerFactory(client, 0)
	plugin := serviceaccount.NewServiceAccount()
	plugin.SetExternalKubeClientSet(client)
	plugin.SetExternalKubeInformerFactory(factory)
	for _, namespace := range namespaces {
		for _, name := range accounts {
			if !missing[[2]string{namespace, name}] {
				account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
				require.NoError(t, factory.Core().V1().ServiceAccounts().Informer().GetStore().Add(account))
			}
		}
	}
	var p core.Pod
	legacyscheme.Scheme.Default(external)
	require.NoError(t, legacyscheme.Scheme.Convert(external, &p, nil))
	return plugin.Admit(t.Context(), admission.NewAttributesRecord(&p, nil, core.Kind("Pod").WithVersion("v1"), p.Namespace, p.Name,
		core.Resource("pods").WithVersion("v1"), "", admission.Create, &metav1.CreateOptions{}, false, nil), nil)
}
