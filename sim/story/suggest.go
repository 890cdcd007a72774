package story

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/internal/text/near"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/kubectl"
)

// verbNames returns the sorted names of all story and kubectl commands.
func verbNames() []string {
	names := append(kubectl.Verbs(), legible.Each(verbs, func(v *verb) string { return v.name })...)
	slices.Sort(names)
	return slices.Compact(names)
}

// didYouMean returns a hint for an unknown command, or "" if no command has a similar name.
func didYouMean(name string) string {
	if word := near.Word(name, verbNames()); word != "" {
		return "; did you mean " + word + "?"
	}
	return ""
}

// argument matches the literal part of a word in a usage string: a keyword such as "events", or a
// prefix such as "limit=".
var argument = regexp.MustCompile(`^([a-z]+(?:[<=]+|$))[A-Z]*$`)

// Complete returns the possible completions of the last word of a command line: commands, their
// arguments, names of objects in the cluster, or file names after -f.
func (s *Session) Complete(line string) []string {
	if s == nil {
		s = &Session{}
	}
	fields := strings.Fields(line)
	if line == "" || strings.HasSuffix(line, " ") {
		fields = append(fields, "")
	}
	last := len(fields) - 1
	var candidates []string
	switch {
	case last == 0:
		candidates = verbNames()
	case fields[0] == "at" || fields[0] == "within":
		if last == 1 {
			return nil
		}
		return s.Complete(strings.Join(fields[2:], " "))
	case fields[last-1] == "-f":
		return s.filesLike(fields[last])
	default:
		candidates = s.arguments(fields[:last])
	}
	return slices.DeleteFunc(candidates, func(word string) bool { return !strings.HasPrefix(word, fields[last]) })
}

// arguments returns the completions for the next argument, given the preceding words.
func (s *Session) arguments(before []string) []string {
	v, _, err := lookUp(before[0])
	if err != nil {
		return nil
	}
	if v == kubectlVerb {
		return s.kubectlArguments(before)
	}
	var list []string
	for _, word := range strings.FieldsFunc(v.args, func(r rune) bool { return strings.ContainsRune(" []|…", r) }) {
		if match := argument.FindStringSubmatch(word); match != nil {
			list = append(list, match[1])
		}
	}
	if strings.Contains(v.args, "/NAME") {
		list = append(list, s.references()...)
	}
	return list
}

// kubectlArguments returns the completions for a partial kubectl command. After a resource type,
// these are object names. Otherwise they are resource types and TYPE/NAME references.
func (s *Session) kubectlArguments(before []string) []string {
	if before[0] == kubectlVerb.name {
		if before = before[1:]; len(before) == 0 {
			return kubectl.Verbs()
		}
	}
	var list []string
	for _, word := range before[1:] {
		if kind := kubectl.KindNamed(word, s.cluster.APIResources()...); kind != "" {
			return s.names(kind)
		}
	}
	list = kubectl.ResourceTypes(s.cluster.APIResources()...)
	if before[0] == "logs" {
		list = s.names(pod.Kind)
	}
	return append(list, s.references()...)
}

// names returns the names of all objects of a kind.
func (s *Session) names(kind string) []string {
	return legible.Each(s.cluster.Objects(kind, ""), func(o jobsim.Object) string { return o.GetObjectMeta().Name })
}

// references returns all objects in the form TYPE/NAME.
func (s *Session) references() []string {
	var list []string
	for _, kind := range s.kinds() {
		for _, name := range s.names(kind) {
			list = append(list, reference{kind: kind, name: name}.String())
		}
	}
	return list
}

// filesLike returns the file names that start with the given prefix.
func (s *Session) filesLike(begin string) []string {
	found, err := filepath.Glob(filepath.Join(s.Dir, begin) + "*")
	if err != nil {
		return nil
	}
	for i, name := range found {
		if name, err = filepath.Rel(filepath.Join(s.Dir, "."), name); err == nil && !filepath.IsAbs(begin) {
			found[i] = name
		}
	}
	return found
}
