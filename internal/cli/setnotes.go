package cli

import (
	"encoding/json"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/manifest"
)

// noteUnsimulated prints a note for each field that --set has added to an object and that would
// cause a warning in a manifest. The two lists are parallel.
func (e *environment) noteUnsimulated(before, after []jobsim.Object) {
	for i := range after {
		if after[i] == before[i] {
			continue
		}
		known := manifestWarnings(before[i])
		for _, text := range manifestWarnings(after[i]) {
			if !slices.Contains(known, text) {
				e.note("--set: " + text)
			}
		}
	}
}

func manifestWarnings(o jobsim.Object) []string {
	data, _ := json.Marshal(o) // the object was decoded from JSON
	result, err := manifest.Read("", data)
	if err != nil {
		return nil // creating the object reports the error
	}
	return legible.Each(result.Warnings, func(w manifest.Warning) string { return w.Text })
}
