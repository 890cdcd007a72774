package load

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/input/rulescope"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/internal/text/near"
	"github.com/jobsim/jobsim/sim/manifest"
	"github.com/jobsim/jobsim/sim/setup"
	"github.com/jobsim/jobsim/sim/workload"
)

// reportDocuments tells the jobsim program to which manifest each Workload and Cluster document belongs.
func (r *reading) reportDocuments() {
	report := r.loader.supplied().ReportDocuments
	if report == nil {
		return
	}
	for _, d := range r.documents {
		switch {
		case slices.Contains(r.loader.Workloads, d.File):
		case endsIn(d.File, workloadEndings), endsIn(d.File, clusterEndings):
			d.Manifest = r.manifestBeside(d.File)
			hasObject := slices.ContainsFunc(r.in.Origins, func(o manifest.Origin) bool { return filepath.Clean(o.File) == d.Manifest })
			d.LacksObjects = d.Manifest != "" && !hasObject
		default:
			d.Manifest = filepath.Clean(d.File)
		}
	}
	report(r.documents)
}

// manifestBeside returns the manifest after which a Workload or Cluster file is named, or "" if there is none.
func (r *reading) manifestBeside(file string) string {
	base := stem(stem(file))
	if i := slices.IndexFunc(r.sources, func(s manifest.Source) bool { return stem(s.Name) == base }); i >= 0 {
		return filepath.Clean(r.sources[i].Name)
	}
	for _, extension := range extensions {
		if isExcluded := isFile(r.loader.path(base + extension)); isExcluded && !slices.Contains(r.found.manifests, file) {
			return base + extension
		}
	}
	return ""
}

// stem returns the clean name of a file without its extension.
func stem(name string) string { return strings.TrimSuffix(filepath.Clean(name), filepath.Ext(name)) }

// addDocument parses a Workload or Cluster document and adds it to the input.
func (r *reading) addDocument(raw manifest.Raw) error {
	if raw.Kind == workload.Kind {
		return r.addRules(raw.File, raw.Line, raw.Data)
	}
	if raw.Kind != setup.Kind {
		advice := "jobsim's own kinds are Cluster and Workload"
		if kind := near.Word(raw.Kind, []string{setup.Kind, workload.Kind}); kind != "" {
			advice = "did you mean " + kind + "?"
		}
		return fmt.Errorf("%s:%d: kind: Unsupported value: %q: %s", legible.Line(raw.File), raw.Line, legible.Line(raw.Kind), advice)
	}
	document, err := setup.ParseAt(raw.File, raw.Line, raw.Data)
	if err == nil && r.in.Setup != nil && !r.loader.Independent {
		return fmt.Errorf("%s:%d: there is a second document of kind %s: a run has one cluster", legible.Line(raw.File), raw.Line, setup.Kind)
	}
	if err == nil {
		r.in.Setup = document
		r.documents = append(r.documents, &rulescope.Document{File: raw.File, Line: raw.Line})
	}
	return err
}

// addRules appends the rules of a Workload document that starts at the given line of the named
// file.
func (r *reading) addRules(name string, line int, data []byte) error {
	script, err := workload.ParseAt(name, line, data)
	if err != nil {
		return err
	}
	if r.in.Workload == nil {
		r.in.Workload = &workload.Script{Name: script.Name}
	}
	if err := r.in.Workload.Append(script); err != nil {
		return fmt.Errorf("%s:%d: %w", legible.Line(name), line, err)
	}
	r.documents = append(r.documents, &rulescope.Document{File: name, Line: line, Script: script})
	return nil
}
