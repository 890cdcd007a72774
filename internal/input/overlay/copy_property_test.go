package overlay

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	_ "github.com/jobsim/jobsim/internal/dev/seed"
	"github.com/jobsim/jobsim/internal/dev/slow"
)

// A layer generates one kustomization, and the files that it names.
type layer struct {
	*rapid.T
	files  map[string]string // the whole repository
	folder string
	fields map[string][]string // the items of each list, in YAML
	count  *int
}

// unique returns a name that nothing else in the repository has.
func (l layer) unique() string {
	*l.count++
	return fmt.Sprint("n", *l.count)
}

func (l layer) oneOf(choices ...string) string { return rapid.SampledFrom(choices).Draw(l.T, "choice") }

func (l layer) add(field, item string) { l.fields[field] = append(l.fields[field], item) }

// file adds a file with the text, and returns its path from the layer's folder.
func (l layer) file(text string) string {
	name := fmt.Sprintf(l.oneOf("%s.yaml", "%s", "./a b/%s.json", "../shared/%s.yml", "sub/../é#%s", "k1-%s.yaml"), l.unique())
	l.files[path.Join(l.folder, name)] = text
	return name
}

// reference is like file, but returns the path as a YAML string.
func (l layer) reference(text string) string { return strconv.Quote(l.file(text)) }

// inlineOrFile returns the text itself or a reference to it, as a YAML string.
func (l layer) inlineOrFile(text string) string {
	if rapid.Bool().Draw(l.T, "inline") {
		return strconv.Quote(text)
	}
	return l.reference(text)
}

// text returns a YAML string that a careless copy would change.
func (l layer) text() string {
	return l.oneOf("a", "'1'", "'on'", `"2027-01-01"`, "'<a&b>'", `"cat <<EOF\n---\né 😀\nEOF\n"`, "'1e3'", "'010'", "'null'", "''")
}

// mergePatch and jsonPatch also overwrite one annotation, so that the order of the patches shows.
func (l layer) mergePatch() string {
	return fmt.Sprintf("apiVersion: batch/v1\nkind: Job\nmetadata: {name: train, annotations: {last: %s, %[1]s: %s}}", l.unique(), l.text())
}

func (l layer) jsonPatch() string {
	return fmt.Sprintf("- {op: add, path: /metadata/annotations/last, value: %s}\n- {op: add, path: /spec/%[1]s, value: %s}", l.unique(), l.text())
}

func (l layer) replacement() string {
	return "{source: {kind: Job, fieldPath: metadata.annotations.last}, targets: [{select: {kind: Job}, fieldPaths: [spec." + l.unique() + "], options: {create: true}}]}"
}

// sources returns the fields of a generator that name files.
func (l layer) sources() []string {
	return []string{
		"envs: [" + l.reference("A=1\n# b\nB=two words\n") + "]",
		"env: " + l.reference(l.unique()+"=1"),
		"files: [" + strconv.Quote("key="+l.file("\x00\xff\r\n")) + ", " + l.reference(l.text()) + ", " + l.reference("") + "]",
	}
}

// plugin adds the settings of a built-in plugin to the list, in one of several spellings. It needs at least one field.
func (l layer) plugin(list, kind string, fields ...string) {
	start := []string{"apiVersion: builtin", "kind: " + kind, "metadata: {name: " + l.unique() + "}"}
	block := strings.Join(slices.Concat(start, fields), "\n")
	l.add(list, l.inlineOrFile(l.oneOf(
		block,
		"---\n# a comment\n"+block+"\n---\n",
		"{"+strings.Join(slices.Concat(start, fields), ", ")+"}",
		strings.Join(start, "\n")+"\n<<: {"+strings.Join(fields, ", ")+"}",
	)))
}

const (
	trainTarget = "target: {kind: Job, name: train}"
	annotations = "fieldSpecs: [{path: metadata/annotations, create: true}]"
)

// features has an entry for each field that can name a file, in a kustomization or in the settings of a plugin.
var features = map[string]func(l layer){
	"resources": func(l layer) {
		l.add("resources", l.reference("{apiVersion: v1, kind: ConfigMap, metadata: {name: "+l.unique()+"}, data: {<<: {a: "+l.text()+"}}}"))
	},
	"bases": func(l layer) { l.add("bases", l.reference(object("Service", l.unique()))) },
	"crds": func(l layer) {
		kind := "K" + l.unique()
		l.add("resources", l.reference("{apiVersion: v1, kind: "+kind+", metadata: {name: a}, spec: {ref: {name: settings}}}"))
		l.add("crds", l.reference(`{"a/v1.`+kind+`": {"Schema": {"properties": {"apiVersion": {}, "kind": {}, "metadata": {}, "spec": {"$ref": "a/v1.Spec"}}}}, `+
			`"a/v1.Spec": {"Schema": {"properties": {"ref": {"x-kubernetes-object-ref-api-version": "v1", "x-kubernetes-object-ref-kind": "ConfigMap"}}}}}`))
	},
	"configurations": func(l layer) {
		l.add("configurations", l.reference("nameReference: [{kind: ConfigMap, fieldSpecs: [{kind: Job, path: spec/settings}]}]"))
	},
	"patches":               func(l layer) { l.add("patches", "{path: "+l.reference(l.mergePatch())+"}") },
	"patches with a target": func(l layer) { l.add("patches", "{"+trainTarget+", Path: "+l.reference(l.jsonPatch())+"}") },
	"inline patches":        func(l layer) { l.add("patches", "{patch: "+strconv.Quote(l.mergePatch())+"}") },
	"patchesJson6902":       func(l layer) { l.add("patchesJson6902", "{"+trainTarget+", path: "+l.reference(l.jsonPatch())+"}") },
	"patchesStrategicMerge": func(l layer) { l.add("patchesStrategicMerge", l.inlineOrFile(l.mergePatch())) },
	"replacements":          func(l layer) { l.add("replacements", "{path: "+l.reference(l.replacement())+"}") },
	"configMapGenerator": func(l layer) {
		l.add("configMapGenerator", "{name: "+l.unique()+", "+strings.Join(l.sources(), ", ")+"}")
	},
	"secretGenerator":    func(l layer) { l.add("secretGenerator", "{name: "+l.unique()+", "+strings.Join(l.sources(), ", ")+"}") },
	"ConfigMapGenerator": func(l layer) { l.plugin("generators", "ConfigMapGenerator", l.sources()...) },
	"SecretGenerator":    func(l layer) { l.plugin("generators", "SecretGenerator", l.sources()...) },
	"PatchTransformer":   func(l layer) { l.plugin("transformers", "PatchTransformer", "path: "+l.reference(l.mergePatch())) },
	"PatchJson6902Transformer": func(l layer) {
		l.plugin("transformers", "PatchJson6902Transformer", trainTarget, "path: "+l.reference(l.jsonPatch()))
	},
	"PatchStrategicMergeTransformer": func(l layer) {
		l.plugin("transformers", "PatchStrategicMergeTransformer", "paths: ["+l.inlineOrFile(l.mergePatch())+"]")
	},
	"ReplacementTransformer": func(l layer) {
		l.plugin("transformers", "ReplacementTransformer", "replacements: [{path: "+l.reference(l.replacement())+"}]")
	},
	"ValueAddTransformer": func(l layer) {
		targets := l.reference("targets: [{selector: {kind: Job}, fieldPath: spec/" + l.unique() + "}]")
		l.plugin("transformers", "ValueAddTransformer", "targetFilePath: "+targets, l.oneOf("note: a", "value: ' '", "value: null", "value: a", "Value: b", "value: 7"))
	},
	"AnnotationsTransformer": func(l layer) {
		value := l.oneOf(l.text(), "on", "2027-01-01", "1000000", "1.5")
		l.plugin("transformers", "AnnotationsTransformer", "annotations: {last: &v "+value+", "+l.unique()+": *v}", annotations)
	},
	"validators": func(l layer) {
		l.plugin("validators", "PatchTransformer", "target: {kind: None}", "path: "+l.reference(l.jsonPatch()))
	},
}

// generateRepository returns the files of the overlay prod, which includes a base and a component.
func generateRepository(t *rapid.T, chosen func() []string) map[string]string {
	files := map[string]string{
		"base/job.yaml": "{apiVersion: batch/v1, kind: Job, metadata: {name: train, annotations: {last: none}}, spec: {settings: settings, items: [{name: a}]}}",
	}
	count := 0
	for _, l := range []layer{
		{folder: "base", fields: map[string][]string{"resources": {"job.yaml"}, "configMapGenerator": {"{name: settings}"}}},
		{folder: "part", fields: map[string][]string{"patches": nil}},
		{folder: "prod", fields: map[string][]string{"resources": {"../base/"}, "components": {"../part"}}},
	} {
		l.T, l.files, l.count = t, files, &count
		for _, name := range chosen() {
			features[name](l)
		}
		text := ""
		if l.folder == "part" {
			text = "kind: Component\n"
		} else if l.folder == "prod" && rapid.Bool().Draw(t, "openapi") {
			text = "openapi: {path: " + l.reference(`{"definitions": {}}`) + "}\n"
		}
		for _, field := range slices.Sorted(maps.Keys(l.fields)) {
			text += l.oneOf(field, strings.ToUpper(field)) + ": [" + strings.Join(l.fields[field], ", ") + "]\n"
		}
		files[l.folder+"/"+l.oneOf("kustomization.yaml", "kustomization.yml", "Kustomization")] = text
	}
	return files
}

func TestTheCopyRendersLikeTheOriginal(t *testing.T) {
	if _, err := exec.LookPath("kustomize"); err != nil {
		t.Skip("kustomize is not installed")
	}
	names := slices.Sorted(maps.Keys(features))
	for seed := range slow.Sample(6, 40) {
		files := rapid.Custom(func(t *rapid.T) map[string]string {
			return generateRepository(t, func() []string {
				if seed == 0 { // the first repository has every feature in every layer
					return names
				}
				return rapid.SliceOfN(rapid.SampledFrom(names), 2, 12).Draw(t, "features")
			})
		}).Example(int(seed))
		root := t.TempDir()
		var paths []string
		for _, name := range slices.Sorted(maps.Keys(files)) {
			paths = append(paths, filepath.Join(root, name))
			require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(root, name)), 0o700))
			require.NoError(t, os.WriteFile(filepath.Join(root, name), []byte(files[name]), 0o600))
		}
		kustomize := func(args ...string) []byte {
			var log strings.Builder
			cmd := exec.Command("kustomize", append([]string{"build"}, args...)...)
			cmd.Stderr = &log
			output, err := cmd.Output()
			require.NoError(t, err, "%s\n%q", &log, files)
			return output
		}
		want := kustomize(filepath.Join(root, "prod"), "--load-restrictor=LoadRestrictionsNone")

		s := Find(paths, []string{root}, true)
		require.Len(t, s.Overlays, 1)
		require.Empty(t, s.Overlays[0].Obstacle+s.Overlays[0].LeftOut)
		got, err := s.Overlays[0].build(func(folder string, _ *strings.Replacer) ([]byte, error) { return kustomize(folder), nil }, Edit{}, false)
		require.NoError(t, err)
		require.Equal(t, string(want), string(got), "%q", files)
	}
}
