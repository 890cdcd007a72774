package story

import (
	"strings"

	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
)

// setting is the configuration from which a session creates its clusters.
type setting struct {
	sim.Config
	// legacy is true for release 1.2, and selects the kubectl behavior of that release.
	legacy bool
	// from is the checksum of the manifest that supplied the cluster settings, or "" if none did.
	from string
	// declaresNodes is true if a manifest of kind Cluster defines nodes, at the start or later.
	declaresNodes bool
}

// newCluster implements the "cluster" command, which starts over with an empty cluster and new
// settings.
func (s *Session) newCluster(c *call) (string, error) {
	var to setting
	if text, ok := c.option("seed"); ok {
		to.Seed = c.seed(text)
	}
	if text, ok := c.option("at"); ok {
		at, err := legible.ParseTime(text)
		if err != nil {
			c.fail("at: Invalid value: %q: %w", text, err)
		}
		to.Start = at
	}
	if text, ok := c.option("release"); ok {
		if text != "1.2" {
			c.fail("release: Unsupported value: %q: supported values: 1.2", text)
		}
		to.legacy = true
		to.Controller = job.WithoutLimitAndDelay()
	}
	if text, ok := c.option("names"); ok {
		if text != "numbered" {
			c.fail("names: Unsupported value: %q: supported values: numbered", text)
		}
		to.NumberedPods = true
	}
	to.Latency = sim.Latency{Schedule: c.duration("schedule", 0), Pull: c.duration("pull", 0), Start: c.duration("start", 0)}
	to.Kubelet.CrashLoop = c.crashLoop()
	to.Nodes = c.nodes()
	to.PreemptEvery = c.duration("preempt", 0)
	if _, err := sim.New(to.Config); err != nil && len(c.wrong) == 0 {
		c.wrong = append(c.wrong, err)
	}
	if err := c.end(); err != nil {
		return "", err
	}
	s.setting = to
	s.work.dropRules()
	s.cluster = nil
	return "", nil
}

// newSeed implements the "seed" command, which starts over with the same settings and a new random
// seed.
func (s *Session) newSeed(c *call) (string, error) {
	seed := c.seed(c.word("a number"))
	if err := c.end(); err != nil {
		return "", err
	}
	s.setting.Seed, s.cluster = seed, nil
	return "", s.work.restart()
}

// crashLoop parses the option crashloop=INITIAL,MAX, which sets the kubelet's restart back-off.
func (c *call) crashLoop() backoff.CrashLoop {
	text, ok := c.option("crashloop")
	if !ok {
		return backoff.CrashLoop{}
	}
	first, most, ok := strings.Cut(text, ",")
	if !ok {
		c.fail("crashloop: Invalid value: %q: must be two durations, such as 1s,1m", text)
		return backoff.CrashLoop{}
	}
	return backoff.CrashLoop{Initial: c.length("crashloop", first), Max: c.length("crashloop", most)}
}

// nodes parses the option nodes=NAME:PODS,NAME:PODS. A node without :PODS has unlimited capacity.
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
