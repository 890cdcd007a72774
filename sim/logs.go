package sim

import (
	"slices"
	"time"

	"github.com/jobsim/jobsim/sim/internal/apiserver"
)

// Logs returns the log lines of a container's latest run. If the argument previous is true, it
// returns the lines of the run before that, like kubectl logs --previous. The container name may be
// empty if the pod has only one container. The logs of a deleted pod are available while the
// cluster retains the pod; see [Config.KeepRemoved].
func (c *Cluster) Logs(namespace, name, container string, previous bool) ([]string, error) {
	lines, _, err := c.log(namespace, name, container, previous)
	return slices.Clone(lines), err
}

// LogTimes returns the timestamp of each line that [Cluster.Logs] returns.
func (c *Cluster) LogTimes(namespace, name, container string, previous bool) (times []time.Time, err error) {
	_, elapsed, err := c.log(namespace, name, container, previous)
	for _, at := range elapsed {
		times = append(times, c.Start().Add(at))
	}
	return times, err
}

func (c *Cluster) log(namespace, name, container string, previous bool) ([]string, []time.Duration, error) {
	r := c.orZero().store.Pods.FindRetained(namespace, name)
	if r == nil {
		return nil, nil, apiserver.NotFound("pods", name)
	}
	return c.kubelets.Log(r, container, previous)
}
