package chart

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/k8s/apikinds"
	"github.com/jobsim/jobsim/internal/text/legible"
)

var (
	// header matches the lines before each manifest. Its group is the template's path in the chart.
	header = regexp.MustCompile(`(?m)^---\n# Source: [^/\n]+/(.+)\n`)
	// unknownHook matches the log line of Helm 3 or 4 about an object that it drops. Its group is the
	// value of the annotation helm.sh/hook.
	unknownHook = regexp.MustCompile(`(?m)skipping unknown hook(?:: |s" hookTypes=)"?([^"\n]*)`)
)

// HookCause starts the Cause of a Job that Helm drops because of an unknown hook.
const HookCause = "Helm never creates this object"

// maxCause is the most bytes of Helm's message that are kept.
const maxCause = 600

// Failed returns the result for a chart that Helm could not render.
func Failed(folder, message string) *Chart {
	message = legible.Escape(legible.Short(strings.Join(strings.Fields(message), " "), maxCause), "")
	omission := Omission{File: filepath.Join(folder, File), Line: 1, Cause: "Helm cannot render this chart: " + message}
	return &Chart{Folder: folder, Omissions: []Omission{omission}}
}

// Rendered returns the result for a chart, given what helm template has printed.
func Rendered(folder string, stdout, stderr []byte) *Chart {
	c := &Chart{Folder: folder}
	byFile := map[string]*Template{}
	headers := header.FindAllSubmatchIndex(stdout, -1)
	for i, h := range headers {
		end := len(stdout)
		if i+1 < len(headers) {
			end = headers[i+1][0]
		}
		file := templateFile(folder, string(stdout[h[2]:h[3]]))
		t := byFile[file]
		if t == nil {
			t = &Template{File: file, Chart: folder, sections: sectionsOf(read(file))}
			byFile[file] = t
			c.Templates = append(c.Templates, t)
		}
		t.Output = append(t.Output, stdout[h[0]:end]...)
	}

	templates := slices.DeleteFunc(filesIn(folder), func(file string) bool {
		_, isTemplate := above(file, "templates", hasChartFile)
		return !isTemplate || !c.Owns(file) || strings.HasPrefix(filepath.Base(file), "_")
	})
	for _, match := range unknownHook.FindAllSubmatch(stderr, -1) {
		c.addUnknownHook(string(match[1]), templates)
	}
	for _, file := range templates {
		isOmitted := slices.ContainsFunc(c.Omissions, func(o Omission) bool { return o.File == file })
		if byFile[file] == nil && !isOmitted && apikinds.JobInTemplate.Match(read(file)) {
			c.Unused = append(c.Unused, file)
		}
	}
	return c
}

// addUnknownHook records that Helm has dropped an object because of its hook. Helm does not name the
// object, so addUnknownHook searches the templates. It ignores a template without a Job or CronJob.
func (c *Chart) addUnknownHook(hook string, templates []string) {
	add := func(file string, line int, effect string) {
		cause := fmt.Sprintf("%s, because helm.sh/hook has an unknown type in %q", effect, legible.Line(hook))
		if o := (Omission{File: file, Line: line, Cause: cause}); !slices.Contains(c.Omissions, o) {
			c.Omissions = append(c.Omissions, o)
		}
	}
	annotation := regexp.MustCompile(`(?m)helm\.sh/hook["']?: *["']?` + regexp.QuoteMeta(strings.ToValidUTF8(hook, "")) + `["']? *(#.*)?[,}]?\r?$`)
	isInTemplate := false
	for _, file := range templates {
		text := document.Value{Line: 1, Data: read(file)}
		if at := annotation.FindIndex(text.Data); at != nil {
			isInTemplate = true
			if apikinds.JobInTemplate.Match(text.Data) {
				add(file, text.LineAt(at[0]), HookCause)
			}
		}
	}
	// The hook may come from the values or from a definition. Helm 2 had crd-install for CRDs, not for Jobs.
	if !isInTemplate && hook != "crd-install" {
		add(filepath.Join(c.Folder, File), 1, "Helm never creates one of this chart's objects")
	}
}
