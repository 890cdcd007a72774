// Package resume gives package forecast access to an unexported method of sim.Cluster.
package resume

import (
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// Job imports a Job and its pods into a *sim.Cluster, and infers the state that a real cluster keeps
// only in memory: the back-off of the Job and of each container. The time that a container has
// already run is deducted from the first step of its workload. A terminating pod is deleted again,
// with the rest of its grace period. The cluster must have no WatchLag. Package sim sets Job.
var Job func(cluster any, j *job.Job, pods []*pod.Pod) error
