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
	"github.com/jobsim/jobsim/sim/sweep"
)

// noteUnsimulated prints a note for each manifest warning that --set has introduced, such as a warning
// about a field that is not simulated. after[i] is in.Objects[i] with --set applied.
func (e *environment) noteUnsimulated(in *load.Input, after []jobsim.Object) {
	schedulers := in.Setup.Config(sim.Config{}).ExternalSchedulers
	for i, before := range in.Objects {
		if after[i] == before {
			continue
		}
		warningsBefore := manifestWarnings(before, schedulers)
		for _, text := range manifestWarnings(after[i], schedulers) {
			if !slices.Contains(warningsBefore, text) {
				e.note("--set: " + text)
			}
		}
	}
}

// objectsWithVariants returns the objects of got, followed by the modified copies that --set and --vary make of
// them. Only the warning about the Cluster document's list of missing objects needs those copies, so there
// are none if that list is empty.
func (in *input) objectsWithVariants(got *load.Input) []jobsim.Object {
	if got.Setup == nil || len(got.Setup.Missing) == 0 {
		return got.Objects
	}
	objects := slices.Clone(got.Objects)
	addVariant := func(o jobsim.Object, settings []sweep.Setting) {
		changed, err := sweep.Scenario{Objects: []jobsim.Object{o}}.With(settings...)
		if err == nil { // otherwise the command reports the setting later
			objects = append(objects, changed.Objects...)
		}
	}
	objectSettings := slices.DeleteFunc(slices.Clone(in.settings), func(s sweep.Setting) bool { return changesWorkload(s.Field) })
	for _, o := range got.Objects {
		addVariant(o, objectSettings)
		for _, axis := range in.axes {
			for _, value := range axis.Values {
				addVariant(o, slices.Concat(objectSettings, []sweep.Setting{{Field: axis.Field, Value: value}}))
			}
		}
	}
	return objects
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
