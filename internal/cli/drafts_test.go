package cli_test

import (
	"fmt"
	"strings"
)

// A draft describes a Job, or a CronJob if it has a schedule. Its fields of YAML end with a comma.
type draft struct{ name, schedule, runTime, spec, pod, main string }

func (d draft) String() string {
	meta := "name: " + d.name
	if d.runTime != "" {
		meta += ", annotations: {jobsim.dev/run-time: " + d.runTime + "}"
	}
	kind := "Job"
	spec := fmt.Sprintf("{%s template: {spec: {%s restartPolicy: Never, containers: [{%s name: main, image: app}]}}}", d.spec, d.pod, d.main)
	if d.schedule != "" {
		kind, spec = "CronJob", fmt.Sprintf("{schedule: %q, jobTemplate: {spec: %s}}", d.schedule, spec)
	}
	return fmt.Sprintf("---\n{apiVersion: batch/v1, kind: %s, metadata: {%s}, spec: %s}\n", kind, meta, spec)
}

const (
	nightly  = "0 2 * * *"
	withDump = "initContainers: [{name: dump, image: db}],"
)

// takes returns a Workload with one rule for all Jobs.
func takes(time string) string { return workloadWith("{run: succeed after " + time + "}") }

// storyOf returns a story with the commands, which are separated by semicolons.
func storyOf(commands string) string { return strings.ReplaceAll(commands, "; ", "\n") + "\n" }
