package pod_test

import (
	"math"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/pod"
)

func requesting(cpu, memory pod.Quantity) pod.Container {
	r := pod.ResourceList{}
	if cpu != "" {
		r["cpu"] = cpu
	}
	if memory != "" {
		r["memory"] = memory
	}
	return pod.Container{Resources: pod.ResourceRequirements{Requests: r}}
}

func sidecar(c pod.Container) pod.Container {
	c.RestartPolicy = new(pod.RestartAlways)
	return c
}

// Requests computes a pod's effective resource requests with the formula from KEP-753 (sidecar containers).
func TestRequests(t *testing.T) {
	for _, test := range []struct {
		why  string
		spec pod.Spec
		want pod.ResourceList
	}{
		{"no requests", pod.Spec{Containers: []pod.Container{{}}}, pod.ResourceList{}},
		{"containers add up", pod.Spec{Containers: []pod.Container{requesting("500m", "64Mi"), requesting("1", ""), requesting("", "64Mi")}},
			pod.ResourceList{"cpu": "1500m", "memory": "128Mi"}},
		{"an init container counts where it needs more", pod.Spec{
			InitContainers: []pod.Container{requesting("2", "1Mi"), requesting("100m", "3Mi")}, Containers: []pod.Container{requesting("1", "2Mi")},
		}, pod.ResourceList{"cpu": "2", "memory": "3Mi"}},
		{"a sidecar runs beside the containers", pod.Spec{
			InitContainers: []pod.Container{sidecar(requesting("1", ""))}, Containers: []pod.Container{requesting("2", "")},
		}, pod.ResourceList{"cpu": "3"}},
		{"a sidecar runs beside the init containers after it", pod.Spec{
			InitContainers: []pod.Container{requesting("4", ""), sidecar(requesting("1", "")), requesting("4", "")}, Containers: []pod.Container{requesting("2", "")},
		}, pod.ResourceList{"cpu": "5"}},
		{"a request of zero is listed", pod.Spec{InitContainers: []pod.Container{requesting("0", "")}}, pod.ResourceList{"cpu": "0"}},
		{"an equal amount keeps the containers' notation", pod.Spec{
			InitContainers: []pod.Container{requesting("", "1024")}, Containers: []pod.Container{requesting("", "1Ki")},
		}, pod.ResourceList{"memory": "1Ki"}},
	} {
		assert.Equal(t, test.want, test.spec.Requests(), test.why)
	}
	assert.Empty(t, (*pod.Spec)(nil).Requests())
}

func TestQuantityValues(t *testing.T) {
	for _, test := range []struct {
		quantity     pod.Quantity
		value, milli int64
	}{
		{"", 0, 0}, {"1500m", 2, 1500}, {"64Mi", 64 << 20, 64 << 20 * 1000}, {"1n", 1, 1},
		{"-1500m", -2, -1500}, {"9E", 9e18, math.MaxInt64}, {"-100E", math.MinInt64, math.MinInt64}, {"many", 0, 0},
	} {
		assert.Equal(t, test.value, test.quantity.Value(), test.quantity)
		assert.Equal(t, test.milli, test.quantity.MilliValue(), test.quantity)
	}
}
