package share

// NewKubelet returns a value with a method Sync(kubelet.Kubelet, kubelet.Observation)
// kubelet.Decision. The method returns the same Decision as Kubelet.Sync, but pods in the same
// state at the same time share memory. Only the simulator uses NewKubelet. Package kubelet sets the
// variable, which keeps this optimization out of its public API. The result has no precise type
// here, because package kubelet imports this package.
var NewKubelet func() any
