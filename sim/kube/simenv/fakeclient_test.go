// The fake client of controller-runtime 0.25 does not compile with client-go 0.38. The tag leaves this file out.

//go:build !nofakeclient

package simenv_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/jobsim/jobsim/sim/kube/fakeclient"
)

func TestServerUpdatesTheObjectsOfAFakeClient(t *testing.T) {
	selector := &metav1.LabelSelector{MatchLabels: map[string]string{"a": "b"}}
	role := rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: "reader"}
	statefulSet := appsv1.StatefulSetSpec{VolumeClaimTemplates: []corev1.PersistentVolumeClaim{*claim("data")}}
	badKey := map[string]string{"bin/run.sh": ""}
	for name, test := range map[string]struct {
		fake, update client.Object
		isRefused    bool
	}{
		"a Secret without a type": {fake: &corev1.Secret{}, update: &corev1.Secret{Type: corev1.SecretTypeTLS}},
		"a Service without an IP": {fake: &corev1.Service{}, update: &corev1.Service{}},
		"a claim without a mode":  {fake: claim("a"), update: claim("a")},
		"no selector":             {fake: &appsv1.Deployment{}, update: &appsv1.Deployment{Spec: appsv1.DeploymentSpec{Selector: selector}}},
		"no policy":               {fake: &appsv1.StatefulSet{Spec: statefulSet}, update: &appsv1.StatefulSet{Spec: statefulSet}},
		"no roleRef":              {fake: &rbacv1.RoleBinding{}, update: &rbacv1.RoleBinding{RoleRef: role}},
		"an invalid key":          {fake: &corev1.ConfigMap{Data: badKey}, update: &corev1.ConfigMap{Data: badKey}},
		"a further invalid key": {
			fake:      &corev1.ConfigMap{Data: badKey},
			update:    &corev1.ConfigMap{Data: map[string]string{"bin/run.sh": "", "bin/stop.sh": ""}},
			isRefused: true,
		},
		"another type": {fake: &corev1.Secret{Type: corev1.SecretTypeTLS}, update: &corev1.Secret{}, isRefused: true},
	} {
		t.Run(name, func(t *testing.T) {
			k, c, _ := attach(t)
			fake := fakeclient.NewClientBuilder(k, scheme.Scheme).Build()
			for _, o := range []client.Object{test.fake, test.update} {
				o.SetNamespace("default")
				o.SetName("a")
			}
			require.NoError(t, fake.Create(ctx, test.fake))
			test.update.SetLabels(map[string]string{"updated": "yes"})
			err := c.Update(ctx, test.update)
			if !test.isRefused {
				assert.NoError(t, err)
				return
			}
			assert.True(t, apierrors.IsInvalid(err), "%v", err)
			test.update.SetResourceVersion(test.fake.GetResourceVersion())
			assert.NoError(t, fake.Update(ctx, test.update), "a fake client's writes are not checked")
		})
	}
}
