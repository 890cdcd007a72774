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

// withVariants returns the input's objects, followed by the copies that --set and --vary make of them.
// It makes no copies if the input declares no object missing, because only that warning needs them.
func (in *input) withVariants(got *load.Input) []jobsim.Object {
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
	fixed := slices.DeleteFunc(slices.Clone(in.settings), func(s sweep.Setting) bool { return changesWorkload(s.Field) })
	for _, o := range got.Objects {
		addVariant(o, fixed)
		for _, axis := range in.axes {
			for _, value := range axis.Values {
				addVariant(o, slices.Concat(fixed, []sweep.Setting{{Field: axis.Field, Value: value}}))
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
