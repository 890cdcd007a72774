package job

import (
	"slices"
	"strings"

	"github.com/jobsim/jobsim/pod"
)

// New returns a Job that runs one pod with restartPolicy Never. The pod has one container, which
// is named after the Job, with a hyphen for each dot. The command is optional.
//
// The With methods set the usual fields. Each returns a changed copy and leaves its receiver as it
// is, so the cases of a table test can share one base Job:
//
//	base := job.New("pi", "perl:5.34").WithBackoffLimit(4)
//	indexed := base.WithCompletions(8).WithCompletionMode(job.Indexed)
//
// Set any other field directly.
func New(name, image string, command ...string) *Job {
	return &Job{
		APIVersion: APIVersion, Kind: Kind,
		Name: name,
		Spec: Spec{Template: pod.Template{Spec: pod.Spec{
			RestartPolicy: pod.RestartNever,
			Containers:    []pod.Container{{Name: strings.ReplaceAll(name, ".", "-"), Image: image, Command: slices.Clone(command)}},
		}}},
	}
}
