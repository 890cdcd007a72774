package apikinds

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestHas(t *testing.T) {
	for _, known := range [][2]string{{"v1", "ConfigMap"}, {"apps/v1", "Deployment"}, {"networking.k8s.io/v1", "Ingress"}, {"autoscaling/v2", "HorizontalPodAutoscaler"}} {
		assert.True(t, Has(known[0], known[1]), known)
	}
	for _, unknown := range [][2]string{{"apps/v1", "ConfigMap"}, {"apps/v9", "Deployment"}, {"v1", "configmap"}, {"batch/v1", "Job"}, {"example.com/v1", "Deployment"}, {"", ""}} {
		assert.False(t, Has(unknown[0], unknown[1]), unknown)
	}
}

func TestNamed(t *testing.T) {
	for word, want := range map[string]string{
		"rs": "apps/v1 replicasets", "replicaset": "apps/v1 replicasets", "svc": "v1 services", "services": "v1 services",
		"deployments.apps": "apps/v1 deployments", "ingress": "networking.k8s.io/v1 ingresses", "netpol": "networking.k8s.io/v1 networkpolicies",
		"endpoints": "v1 endpoints", "pc": "scheduling.k8s.io/v1 priorityclasses",
	} {
		k, ok := Named(word)
		assert.True(t, ok, word)
		assert.Equal(t, want, k.APIVersion()+" "+k.Plural, word)
	}
	_, ok := Named("foo")
	assert.False(t, ok)
}
