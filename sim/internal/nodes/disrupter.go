package nodes

// A Disrupter makes the changes to nodes that package explore needs and that are not public API.
type Disrupter interface {
	// AddSpare adds a node that is like the default node, including the assumed platform.
	AddSpare(name string) error
	// SetFull sets whether a node has no room for any new pod.
	SetFull(name string, full bool) error
}
