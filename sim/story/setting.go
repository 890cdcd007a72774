package story

import (
	"errors"
	"strings"
	"time"

	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/workload"
)

// setting is what the clusters of a session are like.
type setting struct {
	sim.Config
	// legacy is set for release 1.2, whose kubectl is of that time too.
	legacy bool
	// from is the sum of the files whose document of kind Cluster is in the Config; empty: none is.
	from string
	// declaresNodes is set if that document declares nodes, perhaps only in its steps.
	declaresNodes bool
}

// newCluster begins anew with another cluster.
func (s *Session) newCluster(c *call) (string, error) {
	var to setting
	if text, ok := c.option("seed"); ok {
		to.Seed = c.seed(text)
	}
	if text, ok := c.option("at"); ok {
		at, err := time.Parse(time.RFC3339, text)
		switch {
		case err != nil:
			c.fail("at: Invalid value: %q: must be a time such as 2026-01-31T18:30:00Z", text)
		case at.IsZero(): // which would mean that none is given
			c.fail("at: Invalid value: %q: must be later than 0001-01-01T00:00:00Z", text)
		}
		to.Start = at
	}
	if text, ok := c.option("release"); ok {
		if text != "1.2" {
			c.fail("release: Unsupported value: %q: supported values: 1.2", text)
		}
		to.legacy, to.Controller = true, job.WithoutLimitAndDelay()
	}
	if text, ok := c.option("names"); ok {
		if text != "numbered" {
			c.fail("names: Unsupported value: %q: supported values: numbered", text)
		}
		to.NumberedPods = true
	}
	to.Latency = sim.Latency{Schedule: c.duration("schedule", 0), Pull: c.duration("pull", 0), Start: c.duration("start", 0)}
	to.Kubelet.CrashLoop = c.crashLoop()
	to.Nodes, to.PreemptEvery = c.nodes(), c.duration("preempt", 0)
	if _, err := sim.New(to.Config); err != nil && len(c.wrong) == 0 {
		c.wrong = append(c.wrong, err)
	}
	if err := c.end(); err != nil {
		return "", err
	}
	s.setting, s.work, s.cluster = to, work{assumed: s.work.assumed, fallback: s.work.fallback}, nil
	return "", nil
}

// CurrentDefaults is the command that makes a [Session] treat its input as every other part of
// jobsim does; see [load.Input.Prepare]. Without it, a container that no rule matches succeeds
// whatever its command says, as stories from earlier releases expect.
const CurrentDefaults = "defaults v2"

// selectDefaults is the command defaults.
func (s *Session) selectDefaults(c *call) (string, error) {
	if version := c.word("v2"); version != "v2" && version != "" {
		c.fail("Unsupported value: %q: supported values: v2", version)
	}
	if err := c.end(); err != nil {
		return "", err
	}
	if s.cluster != nil {
		return "", errors.New("defaults must come before every command that uses the cluster")
	}
	var err error
	s.work.fallback, err = workload.Start((&load.Input{}).Config(sim.Config{}).Workload)
	return "", err
}

// newSeed begins anew with the same settings and other dice.
func (s *Session) newSeed(c *call) (string, error) {
	seed := c.seed(c.word("a number"))
	if err := c.end(); err != nil {
		return "", err
	}
	s.setting.Seed, s.cluster = seed, nil
	return "", s.work.restart()
}

// crashLoop reads how the kubelet's back-off begins, and the most that it comes to.
func (c *call) crashLoop() backoff.CrashLoop {
	text, ok := c.option("crashloop")
	if !ok {
		return backoff.CrashLoop{}
	}
	first, most, ok := strings.Cut(text, ",")
	if !ok {
		c.fail("crashloop: Invalid value: %q: must be two lengths of time, such as 1s,1m", text)
		return backoff.CrashLoop{}
	}
	return backoff.CrashLoop{Initial: c.length("crashloop", first), Max: c.length("crashloop", most)}
}

// nodes reads NAME:PODS,NAME:PODS; without a number a node has room for any pod.
func (c *call) nodes() []sim.Node {
	text, ok := c.option("nodes")
	if !ok {
		return nil
	}
	var list []sim.Node
	for part := range strings.SplitSeq(text, ",") {
		name, pods, limited := strings.Cut(part, ":")
		n := sim.Node{Name: name}
		if limited {
			n.Pods = c.number("nodes", pods)
		}
		list = append(list, n)
	}
	return list
}
