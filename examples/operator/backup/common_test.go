package backup

import (
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/runtime"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// newScheme returns a scheme with the built-in kinds and Backup.

func newScheme(t *testing.T) *runtime.Scheme {
	s := runtime.NewScheme()
	require.NoError(t, clientscheme.AddToScheme(s))
	require.NoError(t, AddToScheme(s))
	return s
}

func nightly() *Backup {
	return &Backup{
		Namespace: "default", Name: "nightly",
		Spec: Spec{Image: "postgres:18", MemoryMiB: 512, Jobs: 2},
	}
}

// reconciled calls Reconcile once and returns the updated Backup.
func reconciled(t *testing.T, c client.Client) *Backup {
	t.Helper()
	b := nightly()
	_, err := (&Reconciler{c}).Reconcile(t.Context(), reconcile.Request{NamespacedName: client.ObjectKeyFromObject(b)})
	require.NoError(t, err)
	require.NoError(t, c.Get(t.Context(), client.ObjectKeyFromObject(b), b))
	return b
}
