package main

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/kube/internal/apiserver"
	"github.com/jobsim/jobsim/sim/kube/internal/celrules"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/setup"
	"github.com/jobsim/jobsim/sim/workload"
)

// inputs holds the parsed flags and files from which a new simulated cluster is built. It has no Jobs or pods, because
// clients create those later.
type inputs struct {
	line  workload.Workload // from --do, or nil
	rules *workload.Script  // from --workload, or nil
	setup *setup.Cluster    // from --cluster, or nil
	crds  []apiserver.CRDFiles
	seed  uint64
	speed float64
}

// read reads and parses the workload and the files that the flags name.
func (o options) read() (in inputs, err error) {
	in.seed, in.speed = o.seed, o.speed
	if o.do != "" {
		if in.line, err = workload.ParseRun(o.do); err != nil {
			return in, fmt.Errorf("--do: %w", err)
		}
	}
	if in.rules, err = parseFile("--workload", o.workload, workload.Parse); err != nil {
		return in, err
	}
	if in.setup, err = parseFile("--cluster", o.cluster, setup.Parse); err != nil {
		return in, err
	}
	for _, path := range o.crds {
		files, err := apiserver.ReadCRDs(path)
		if err != nil {
			return in, fmt.Errorf("--crds: %w", err)
		}
		in.crds = append(in.crds, files)
	}
	return in, nil
}

// parseFile parses the file that a flag names. It returns nil if path is empty.
func parseFile[T any](flag, path string, parse func(string, []byte) (*T, error)) (*T, error) {
	if path == "" {
		return nil, nil
	}
	data, err := apiserver.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", flag, err)
	}
	return parse(path, data)
}

// prepare builds the simulation's configuration as the jobsim command does, and lists its assumptions about objects,
// such as how a container ends. neighbors describes the other workloads that pod affinities can match.
func (in inputs) prepare(neighbors []pod.Neighbor, objects ...jobsim.Object) (*load.Run, error) {
	input := load.Input{Objects: objects, Neighbors: neighbors, Workload: in.rules, Setup: in.setup}
	return input.Prepare(load.Options{Config: sim.Config{
		Workload: in.line, Seed: in.seed, RecordRuns: true, MaxTime: maxTime, MaxSteps: math.MaxInt64,
	}})
}

// A simulation is the cluster that the program serves from one reset to the next.
type simulation struct {
	*driver
	// These fields are guarded by the cluster's lock.
	inputs    inputs
	work      replaceable
	neighbors func() []pod.Neighbor
}

// newSimulation returns a simulation that starts at the current time, unless in.setup has a start.
func newSimulation(in inputs, stderr io.Writer) (*simulation, error) {
	s := &simulation{driver: newDriver(in.speed, stderr)}
	cfg, err := s.use(in)
	if err != nil {
		return nil, err
	}
	cfg.Workload, cfg.DetectEndlessRetries = &s.work, true
	cfg.Start = cmp.Or(cfg.Start, time.Now().UTC().Truncate(time.Second))
	cfg.EventTTL = cmp.Or(cfg.EventTTL, time.Hour)
	for i, step := range cfg.Steps {
		cfg.Steps[i] = s.tolerate(step)
	}
	delayTTL(&cfg, in.speed)
	if s.cluster, err = kube.New(cfg); err != nil {
		return nil, err
	}
	if err := s.cluster.Do(func(c *sim.Cluster) error { s.neighbors = c.Neighbors; return nil }); err != nil {
		return nil, err
	}
	if len(cfg.ExternalSchedulers) > 0 {
		_ = s.cluster.Do(func(c *sim.Cluster) error { c.Watch(s.scheduler.observe); return nil }) // a new cluster cannot fail
	}
	s.cluster.AssumeReady()
	api := s.cluster.Handler().(*apiserver.Server)
	api.Assumptions, api.CompileRules = s.assumptions, celrules.Compile
	for _, files := range in.crds {
		if err := api.Install(files); err != nil {
			return nil, fmt.Errorf("--crds: %w", err)
		}
	}
	return s, nil
}

// use makes in the current inputs. Containers that start afterwards follow the workload in these inputs. use also
// returns the configuration for a new cluster.
func (s *simulation) use(in inputs) (sim.Config, error) {
	run, err := in.prepare(nil)
	if err != nil {
		return sim.Config{}, err
	}
	cfg := run.Config
	if in.rules != nil { // if no rule matches a pod that is created later, log a warning, because no API response can carry it
		cfg = run.Reporting(func(a load.Assumption) { fmt.Fprintln(s.stderr, "Warning:", a) })
	}
	work, err := workload.Start(cfg.Workload)
	if err == nil {
		s.inputs, s.work.current = in, work
	}
	return cfg, err
}

// replaceWorkload changes what containers do from now on. Exactly one argument must be non-nil. line comes from the
// syntax of --do, and rules from the file format of --workload.
func (s *simulation) replaceWorkload(line workload.Workload, rules *workload.Script) error {
	return s.cluster.Do(func(c *sim.Cluster) error {
		in := s.inputs
		in.line, in.rules, s.work.replaced = line, rules, c.Now()
		_, err := s.use(in)
		return err
	})
}

// assumptions returns a warning for each assumption that the simulation makes about o, such as how a container ends.
// There is no warning for a container whose result follows from the command in the manifest alone.
func (s *simulation) assumptions(o jobsim.Object) (warnings []string) {
	run, err := s.inputs.prepare(s.neighbors(), o)
	if err != nil {
		return []string{err.Error()}
	}
	for _, a := range run.Assumptions {
		if a.Kind != load.AssumedCommand || a.Conditional {
			warnings = append(warnings, a.String())
		}
	}
	return warnings
}

// replaceable is a workload that can change while the cluster runs.
type replaceable struct {
	current  *workload.Instance
	replaced time.Time // the virtual time of the latest change
}

func (w *replaceable) Run(a workload.Attempt) workload.Outcome { return w.current.Run(a) }

// Wrapped returns the current workload, so that package workload can call the optional methods that it implements.
func (w *replaceable) Wrapped() (inner []*workload.Instance, changesOutcomes bool) {
	return []*workload.Instance{w.current}, false
}

// Lasts implements [workload.Lasting]. Outcomes from before the workload was replaced do not predict retries.
func (w *replaceable) Lasts(a workload.Attempt, o workload.Outcome) bool {
	return a.Start.After(w.replaced) && w.current.Lasts(a, o)
}
