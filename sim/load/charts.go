package load

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/hidden"
	"github.com/jobsim/jobsim/internal/input/chart"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/manifest"
)

// chartRenderer holds the function with which the jobsim program renders the Helm charts among the
// files. The function is nil unless the program has the flag --helm.
type chartRenderer = hidden.Field[func(files []string) ([]*chart.Chart, error)]

// renderCharts sets r.charts, and removes the charts' templates from the files to read.
func (r *reading) renderCharts() (err error) {
	render := hidden.Value(r.loader.chartRenderer)
	if render == nil {
		return nil
	}
	r.charts, err = render(slices.Concat(r.found.manifests, r.found.templates))
	for _, c := range r.charts {
		isForHelm := func(file string) bool {
			return c.Owns(file) || filepath.Clean(file) == filepath.Join(c.Folder, chart.File)
		}
		r.found.manifests = slices.DeleteFunc(r.found.manifests, isForHelm)
		r.found.templates = slices.DeleteFunc(r.found.templates, isForHelm)
		if len(r.found.directories) == 1 && filepath.Clean(r.found.directories[0]) == c.Folder {
			r.found.hasSubdirectory = false // Helm has read them
		}
	}
	return err
}

// addRendered adds the output of the charts' templates to r.sources, and returns the templates by their
// files.
func (r *reading) addRendered() map[string]*chart.Template {
	templates := map[string]*chart.Template{}
	for _, c := range r.charts {
		for _, t := range c.Templates {
			if !r.found.excludes(c.Folder, t.File) {
				templates[t.File] = t
				r.found.inDirectory[t.File] = true
				r.sources = append(r.sources, manifest.Source{Name: t.File, Data: t.Output})
			}
		}
	}
	return templates
}

// reportCharts lists what Helm did not render as skipped, and adds a note about the Jobs that the
// values turn off. It takes the charts' other files, such as values.yaml, off the list of skipped files.
func (r *reading) reportCharts() {
	var unused []string
	for _, c := range r.charts {
		r.skipped = slices.DeleteFunc(r.skipped, func(s manifest.Skip) bool { return s.JobLine == 0 && isBelow(s.File, c.Folder) })
		for _, o := range c.Omissions {
			if !r.found.excludes(c.Folder, o.File) {
				r.skipJob(manifest.Skip{File: o.File, Reason: manifest.ReasonNotRendered, JobLine: o.Line, Detail: o.Cause})
			}
		}
		for _, file := range c.Unused {
			if !r.found.excludes(c.Folder, file) {
				unused = append(unused, legible.Line(file))
			}
		}
	}
	if len(unused) > 0 {
		text := fmt.Sprintf("the values turn off the Jobs in %s: %s; to check them, turn them on with --helm-values FILE",
			legible.Count(len(unused), "template"), strings.Join(legible.Items(unused, filesNamed), ", "))
		r.in.Notes = append(r.in.Notes, manifest.Warning{Text: text, Reason: manifest.ReasonNotRendered})
	}
}

// excludes reports whether a pattern leaves out a file of the chart in the folder.
func (f *files) excludes(folder, file string) bool {
	matchesBelow := func(root string) bool { return isBelow(file, root) && f.excluded.match(root, file) }
	return matchesBelow(folder) || slices.ContainsFunc(f.directories, matchesBelow)
}

// isBelow reports whether the path is in the folder, at any depth.
func isBelow(path, folder string) bool {
	below, err := filepath.Rel(folder, path)
	return err == nil && filepath.IsLocal(below)
}
