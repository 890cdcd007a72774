package cmdinput

import (
	"regexp"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/manifest"
)

// invalidValue matches the value in the API server's warning about a preferred node affinity. It may be a secret.
var invalidValue = regexp.MustCompile(`(?s)(\.values\[\d+\]): .* is invalid, `)

// Create creates the objects of the input and returns them as stored. It prints the API server's
// warnings about each object, prefixed with the object's file and line. Warnings later in the run
// are printed without that prefix.
func Create(e *cmdutil.Environment, c *sim.Cluster, objects []jobsim.Object, origins []manifest.Origin) ([]jobsim.Object, error) {
	created, err := c.CreateAll(objects...)
	if err != nil {
		return nil, err
	}
	warn := func(text string) { e.Warn(invalidValue.ReplaceAllString(text, "$1: the value is invalid, ")) }
	for i, o := range created {
		for _, text := range creationWarnings(o) {
			warn(origins[i].Place.String() + text)
		}
	}
	c.OnWarning(warn)
	return created, nil
}

// creationWarnings returns the warnings that the API server sent when it stored the object.
func creationWarnings(o jobsim.Object) []string {
	switch o := o.(type) {
	case *job.Job:
		return job.Warnings(o)
	case *cronjob.CronJob:
		return cronjob.Warnings(o)
	case *pod.Pod:
		return pod.Warnings(o)
	}
	return nil
}

// Creating returns the kubectl verb that creates the objects: "apply", or "create" if an object has
// no name, because apply refuses generateName.
func Creating(in *load.Input) string {
	if slices.ContainsFunc(in.Objects, func(o jobsim.Object) bool { return o.GetObjectMeta().Name == "" }) {
		return "create"
	}
	return "apply"
}
