package story

import (
	"fmt"
	"io"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kubectl"
)

// edit implements the "edit" command, which merges YAML into an object as kubectl patch does.
func (s *Session) edit(c *call) (string, error) {
	r := s.object(c)
	if strings.TrimSpace(c.text) == "" {
		c.miss("the YAML below it")
	}
	if err := c.end(); err != nil {
		return "", err
	}
	k := &kubectl.Command{Cluster: s.cluster, Out: io.Discard, Namespace: r.namespace}
	if err := k.Run("patch", r.kind, r.name, "-p", c.text); err != nil {
		return "", err
	}
	return kubectl.Reference(s.get(r)) + " edited\n", nil
}

// deleteThroughAPI implements the "delete-through-api" command.
func (s *Session) deleteThroughAPI(c *call) (string, error) {
	policy, _ := c.option("policy")
	r := s.object(c)
	if err := c.end(); err != nil {
		return "", err
	}
	return "", s.cluster.Delete(r.kind, r.namespace, r.name, jobsim.DeleteOptions{PropagationPolicy: jobsim.DeletionPropagation(policy)})
}

// evict implements the "evict" command, which evicts a pod or all unfinished pods of a Job.
func (s *Session) evict(c *call) (string, error) {
	evict := func(namespace, name string) error { return s.cluster.EvictPod(namespace, name, sim.Memory) }
	if c.has("ownlimit") {
		evict = s.cluster.EvictPodOverLimit
	}
	r := s.object(c, job.Kind, pod.Kind)
	if err := c.end(); err != nil {
		return "", err
	}
	names := []string{r.name}
	if r.kind == job.Kind {
		names = nil
		for _, p := range s.cluster.PodsOf(r.namespace, r.name) {
			if !p.IsTerminal() {
				names = append(names, p.Name)
			}
		}
	}
	var b strings.Builder
	for _, name := range names {
		if err := evict(r.namespace, name); err != nil {
			return b.String(), err
		}
		fmt.Fprintf(&b, "pod/%s evicted\n", name)
	}
	return b.String(), nil
}

// setCondition implements the "condition" command, which sets a pod condition.
func (s *Session) setCondition(c *call) (string, error) {
	r := s.object(c, pod.Kind)
	name, status, given := strings.Cut(c.word("the type of the condition"), "=")
	if !given {
		status = string(jobsim.ConditionTrue)
	}
	if err := c.end(); err != nil {
		return "", err
	}
	return "", s.cluster.SetPodCondition(r.namespace, r.name, pod.Condition{Type: pod.ConditionType(name), Status: jobsim.ConditionStatus(status)})
}
