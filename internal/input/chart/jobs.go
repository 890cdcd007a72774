package chart

import (
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/jobsim/jobsim/internal/k8s/apikinds"
)

var (
	jobKind = regexp.MustCompile(`\b(Job|CronJob|ScaledJob|JobSet)\b`)
	// inlineJob matches the kind of a Job in JSON or in a flow mapping. A reference has no metadata.
	inlineJob = regexp.MustCompile(`\bkind"?:\s*"?(Cron)?Job"?,[^{}]*\bmetadata\b`)
	// definition and inclusion match the actions that define and use a named template. Their group is the name.
	definition = regexp.MustCompile(`\{\{-?\s*define\s+"([^"]+)"`)
	inclusion  = regexp.MustCompile(`\b(?:include|template)\s[^"}]*"([^"]+)"`)
	// pasting matches the ways in which a template takes whole objects from the values or from a file.
	pasting = regexp.MustCompile(`\b(toYaml|toJson|tpl|range)\b|\.Files\b|\{\{-?\s*\$?\.Values`)
)

// hasManifests reports whether Helm takes the output of the template for manifests.
func hasManifests(file string) bool {
	return !strings.HasPrefix(filepath.Base(file), "_") && filepath.Base(file) != "NOTES.txt"
}

// jobSections returns the documents of a template whose kind names a Job.
func jobSections(text []byte) []block {
	namesJob := func(kind block) bool { return jobKind.MatchString(kind[0].value) }
	return slices.DeleteFunc(sectionsOf(text), func(b block) bool { return !slices.ContainsFunc(b.find("kind"), namesJob) })
}

// mentionsJob reports whether the text of a template seems to have a Job, at any depth.
func mentionsJob(text []byte) bool {
	return apikinds.JobInTemplate.Match(text) || inlineJob.Match(text) || len(jobSections(text)) > 0
}

// mayYieldJob reports whether a chart that was not rendered may have a Job.
func (s *Source) mayYieldJob() bool {
	isOpen := func(kind block) bool { return kind[0].value == "List" || strings.Contains(kind[0].value, "{{") }
	return s.isIncomplete || s.lacksDependency(s.folder) || slices.ContainsFunc(s.templates, func(file string) bool {
		text := s.read(file)
		kinds := slices.Concat(sectionsOf(text)...).find("kind")
		pastesObjects := hasManifests(file) && len(kinds) == 0 && pasting.Match(text)
		return mentionsJob(text) || slices.ContainsFunc(kinds, isOpen) || pastesObjects
	})
}

// definitions holds the text of a chart's named templates. A file without manifests is listed by its base name.
type definitions map[string]struct {
	text         []byte
	isInSubchart bool
}

func (s *Source) definitions() definitions {
	all := definitions{}
	for _, file := range s.templates {
		add := func(name string, text []byte) {
			d := all[name]
			d.text = append(d.text, text...)
			_, d.isInSubchart = above(file, "charts", s.isChart)
			all[name] = d
		}
		text := s.read(file)
		for _, m := range slices.Backward(definition.FindAllSubmatchIndex(text, -1)) {
			add(path.Base(string(text[m[2]:m[3]])), text[m[1]:])
			text = text[:m[0]]
		}
		if !hasManifests(file) {
			add(filepath.Base(file), text)
		}
	}
	return all
}

// includedBy returns the definitions that the text names, and the definitions that those name in turn.
// A library's entry point can reach every kind, so a subchart's definitions are followed only with isDeep.
func (d definitions) includedBy(text []byte, isDeep bool) (included [][]byte) {
	isSeen := map[string]bool{}
	for pending := inclusion.FindAllSubmatch(text, -1); len(pending) > 0; pending = pending[1:] {
		if name := path.Base(string(pending[0][1])); !isSeen[name] {
			isSeen[name] = true
			included = append(included, d[name].text)
			if isDeep || !d[name].isInSubchart {
				pending = append(pending, inclusion.FindAllSubmatch(d[name].text, -1)...)
			}
		}
	}
	return included
}

// missingJob returns the line of a Job that the template's text has and its output lacks, or 0 if there is none.
func (d definitions) missingJob(text, output []byte) int {
	written, rendered := jobSections(text), jobSections(output)
	for _, job := range written {
		if len(written) > 1 && !slices.ContainsFunc(rendered, job.mayRenderAs) {
			return job[0].number
		}
	}
	if len(rendered) < len(written) {
		return written[len(rendered)][0].number
	}
	hasOutput := objectLine.Match(output)
	definesJob := func(text []byte) bool { return len(jobSections(text)) > 0 }
	mayHaveJob := slices.ContainsFunc(d.includedBy(text, !hasOutput), definesJob) || !hasOutput && mentionsJob(text)
	if mayHaveJob && !mentionsJob(output) {
		return 1
	}
	return 0
}

// objectLine matches a line of Helm's output that is neither a comment nor a separator.
var objectLine = regexp.MustCompile(`(?m)^\s*[^\s#-]`)

// mayRenderAs reports whether the name of a rendered object fits the literal start and end of the name in b.
func (b block) mayRenderAs(rendered block) bool {
	name := b.name()
	start, _, _ := strings.Cut(name, "{{")
	end := name[strings.LastIndex(name, "}")+1:]
	return strings.HasPrefix(rendered.name(), start) && strings.HasSuffix(rendered.name(), end)
}

// name returns the metadata.name of a document, or "" unless exactly one line gives it.
func (b block) name() string {
	if metadata := b.find("metadata"); len(metadata) == 1 {
		if names := metadata[0][1:].find("name"); len(names) == 1 {
			return names[0][0].value
		}
	}
	return ""
}
