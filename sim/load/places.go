package load

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/input/chart"
	"github.com/jobsim/jobsim/internal/input/rulescope"
	"github.com/jobsim/jobsim/internal/util/hidden"
	"github.com/jobsim/jobsim/sim/manifest"
)

// rankRules decides in which order each object tries the rules. The objects must have their final namespaces.
func (r *reading) rankRules() {
	r.placeDocuments()
	rules := rulescope.New(r.documents...)
	rules.Separate(r.in.Objects, r.in.Origins)
	if !r.loader.Independent && rules.Rank() { // independent objects share no cluster, and may share a name
		rules.Share(r.in.Workload)
	}
	hidden.Edit(r.in).Rules = rules
}

// placeDocuments records to which manifest each Workload and Cluster document belongs.
func (r *reading) placeDocuments() {
	for _, d := range r.documents {
		switch {
		case slices.Contains(r.loader.Workloads, d.File):
			d.Source = rulescope.FromFlag
			continue
		case endsIn(d.File, workloadEndings), endsIn(d.File, clusterEndings):
			d.Manifest = r.manifestBeside(d.File)
			if !slices.Contains(r.found.manifests, d.File) {
				d.Source = rulescope.Found
			}
		default:
			d.Manifest = filepath.Clean(d.File)
		}
		d.Places = r.placesOf(d)
		d.IsIncluded = d.IsInvalid || slices.Contains(r.included, d.File)
	}
}

// hasOneManifest reports whether all objects come from one file, without an overlay.
func (r *reading) hasOneManifest() bool {
	return !slices.ContainsFunc(r.in.Origins, func(o manifest.Origin) bool {
		return o.File != r.in.Origins[0].File || len(hidden.Of(&o).Layers) > 0
	})
}

// placesOf returns the value for d.Places.
func (r *reading) placesOf(d *rulescope.Document) []string {
	path, _ := filepath.Abs(cmp.Or(d.Manifest, d.File)) // an error would have kept the file from being read
	places := []string{path}
	isBeside := d.Manifest != "" && d.Manifest != filepath.Clean(d.File)
	if isBeside && !slices.ContainsFunc(r.in.Origins, d.BelongsTo) {
		return places // its manifest has no Job, as after --exclude, so all Jobs only borrow its rules
	}
	if d.Source == rulescope.InManifest && r.hasOneManifest() {
		return nil // it can be meant for no other Job, so it keeps its place in the command's order
	}
	for ; path != filepath.Dir(path); path = filepath.Dir(path) {
		places = append(places, filepath.Dir(path))
		if d.Source == rulescope.Found && r.isBesideChartOrKustomization(path) {
			break
		}
	}
	return places
}

// isBesideChartOrKustomization reports whether the folder that holds the path has a chart or a rendered kustomization.
func (r *reading) isBesideChartOrKustomization(path string) bool {
	return isFile(filepath.Join(filepath.Dir(path), chart.File)) || (r.overlays != nil && r.overlays.IsBesideRendered(path))
}

// manifestBeside returns the manifest after which a Workload or Cluster file is named, or "" if there is none.
func (r *reading) manifestBeside(file string) string {
	base := stem(stem(file))
	if slices.Contains([]string{"Chart", "values", "kustomization"}, filepath.Base(base)) { // these stand for their folder
		return ""
	}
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
