package sim_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// troubled is a scenario of blockedJobs, whose first Job also has several containers, probes and a disruption.
// The durations are round, so that changes often coincide.
type troubled struct {
	cfg  sim.Config
	jobs []jobsim.Object
	text string
	// disruption names what happens at disruptionTime, or is empty.
	disruption string

	r *rand.Rand
	// runs are the lines from which the containers' workloads are chosen. term, if not nil, is their reaction to SIGTERM.
	runs []string
	term *workload.Termination
}

const disruptionTime = 70 * time.Second

var (
	lateSecret = sim.Reference{Kind: "Secret", Name: "late"}

	containerRuns = []string{
		"hang", "fail after 5s", "fail after 30s", "fail after 30s", "fail after 12m", "exit 42 after 20s",
		"succeed after 10s", "succeed after 25m", "fail after 3s, hang", "fail x9 after 2s, succeed after 1m",
		"15% succeed after 10s else fail after 10s", "imageCannotBePulled", "configMapMissing settings",
		"imageCannotBePulled until 40m, succeed after 1m", "commandNotFound x",
	}
	troubles = append([]disturbance{
		{name: "lasting loss", do: func(c *sim.Cluster, p *pod.Pod) error { return c.LoseNode(p.Spec.NodeName) }},
		{name: "removal", do: func(c *sim.Cluster, p *pod.Pod) error { return c.RemoveNode(p.Spec.NodeName) }},
		{name: "Job deletion", do: func(c *sim.Cluster, p *pod.Pod) error {
			return c.DeleteJob(p.Namespace, p.ControllerOf().Name, "Background")
		}},
	}, disturbances...)
)

func troubledJobs(seed uint64) *troubled {
	s := &troubled{r: rand.New(rand.NewPCG(seed, 22)), runs: containerRuns}
	s.cfg, s.jobs, s.text = blockedJobs(seed)
	s.text = fmt.Sprintf("seed %d: %s", seed, s.text)
	if s.has("no quota or fault", 75) {
		s.cfg.Policies, s.cfg.Faults = nil, nil
	}
	if s.has("only j0", 50) {
		s.jobs = s.jobs[:1]
	}
	s.cfg.Nodes = []sim.Node{{Name: "a"}, {Name: "b"}}
	if s.has("room for one pod", 25) {
		s.cfg.Nodes = []sim.Node{{Name: "a", Pods: 1}}
	}
	s.cfg.KubeletCadence = s.has("cadence", 15)
	s.addContainers()
	s.addDisruption()
	if s.has("a last sidecar", 20) {
		j := s.jobs[0].(*job.Job).WithSidecar("last", "x")
		inits := j.Spec.Template.Spec.InitContainers
		s.script(&inits[len(inits)-1], anyOf(s.r, "hang", "fail after 7s", "fail after 30s"), true)
		s.jobs[0] = j
	}
	return s
}

// retriedJob returns a scenario with one Job whose waits and retries mostly end, in a cluster that refuses no request.
func retriedJob(seed uint64) *troubled {
	s := &troubled{r: rand.New(rand.NewPCG(seed, 23)), runs: []string{
		"hang", "fail after 30s", "exit 42 after 20s", "succeed after 10s", "succeed after 2m", "succeed after 2m",
		"oomKilled after 5s, succeed after 5s", "50% succeed after 90s else fail after 10s",
		"imageCannotBePulled until 3m, succeed after 1m", "configMapMissing settings until 3m, succeed after 1m",
	}}
	s.cfg = sim.Config{Seed: seed, Workload: &workload.Script{}, Nodes: []sim.Node{{Name: "a"}, {Name: "b"}}}
	shape := anyOf(s.r, "", "", "OnFailure", "OnFailure", "Indexed", "Indexed", "Ignore", "pod deadline")
	s.text = fmt.Sprintf("seed %d: %s", seed, shape)
	j := shaped(job.New("j0", "x").WithBackoffLimit(4), shape)
	if shape == "Indexed" || s.has("three pods", 25) {
		j = j.WithCompletions(3).WithParallelism(3)
	}
	if s.has("a deadline", 25) {
		j = j.WithActiveDeadlineSeconds(500)
	}
	if s.has("a TTL", 15) {
		j = j.WithTTLSecondsAfterFinished(100)
	}
	if s.has("no grace period", 15) {
		j.Spec.Template.Spec.TerminationGracePeriodSeconds = new(int64(0))
	}
	term := workload.Termination{After: 3 * time.Second, ExitCode: anyOf[int32](s.r, 0, 0, 143)}
	if s.has(fmt.Sprint("after SIGTERM ", term), 60) {
		s.term = &term
	}
	s.jobs = []jobsim.Object{j}
	s.addContainers()
	if rules := s.jobs[0].(*job.Job).Spec.Template.Spec.Containers[0].RestartPolicyRules; len(rules) > 0 {
		rules[0].Action = "Restart" // RestartAllContainers would hide the exits from the revisions
	}
	if d := anyOf(s.r, troubles...); s.has(d.name, 75) {
		s.disrupt(d)
	}
	return s
}

// has decides whether the scenario has a feature, and if so adds the feature to the description.
func (s *troubled) has(feature string, percent int) bool {
	if s.r.IntN(100) >= percent {
		return false
	}
	s.text += "; " + feature
	return true
}

func (s *troubled) addContainers() {
	j := s.jobs[0].(*job.Job)
	if s.has("a sidecar", 35) {
		j = j.WithSidecar("side", "x")
		s.script(&j.Spec.Template.Spec.InitContainers[0], anyOf(s.r, "hang", "fail after 5s", anyOf(s.r, s.runs...)), true)
	}
	if s.has("an init container", 25) {
		j = j.WithInitContainer("init", "x")
		inits := j.Spec.Template.Spec.InitContainers
		s.script(&inits[len(inits)-1], anyOf(s.r, "succeed after 10s", anyOf(s.r, s.runs...)), false)
	}
	if s.has("a second container", 50) {
		j = j.WithContainer("second", "x")
	}
	containers := j.Spec.Template.Spec.Containers
	for i := range containers {
		s.script(&containers[i], anyOf(s.r, s.runs...), true)
	}
	if action := anyOf[pod.ContainerRestartRuleAction](s.r, "Restart", "RestartAllContainers"); s.has("a rule to "+string(action), 10) {
		codes := &pod.ContainerRestartRuleOnExitCodes{Operator: "NotIn", Values: []int32{0, 1}}
		containers[0].RestartPolicy = new(pod.RestartNever)
		containers[0].RestartPolicyRules = []pod.ContainerRestartRule{{Action: action, ExitCodes: codes}}
	}
	if s.has("the last container lacks a Secret", 20) {
		s.cfg.Missing = []sim.Reference{lateSecret}
		env := []pod.EnvFromSource{{SecretRef: &pod.EnvReference{Name: lateSecret.Name}}}
		containers[len(containers)-1].Extra = &pod.ExtraContainer{EnvFrom: env}
		if s.has("the Secret appears", 50) {
			create := func(c *sim.Cluster) error { return c.SetMissing(lateSecret, false) }
			s.cfg.Steps = append(s.cfg.Steps, sim.Step{At: 30 * time.Minute, Do: create})
		}
	}
	s.jobs[0] = j
}

// script gives a container of the first Job its workload, and perhaps a probe.
func (s *troubled) script(c *pod.Container, line string, mayHaveProbe bool) {
	s.text += fmt.Sprintf("; %s: %s", c.Name, line)
	run := workload.MustParseRun(line)
	if s.term != nil {
		run = workload.OnTerm(*s.term, run)
	}
	kind := anyOf(s.r, "liveness", "liveness", "startup", "readiness")
	health := anyOf(s.r, workload.Health{AnswersAfter: 99 * time.Hour}, workload.Health{AnswersAfter: 45 * time.Second},
		workload.Health{UnhealthyAfter: 8 * time.Minute})
	starts := !strings.HasPrefix(line, "image") && !strings.HasPrefix(line, "co")
	if mayHaveProbe && starts && s.has(fmt.Sprint("a ", kind, " probe ", health), 30) {
		probes := map[string]**pod.Probe{"liveness": &c.LivenessProbe, "startup": &c.StartupProbe, "readiness": &c.ReadinessProbe}
		*probes[kind] = &pod.Probe{Exec: &pod.ExecAction{Command: []string{"check"}}, PeriodSeconds: 30}
		run = workload.OnProbe(health, run)
	}
	script := s.cfg.Workload.(*workload.Script)
	script.Rules = slices.Insert(script.Rules, 0, workload.ScriptRule{Job: "j0", Container: c.Name, Run: run})
}

func (s *troubled) addDisruption() {
	d := anyOf(s.r, troubles[0], anyOf(s.r, troubles...), anyOf(s.r, troubles...))
	if s.has(d.name, 45) {
		s.disrupt(d)
	}
}

func (s *troubled) disrupt(d disturbance) {
	s.disruption = d.name
	s.cfg.Steps = append(s.cfg.Steps, sim.Step{At: disruptionTime, Do: func(c *sim.Cluster) error {
		for _, p := range c.Pods("") {
			if p.IsActive() && p.Status.StartTime != nil {
				return d.do(c, p)
			}
		}
		return nil
	}})
}
