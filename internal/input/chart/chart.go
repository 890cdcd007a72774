// Package chart finds the Helm charts among the files of an input, and traces the output of helm
// template back to their files. It does not run Helm.
package chart

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/input/bounded"
	"github.com/jobsim/jobsim/internal/input/document"
)

// File is the name of the file that makes a folder a chart.
const File = "Chart.yaml"

// A Chart is the result of rendering one chart.
type Chart struct {
	// Folder holds the chart's Chart.yaml.
	Folder string
	// Templates holds the templates that have output, in Helm's order.
	Templates []*Template
	// Omissions lists what Helm has refused to render.
	Omissions []Omission
	// Unused lists the templates that mention a Job or CronJob, but have no output with these values.
	Unused []string
}

// An Omission is a chart or an object that Helm did not render.
type Omission struct {
	// File and Line point to the hook in a template, or else to the start of Chart.yaml.
	File string
	Line int
	// Cause is a sentence for the user, with Helm's message if there is one.
	Cause string
}

// A Template is a file of a chart, with the manifests that Helm has rendered from it.
type Template struct {
	// File is the template's path. For a packed subchart, it is the path after unpacking.
	File string
	// Chart is the folder of the outermost chart.
	Chart string
	// Output holds the rendered manifests, each with its Source comment.
	Output []byte

	sections []block // the template's own text, split into documents
}

// Find returns the folders of the charts to which the files belong. It leaves out a subchart if
// it returns the parent, which includes the subchart.
func Find(files []string) []string {
	isFound := map[string]bool{}
	for _, file := range files {
		if filepath.Base(file) == File {
			isFound[filepath.Dir(file)] = true
		} else if folder, ok := above(file, "templates", hasChartFile); ok {
			isFound[folder] = true
		}
	}
	var folders []string
	for folder := range isFound {
		if _, isSubchart := above(folder, "charts", func(parent string) bool { return isFound[parent] }); !isSubchart {
			folders = append(folders, folder)
		}
	}
	slices.Sort(folders)
	return folders
}

// above returns the nearest folder that has the path in its named subfolder, and that accept accepts.
func above(path, subfolder string, accept func(folder string) bool) (string, bool) {
	for dir := filepath.Dir(path); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if filepath.Base(dir) == subfolder && accept(filepath.Dir(dir)) {
			return filepath.Dir(dir), true
		}
	}
	return "", false
}

func hasChartFile(folder string) bool { return read(filepath.Join(folder, File)) != nil }

// IsLibrary reports whether the chart in the folder only provides definitions for other charts.
func IsLibrary(folder string) bool { return parse(folder, File).GetText("type") == "library" }

// Owns reports whether the file is a template or a part of a subchart, so that only Helm can read it.
func (c *Chart) Owns(file string) bool {
	isChart := func(folder string) bool { return folder == c.Folder }
	_, isTemplate := above(file, "templates", isChart)
	_, isInSubchart := above(file, "charts", isChart)
	return isTemplate || isInSubchart
}

// remoteSchema matches the keywords with which a JSON schema can refer to another document.
var remoteSchema = regexp.MustCompile(`"\$(ref|dynamicRef)"\s*:\s*"[^#]|"\$schema"\s*:\s*"[^"]*`)

// MayHaveRemoteSchema reports whether Helm might download a schema in order to validate the values of
// the chart in the folder. It assumes so for a packed subchart and for a symbolic link.
func MayHaveRemoteSchema(folder string) bool {
	isRemote := func(reference string) bool { return !strings.Contains(reference, "://json-schema.org/") }
	return slices.ContainsFunc(filesIn(folder), func(file string) bool {
		if filepath.Base(file) == "values.schema.json" {
			return slices.ContainsFunc(remoteSchema.FindAllString(string(read(file)), -1), isRemote)
		}
		return filepath.Base(filepath.Dir(file)) == "charts" // a subchart that is not a plain folder
	})
}

// filesIn returns the paths of everything below the folder, except for folders.
func filesIn(folder string) []string {
	var files []string
	fs.WalkDir(os.DirFS(folder), ".", func(name string, d fs.DirEntry, err error) error { // Helm reports unreadable files
		if err == nil && !d.IsDir() {
			files = append(files, filepath.Join(folder, name))
		}
		return nil
	})
	return files
}

// read returns the content of a regular file, or nil if there is none.
func read(file string) []byte {
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	data, _ := bounded.ReadFile(file, nil, bounded.MaxBytes)
	return data
}

// parse returns the content of a YAML file, or an empty node if the file is missing or invalid.
func parse(folder, name string) *document.Node {
	for v, err := range document.Read(read(filepath.Join(folder, name))) {
		if err == nil && v.Node.Kind == document.Object {
			return v.Node
		}
	}
	return &document.Node{}
}

// templateFile returns the file that a path such as charts/db/templates/job.yaml means in the chart.
// Helm names a subchart by its alias or its name, which may differ from its folder.
func templateFile(folder, path string) string {
	below, isInSubchart := strings.CutPrefix(path, "charts/")
	if !isInSubchart {
		return filepath.Join(folder, path)
	}
	name, rest, _ := strings.Cut(below, "/")
	dependencies := cmp.Or(parse(folder, File).Get("dependencies"), parse(folder, "requirements.yaml").Get("dependencies"), &document.Node{})
	if i := slices.IndexFunc(dependencies.Items, func(d *document.Node) bool { return d.GetText("alias") == name }); i >= 0 {
		name = dependencies.Items[i].GetText("name")
	}
	entries, _ := os.ReadDir(filepath.Join(folder, "charts")) // Helm has read it
	for _, entry := range entries {
		subchart := filepath.Join(folder, "charts", entry.Name())
		if parse(subchart, File).GetText("name") == name {
			return templateFile(subchart, rest)
		}
	}
	return filepath.Join(folder, "charts", name, rest)
}
