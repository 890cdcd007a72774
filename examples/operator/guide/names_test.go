package demo

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
)

func TestLongNames(t *testing.T) {
	k, err := kube.New(sim.Config{})
	require.NoError(t, err)
	config := k.RESTConfig()
	config.WarningHandler = rest.NoWarnings{}
	c, err := client.New(config, client.Options{})
	require.NoError(t, err)
	longest := "db." + strings.Repeat("x", 60)
	for name, want := range map[string]string{longest: "Running", longest + "x": "Failed"} {
		backup := &corev1.ConfigMap{Namespace: "default", Name: name, Data: map[string]string{"phase": "New"}}
		key := client.ObjectKeyFromObject(backup)
		require.NoError(t, c.Create(t.Context(), backup))
		_, err := (&Reconciler{Client: c, Jobs: c}).Reconcile(t.Context(), ctrl.Request{NamespacedName: key})
		require.NoError(t, err)
		require.NoError(t, c.Get(t.Context(), key, backup))
		assert.Equal(t, want, backup.Data["phase"])
	}
}
