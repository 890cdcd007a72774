package story

import (
	"time"

	"github.com/jobsim/jobsim/sim"
)

// setQuota implements the "quota" command, which limits the pods in the default namespace.
func (s *Session) setQuota(c *call) (string, error) {
	name := c.word("NAME")
	var pods int
	if text, ok := c.option("pods"); ok {
		pods = c.number("pods", text)
	} else {
		c.miss("pods=N")
	}
	if err := c.end(); err != nil {
		return "", err
	}
	return "", s.cluster.SetPodQuota(sim.DefaultNamespace, name, pods)
}

// nodeChanges maps the subcommands of "node" to Cluster methods.
var nodeChanges = map[string]func(*sim.Cluster, string) error{
	"lose": (*sim.Cluster).LoseNode, "recover": (*sim.Cluster).RecoverNode,
	"cordon": (*sim.Cluster).Cordon, "uncordon": (*sim.Cluster).Uncordon,
	"drain": (*sim.Cluster).DrainNode, "reboot": (*sim.Cluster).RebootNode,
	"restart-kubelet": (*sim.Cluster).RestartKubelet, "remove": (*sim.Cluster).RemoveNode, "out-of-service": (*sim.Cluster).MarkOutOfService,
}

// changeNode implements the "node" command, which adds, drains or otherwise changes a node.
func (s *Session) changeNode(c *call) (string, error) {
	const all = "add, lose, recover, cordon, uncordon, drain, shutdown, reboot, restart-kubelet, remove, out-of-service"
	what := c.word("one of " + all)
	name := c.word("NAME")
	change := nodeChanges[what]
	switch {
	case what == "add":
		n := sim.Node{Name: name}
		if text, ok := c.option("pods"); ok {
			n.Pods = c.number("pods", text)
		}
		change = func(c *sim.Cluster, _ string) error { return c.AddNode(n) }
	case what == "shutdown":
		grace := c.duration("grace", 30*time.Second)
		change = func(c *sim.Cluster, name string) error { return c.ShutdownNode(name, grace) }
	case change == nil && what != "":
		c.fail("Unsupported value: %q: supported values: "+all, what)
	}
	if err := c.end(); err != nil {
		return "", err
	}
	return "", change(s.cluster, name)
}

// controllerChanges maps the arguments of the "controller" command to Cluster methods.
var controllerChanges = map[string]func(*sim.Cluster) error{
	"restart job":     (*sim.Cluster).RestartJobController,
	"restart cronjob": (*sim.Cluster).RestartCronJobController,
	"stop cronjob":    (*sim.Cluster).StopCronJobController,
	"start cronjob":   (*sim.Cluster).StartCronJobController,
}

// changeController implements the "controller" command, which restarts, stops or starts one.
func (s *Session) changeController(c *call) (string, error) {
	what := c.word("restart, stop or start") + " " + c.word("job or cronjob")
	change := controllerChanges[what]
	if change == nil {
		c.fail("Unsupported value: %q: supported values: restart job, restart cronjob, stop cronjob, start cronjob", what)
	}
	if err := c.end(); err != nil {
		return "", err
	}
	return "", change(s.cluster)
}
