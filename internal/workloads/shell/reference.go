package shell

import (
	"encoding/hex"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/jobsim/jobsim/internal/k8s/podrules"
	"github.com/jobsim/jobsim/pod"
)

// This file expands the references $(NAME) in a command, and the shell variable $JOB_COMPLETION_INDEX.
//
// A command is interpreted once for all pods, so a value that differs between pods or comes from outside
// the manifest is replaced by a marker. A marker looks like a shell variable, which the interpreter prints
// but never computes with. [Pod.Reveal] replaces the markers in the output.

// indexVariable is the variable that the Job controller appends to the containers of an Indexed Job.
const indexVariable = "JOB_COMPLETION_INDEX"

// markerPrefix begins the name of a marker. The name of the referenced variable follows in hexadecimal.
const markerPrefix = "_jobsim_"

var (
	marker = regexp.MustCompile(`\$\{` + markerPrefix + `([0-9a-f]*)\}`)
	// upperCaseName matches a name that envFrom may supply. In a script, any other name is probably a program.
	upperCaseName = regexp.MustCompile(`^[A-Z_][A-Z\d_]*$`)
	// indexInScript lists the ways in which a script reads the index. Each is also the name of a marker.
	indexInScript = []string{"$" + indexVariable, "${" + indexVariable + "}"}
	// maySetIndex matches any other use of the variable's name, as in an assignment or after "read".
	maySetIndex = regexp.MustCompile(`(^|[^${])` + indexVariable)
)

func markerOf(name string) string {
	return "${" + markerPrefix + hex.EncodeToString([]byte(name)) + "}"
}

// replaceMarkers replaces each marker in text with the result of value for the variable's name.
func replaceMarkers(text string, value func(name string) string) string {
	if !strings.Contains(text, markerPrefix) {
		return text
	}
	return marker.ReplaceAllStringFunc(text, func(match string) string {
		name, _ := hex.DecodeString(marker.FindStringSubmatch(match)[1])
		return value(string(name))
	})
}

// commandLine returns the words of a container's command and args, as the process gets them. A reference
// stays as it is if the manifest does not give its value.
func commandLine(c *pod.Container) []string { return expandCommand(c, referenceTo) }

func referenceTo(name string) string { return "$(" + name + ")" }

// expandCommand returns the words of a container's command and args, with $$ and $(NAME) replaced as by the
// kubelet. A value that the manifest does not give becomes unknown(NAME).
func expandCommand(c *pod.Container, unknown func(name string) string) []string {
	words := slices.Concat(c.Command, c.Args)
	values := map[string]string{}
	expand := func(text string) string {
		if len(text) > maxScript { // nested references can grow exponentially
			return text
		}
		return podrules.Expand(text, func(name string) (string, bool) {
			if value, ok := values[name]; ok {
				return value, len(value) <= maxScript
			}
			return unknown(name), mayComeFromEnvFrom(c, name)
		})
	}
	for _, v := range c.Env {
		if v.ValueFrom == nil {
			values[v.Name] = expand(v.Value) // a value may refer only to earlier variables
		} else {
			values[v.Name] = unknown(v.Name)
		}
	}
	if !declares(c, indexVariable) { // c may be a template, which does not have it yet
		values[indexVariable] = unknown(indexVariable)
	}
	for i, word := range words {
		words[i] = expand(word)
	}
	return words
}

// markIndex returns the parts of a shell word, with a marker in place of each part that reads the index.
// It marks nothing if a statement that jobsim has skipped may have changed the variable.
func (sh *shell) markIndex(parts []syntax.WordPart) []syntax.WordPart {
	if sh.mayHaveSetIndex {
		return parts
	}
	parts = slices.Clone(parts)
	for i, part := range parts {
		switch p := part.(type) {
		case *syntax.DblQuoted:
			parts[i] = &syntax.DblQuoted{Parts: sh.markIndex(p.Parts)}
		case *syntax.ParamExp:
			if text := sh.source(p); slices.Contains(indexInScript, text) {
				parts[i] = &syntax.Lit{Value: markerOf(text)}
			}
		}
	}
	return parts
}

func declares(c *pod.Container, name string) bool {
	return slices.ContainsFunc(c.Env, func(v pod.EnvVar) bool { return v.Name == name })
}

// HasEnvFrom reports whether the container takes variables from a whole ConfigMap or Secret.
func HasEnvFrom(c *pod.Container) bool { return c.Extra != nil && len(c.Extra.EnvFrom) > 0 }

// mayComeFromEnvFrom reports whether envFrom is the likely source of the named variable.
func mayComeFromEnvFrom(c *pod.Container, name string) bool {
	return HasEnvFrom(c) && upperCaseName.MatchString(name) && name != indexVariable && !declares(c, name)
}

// A Pod holds the values of the downward API that jobsim knows.
type Pod struct {
	// Namespace and Name identify the pod, and Job is the name of its owner.
	Namespace, Name, Job string
	// Index is the completion index, or -1 if the pod has none.
	Index int
}

// Reveal replaces the markers in the lines that the container c has logged with their values in the pod p.
// An unknown value is shown as <value of NAME>. Reveal modifies lines, and returns it.
func (p Pod) Reveal(c *pod.Container, lines []string) []string {
	for i, line := range lines {
		lines[i] = replaceMarkers(line, func(name string) string { return p.valueOf(c, name) })
	}
	return lines
}

func (p Pod) valueOf(c *pod.Container, name string) string {
	if slices.Contains(indexInScript, name) {
		if index := strconv.Itoa(p.Index); p.valueOf(c, indexVariable) == index {
			return index
		}
		return name // the variable does not hold an index, so it stays like any other shell variable
	}
	if name == indexVariable && !declares(c, name) {
		if p.Index < 0 { // the variable does not exist, so the kubelet leaves the reference
			return referenceTo(name)
		}
		return strconv.Itoa(p.Index)
	}
	for _, v := range slices.Backward(c.Env) {
		if v.Name == name && v.ValueFrom != nil {
			if value := p.field(v.ValueFrom.FieldRef); value != "" {
				return value
			}
			break
		}
	}
	return "<value of " + name + ">"
}

// field returns the value of a field of the pod, or "" if ref is nil or the value is unknown.
func (p Pod) field(ref *pod.ObjectFieldSelector) string {
	if ref == nil {
		return ""
	}
	switch ref.FieldPath {
	case "metadata.name":
		return p.Name
	case "metadata.namespace":
		return p.Namespace
	case "metadata.labels['job-name']", "metadata.labels['batch.kubernetes.io/job-name']":
		return p.Job
	case "metadata.labels['batch.kubernetes.io/job-completion-index']", "metadata.annotations['batch.kubernetes.io/job-completion-index']":
		if p.Index >= 0 {
			return strconv.Itoa(p.Index)
		}
	}
	return ""
}
