package cluster

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestLinks fails when the Kubernetes release changes, as a reminder to recheck the signatures in links.go.
func TestLinks(t *testing.T) {
	module, err := os.ReadFile("../go.mod")
	require.NoError(t, err)
	require.Contains(t, string(module), "k8s.io/kubernetes v1.37.4\n", "compare links.go with the controllers' source")
}
