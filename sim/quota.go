package sim

import "cmp"

// PodQuota is a ResourceQuota that limits the number of pods in a namespace; see
// [Cluster.SetPodQuota].
type PodQuota struct {
	// Namespace and Name identify the quota. An empty Namespace means "default".
	Namespace, Name string
	// Pods is the maximum number of non-terminated pods in the namespace.
	Pods int
}

// SetPodQuota limits the number of non-terminated pods in a namespace, like a ResourceQuota with
// the given name and spec.hard.pods. A negative limit removes the quota. An empty namespace means
// "default".
//
// A pod that is stuck Terminating on a lost node counts against the quota for twice its grace
// period, and after that until the quota's usage is next recalculated. That happens when another
// pod terminates, and every five minutes.
func (c *Cluster) SetPodQuota(namespace, name string, pods int) error {
	return c.change(func() error {
		c.quotas.Set(cmp.Or(namespace, DefaultNamespace), name, pods)
		return nil
	})
}
