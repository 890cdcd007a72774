package inventory

import "github.com/jobsim/jobsim"

// This file reads the labels and annotations with which a pod configures the proxy of a service mesh.

// These labels or annotations turn the injection of a proxy on or off.
const (
	IstioInject   = "sidecar.istio.io/inject"
	LinkerdInject = "linkerd.io/inject"
	istioRevision = "istio.io/rev"
)

// A Mesh is a service mesh that injects a proxy into pods.
type Mesh struct {
	// Name is the product's name, as messages show it.
	Name string

	native []string // the annotations that make the proxy a native sidecar, the newest first
}

// These are the meshes that jobsim knows.
var (
	Istio   = Mesh{Name: "Istio", native: []string{"sidecar.istio.io/nativeSidecar"}}
	Linkerd = Mesh{Name: "Linkerd", native: []string{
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

// Request returns the field of the pod's metadata that turns injection on or off, such as
// labels[istio.io/rev], and whether it turns injection on. The field is "" if the namespace decides.
func (m Mesh) Request(pod *jobsim.ObjectMeta) (field string, isOn bool) {
	if m.Name == Linkerd.Name { // Linkerd reads only the annotation
		value := pod.Annotations[LinkerdInject]
		if value == "" {
			return "", false
		}
		return "annotations[" + LinkerdInject + "]", value == "enabled" || value == "ingress"
	}
	// Istio prefers the label. Its annotation can only opt out, because the webhook selects pods by labels.
	switch label := pod.Labels[IstioInject]; {
	case label != "":
		return "labels[" + IstioInject + "]", label == "true"
	case pod.Annotations[IstioInject] == "false":
		return "annotations[" + IstioInject + "]", false
	case pod.Labels[istioRevision] != "":
		return "labels[" + istioRevision + "]", true
	}
	return "", false
}
