package share

import (
	"encoding/json"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
)

// PlaceholdersAnnotation marks an object in which package manifest has replaced placeholders.
const PlaceholdersAnnotation = "jobsim.dev/placeholders"

// Placeholders returns the values that were replaced, by the paths of their fields, or nil if there are none.
func Placeholders(m *jobsim.ObjectMeta) (written map[string]string) {
	_ = json.Unmarshal([]byte(m.Annotations[PlaceholdersAnnotation]), &written) // most objects lack it
	return written
}

// A CommandFault is a mistake in a container's command. The zero value means that none was found.
type CommandFault struct {
	// Word is the index of the offending word in the command followed by the args.
	Word int
	// Problem says what is wrong and how to fix it, and Evidence quotes the place.
	Problem, Evidence string
	// IsCertain is false if the command may work nevertheless.
	IsCertain bool
}

// FaultOfCommand returns the first mistake in a container's command. Package workload sets it.
var FaultOfCommand func(*pod.Container) CommandFault
