package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/jobsim/jobsim/sim/forecast"
	"github.com/jobsim/jobsim/sim/workload"
)

// diagnose runs kubectl jobsim diagnose.
func diagnose(args []string, stdout, stderr io.Writer) error {
	flags, cluster := newFlags(stderr)
	all := flags.Bool("all", false, "give each Job and CronJob its own paragraph")
	do := flags.String("do", "", "what every container does, such as 'succeed after 2m'")
	output := flags.StringP("output", "o", "text", "the output format: text or json")
	resource, name, err := parse(flags, "diagnose", args)
	if err != nil {
		return err
	}
	if *output != "text" && *output != "json" {
		return fmt.Errorf("--output: %q must be text or json", *output)
	}
	o := forecast.Options{
		Context:    cluster.value("context"),
		Kubeconfig: cluster.value("kubeconfig"),
		Live:       &forecast.Live{Flags: cluster.identity()},
	}
	if resource == cronJobs {
		o.CronJob = name
	} else {
		o.Job = name
	}
	if *do != "" {
		o.Workload, err = workload.ParseRun(*do)
		if err != nil {
			return fmt.Errorf("--do: %w", err)
		}
	}
	export, err := cluster.export(resource)
	if err != nil {
		return err
	}
	f, err := forecastOf(export, o)
	if err != nil {
		return err
	}
	if *output == "json" {
		return json.NewEncoder(stdout).Encode(f)
	}
	_, err = fmt.Fprintln(stdout, f.Text(*all, nil))
	return err
}

// forecastOf returns the forecast for an export that has just been made. An export without Jobs results
// in an empty forecast, or in an error if the options name a Job or CronJob.
func forecastOf(export []byte, o forecast.Options) (*forecast.Forecast, error) {
	now := time.Now().Truncate(time.Second)
	o.Now = now
	f, err := forecast.Read(o, bytes.NewReader(export))
	if err != nil {
		// The cluster's clock may be ahead of this computer's. Without o.Now, Read takes the time from
		// the export, and the text says so.
		o.Now = time.Time{}
		f, err = forecast.Read(o, bytes.NewReader(export))
	}
	if !errors.Is(err, forecast.ErrNoJobs) {
		return f, err
	}
	name := o.Job
	if o.CronJob != "" {
		name = o.CronJob
	}
	if name != "" {
		return nil, fmt.Errorf("%q was not found, and no pod or event of it was listed; check the kind and the namespace", name)
	}
	return &forecast.Forecast{Now: now}, nil
}
