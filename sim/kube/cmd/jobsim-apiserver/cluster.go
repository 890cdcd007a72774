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
func (o options) cluster(stderr io.Writer) (*kube.Cluster, error) {
	in, err := o.input()
	if err != nil {
		return nil, err
	}
	run, err := in.prepare()
	if err != nil {
		return nil, err
	}
	cfg := run.Config
	if o.workload != "" { // rules may match a Job's first pod but not a later one, when no client waits for a response
		cfg = run.Reporting(func(a load.Assumption) { fmt.Fprintln(stderr, "Warning:", a) })
	}
	k, err := kube.New(cfg)
	if err != nil {
		return nil, err
	}
	k.Handler().(*apiserver.Server).Assumptions = in.assumptions
	return k, k.InstallCRDs(o.crds...)
}

// input is the input of the simulation, except for the objects, which clients create later.
type input struct {
	documents load.Input
	config    sim.Config
}

func (o options) input() (in *input, err error) {
	in = &input{config: sim.Config{Start: time.Now().UTC().Truncate(time.Second)}}
	if o.do != "" {
		if in.config.Workload, err = workload.ParseRun(o.do); err != nil {
			return nil, fmt.Errorf("--do: %w", err)
		}
	}
	if o.workload != "" {
		data, err := os.ReadFile(o.workload)
		if err != nil {
			return nil, fmt.Errorf("--workload: %w", err)
		}
		if in.documents.Workload, err = workload.Parse(o.workload, data); err != nil {
			return nil, err
		}
	}
	return in, nil
}

// prepare returns the run of the input with the given objects.
func (in *input) prepare(objects ...jobsim.Object) (*load.Run, error) {
	documents := in.documents
	documents.Objects = objects
	return documents.Prepare(load.Options{Config: in.config})
}

// assumptions returns the warnings about what is assumed for an object. Following a container's
// command needs no warning.
func (in *input) assumptions(o jobsim.Object) (warnings []string) {
	run, err := in.prepare(o)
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
