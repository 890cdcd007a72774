package cli

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/load"
	"github.com/jobsim/jobsim/sim/manifest"
)

// noteUnsimulated prints a note for each field that --set has added to an object and that would
// cause a warning in a manifest. after is parallel to in.Objects.
func (e *environment) noteUnsimulated(in *load.Input, after []jobsim.Object) {
	external := in.Setup.Config(sim.Config{}).ExternalSchedulers
	for i, before := range in.Objects {
		if after[i] == before {
			continue
		}
		known := manifestWarnings(before, external)
		for _, text := range manifestWarnings(after[i], external) {
			if !slices.Contains(known, text) {
				e.note("--set: " + text)
			}
		}
	}
}

// manifestWarnings returns the warnings that o would cause if it were read from a file.
func manifestWarnings(o jobsim.Object, schedulers []string) []string {
	data, _ := json.Marshal(o) // the object was decoded from JSON
	result, err := load.Loader{Stdin: bytes.NewReader(data), Schedulers: schedulers}.Files("-")
	if err != nil {
		return nil // creating the object reports the error
	}
	return legible.Each(result.Warnings, func(w manifest.Warning) string { return w.Text })
}
