package pod

// A Neighbor stands for the pods of a Deployment, StatefulSet or DaemonSet, which are not simulated.
// They satisfy a required pod affinity on every node. They take no capacity, and anti-affinity
// ignores them.
type Neighbor struct {
	// Kind, Namespace and Name identify the owner of the pods. An empty Namespace means "default".
	Kind, Namespace, Name string
	// Labels are the labels of the pod template.
	Labels map[string]string
}

// String returns the kind and the name, as in "Deployment wiki".
func (n Neighbor) String() string { return n.Kind + " " + n.Name }
