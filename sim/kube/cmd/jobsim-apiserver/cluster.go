package main

import (
	"fmt"
	"io"
	"os"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kube"
	"github.com/jobsim/jobsim/sim/kube/internal/apiserver"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/workload"
)

// cluster returns a cluster that starts at the current time.
func (o options) cluster(stderr io.Writer) (k *kube.Cluster, err error) {
	var in load.Input // has no objects, because clients create them later
	cfg := sim.Config{Start: time.Now().UTC().Truncate(time.Second)}
	if o.do != "" {
		if cfg.Workload, err = workload.ParseRun(o.do); err != nil {
			return nil, fmt.Errorf("--do: %w", err)
		}
	}
	if o.workload != "" {
		data, err := os.ReadFile(o.workload)
		if err != nil {
			return nil, fmt.Errorf("--workload: %w", err)
		}
		if in.Workload, err = workload.Parse(o.workload, data); err != nil {
			return nil, err
		}
	}
	run, err := in.Prepare(load.Options{Config: cfg})
	if err != nil {
		return nil, err
	}
	if in.Workload != nil { // the rules may match a Job's first pod but not a later pod, which has no response to warn in
		run.Config = run.Reporting(func(a load.Assumption) { fmt.Fprintln(stderr, "Warning:", a) })
	}
	if k, err = kube.New(run.Config); err != nil {
		return nil, err
	}
	k.Handler().(*apiserver.Server).Assumptions = func(o jobsim.Object) []string { return assumptions(in, cfg, o) }
	return k, k.InstallCRDs(o.crds...)
}

// assumptions returns the warnings about what is assumed for o. Following a container's command
// needs no warning.
func assumptions(in load.Input, cfg sim.Config, o jobsim.Object) (warnings []string) {
	in.Objects = []jobsim.Object{o}
	run, err := in.Prepare(load.Options{Config: cfg})
	if err != nil {
		return []string{err.Error()}
	}
	for _, a := range run.Assumptions {
		if a.Kind != load.AssumedCommand {
			warnings = append(warnings, a.String())
		}
	}
	return warnings
}
