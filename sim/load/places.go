package load

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/input/chart"
	"github.com/jobsim/jobsim/internal/input/rulescope"
	"github.com/jobsim/jobsim/internal/util/hidden"
)

// rankRules decides in which order each object tries the rules. The objects must have their final namespaces.
func (r *reading) rankRules() {
	r.placeDocuments()
	rules := rulescope.New(r.documents...)
	rules.Separate(r.in.Objects, r.in.Origins)
	if !r.loader.Independent && rules.MayReorder() { // independent objects may share a name
		rules.Share(r.in.Workload, nil)
	}
	hidden.Edit(r.in).Rules = rules
}

// placeDocuments records to which manifest each Workload and Cluster document belongs.
func (r *reading) placeDocuments() {
	files := r.indexFiles()
	for _, d := range r.documents {
		switch {
		case slices.Contains(r.loader.Workloads, d.File):
			d.Source = rulescope.FromFlag
			continue
		case endsIn(d.File, workloadEndings), endsIn(d.File, clusterEndings):
			d.Manifest = r.manifestBeside(d.File, files.byStem)
			if !files.isManifest[d.File] {
				d.Source = rulescope.Found
			}
		default:
			d.Manifest = filepath.Clean(d.File)
		}
		d.Places = r.placesOf(d, files)
		d.IsIncluded = d.IsInvalid || slices.Contains(r.included, d.File)
	}
}

// A fileIndex answers questions about the input's files, which may be thousands.
type fileIndex struct {
	// isManifest holds the files that are read as manifests, and byStem their clean names.
	isManifest map[string]bool
	byStem     map[string]string
	// hasObjects holds the manifests, kustomizations and patches from which the objects come.
	hasObjects map[string]bool
}

func (r *reading) indexFiles() fileIndex {
	files := fileIndex{isManifest: map[string]bool{}, byStem: map[string]string{}, hasObjects: map[string]bool{}}
	for _, name := range r.found.manifests {
		files.isManifest[name] = true
	}
	for _, s := range slices.Backward(r.sources) { // the first file with a stem wins
		files.byStem[stem(s.Name)] = filepath.Clean(s.Name)
	}
	for _, o := range r.in.Origins {
		for _, name := range rulescope.FilesOf(o) {
			files.hasObjects[name] = true
		}
	}
	return files
}

// placesOf returns the value for d.Places.
func (r *reading) placesOf(d *rulescope.Document, files fileIndex) []string {
	path, _ := filepath.Abs(cmp.Or(d.Manifest, d.File)) // an error would have kept the file from being read
	places := []string{path}
	isBeside := d.Manifest != "" && d.Manifest != filepath.Clean(d.File)
	if isBeside && !files.hasObjects[d.Manifest] {
		return places // its manifest has no Job, as after --exclude, so all Jobs only borrow its rules
	}
	if hasOneManifest := len(files.hasObjects) <= 1; hasOneManifest && d.Source == rulescope.InManifest {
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
// byStem holds the manifests that have been read.
func (r *reading) manifestBeside(file string, byStem map[string]string) string {
	base := stem(stem(file))
	if slices.Contains([]string{"Chart", "values", "kustomization"}, filepath.Base(base)) { // these stand for their folder
		return ""
	}
	if name, ok := byStem[base]; ok {
		return name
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
