package share

// AddSpareNode adds a node to a *sim.Cluster that is like its default node, including the assumed
// platform. Package sim sets it.
var AddSpareNode func(cluster any, name string) error
