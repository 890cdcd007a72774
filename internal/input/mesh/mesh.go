// Package mesh reads the labels and annotations with which a pod configures the proxy of a service mesh.
package mesh

import (
	"slices"

	"github.com/jobsim/jobsim"
)

// These labels or annotations turn the injection of a proxy on or off.
const (
	IstioInject   = "sidecar.istio.io/inject"
	LinkerdInject = "linkerd.io/inject"
)

// A Mesh is a service mesh that injects a proxy into pods.
type Mesh struct {
	// Name is the product's name, as messages show it.
	Name string

	inject string   // the label or annotation that turns injection on or off
	native []string // the annotations that make the proxy a native sidecar, the newest first
}

// These are the meshes that jobsim knows.
var (
	Istio   = Mesh{Name: "Istio", inject: IstioInject, native: []string{"sidecar.istio.io/nativeSidecar"}}
	Linkerd = Mesh{Name: "Linkerd", inject: LinkerdInject, native: []string{
		"config.linkerd.io/proxy-enable-native-sidecar",
		"config.beta.linkerd.io/proxy-enable-native-sidecar",
		"config.alpha.linkerd.io/proxy-enable-native-sidecar",
	}}
)

// Native returns the annotation that says whether the pod's proxy is a native sidecar, and its value.
// Both are empty if the pod leaves that to the mesh.
func (m Mesh) Native(pod *jobsim.ObjectMeta) (key, value string) {
	for _, key := range m.native {
		if value := pod.Annotations[key]; value != "" {
			return key, value
		}
	}
	return "", ""
}

// IsNative reports whether the pod asks for its proxy to be a native sidecar.
func (m Mesh) IsNative(pod *jobsim.ObjectMeta) bool {
	_, value := m.Native(pod)
	return value == "true"
}

// IsRefused reports whether the pod opts out of injection.
func (m Mesh) IsRefused(pod *jobsim.ObjectMeta) bool {
	off := []string{"false", "disabled"}
	return slices.Contains(off, pod.Labels[m.inject]) || slices.Contains(off, pod.Annotations[m.inject])
}
