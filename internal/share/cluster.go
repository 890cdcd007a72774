package share

// AddSpareNode adds a node to a *sim.Cluster that is like its default node, including the assumed
// platform. Package sim sets it.
var AddSpareNode func(cluster any, name string) error

// SetNodeFull sets whether a node of a *sim.Cluster has no room for any new pod. Package sim sets it.
var SetNodeFull func(cluster any, name string, full bool) error
