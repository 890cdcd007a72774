package load

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/sim/manifest"
)

// isKustomization reports whether the file is named as kustomize expects.
func isKustomization(name string) bool {
	base := filepath.Base(name)
	return base == "kustomization.yaml" || base == "kustomization.yml"
}

// withoutKustomize removes the kustomizations that were found in directories, and the patches that
// they name.
func withoutKustomize(sources []manifest.Source, found *files) (kept []manifest.Source, skipped []manifest.Skip) {
	patches := map[string]bool{}
	for _, s := range sources {
		if isKustomization(s.Name) {
			for _, name := range patchesOf(s.Data) {
				patches[filepath.Join(filepath.Dir(s.Name), name)] = true
			}
		}
	}
	for _, s := range sources {
		if found.inDirectory[s.Name] && (isKustomization(s.Name) || patches[s.Name]) {
			skipped = append(skipped, manifest.Skip{File: s.Name, Reason: manifest.ReasonPatch})
		} else {
			kept = append(kept, s)
		}
	}
	return kept, skipped
}

// patchesOf returns the names of the patch files of a kustomization.
func patchesOf(kustomization []byte) (names []string) {
	for value, err := range document.Read(kustomization) {
		if err != nil {
			continue
		}
		for _, field := range []string{"patches", "patchesStrategicMerge"} {
			if list := value.Node.Get(field); list != nil {
				for _, item := range list.Items {
					names = append(names, item.Value, item.GetText("path"))
				}
			}
		}
	}
	return names
}

// filesNamed is how many skipped files a message names.
const filesNamed = 4

// describeSkipped returns one message for all skipped files, with the commands that turn them into
// manifests.
func describeSkipped(skipped []manifest.Skip) string {
	names := legible.Each(skipped, func(s manifest.Skip) string { return legible.Line(s.File) })
	text := fmt.Sprintf("skipped what is not a usable manifest in %s: %s", legible.Count(len(names), "file"), strings.Join(legible.Items(names, filesNamed), ", "))
	has := func(reason manifest.Reason) bool {
		return slices.ContainsFunc(skipped, func(s manifest.Skip) bool { return s.Reason == reason })
	}
	var ways []string
	if has(manifest.ReasonTemplate) || slices.ContainsFunc(names, func(name string) bool { return filepath.Base(name) == "Chart.yaml" }) {
		ways = append(ways, "helm template CHART")
	}
	if has(manifest.ReasonPatch) {
		ways = append(ways, "kubectl kustomize DIR")
	}
	if has(manifest.ReasonPlaceholder) {
		ways = append(ways, "envsubst")
	}
	if len(ways) > 0 {
		text += "; to include them, pipe the output of " + strings.Join(ways, " or ") + " into jobsim with -f -"
	}
	return text
}
