package kubectl

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/k8s/jsonpath"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/job"
)

// writeJSONPath prints objects for -o jsonpath.
func writeJSONPath(w io.Writer, objects []jobsim.Object, text string, single bool) error {
	template, err := jsonpath.Parse(text)
	if err != nil {
		return errorf("error parsing jsonpath %s, %w", text, err)
	}
	document, err := documentOf(objects, single)
	if err != nil {
		return err
	}
	printed, err := template.Execute(document)
	if err != nil {
		return failedf("error executing jsonpath %q: %w", text, err)
	}
	_, err = io.WriteString(w, printed)
	return err
}

var relaxedPathRegexp = regexp.MustCompile(`^\{\.?([^{}]+)\}$|^\.?([^{}]+)$`)

// relaxedPath parses a JSONPath whose leading dot and enclosing braces are optional. It also
// returns the path in the full form "{.a.b}", as kubectl normalizes it.
func relaxedPath(text string) (path jsonpath.Path, spec string, err error) {
	match := relaxedPathRegexp.FindStringSubmatch(text)
	if match == nil {
		return nil, "", errorf("unexpected path string, expected a 'name1.name2' or '.name1.name2' or '{name1.name2}' or '{.name1.name2}'")
	}
	spec = "." + match[1] + match[2]
	if path, err = jsonpath.ParsePath(spec); err != nil {
		return nil, "", errorf("%w", err)
	}
	return path, "{" + spec + "}", nil
}

// writeCustomColumns prints objects for -o custom-columns.
func (s *session) writeCustomColumns(objects []jobsim.Object, text string) error {
	var headers []string
	var paths []jsonpath.Path
	for part := range strings.SplitSeq(text, ",") {
		header, spec, ok := strings.Cut(part, ":")
		if !ok {
			return errorf("unexpected custom-columns spec: %s, expected <header>:<json-path-expr>", part)
		}
		path, _, err := relaxedPath(spec)
		if err != nil {
			return err
		}
		headers, paths = append(headers, header), append(paths, path)
	}
	var lines [][]string
	if !s.flag("no-headers") {
		lines = append(lines, headers)
	}
	for _, o := range objects {
		fields, err := fieldsOf(o)
		if err != nil {
			return err
		}
		line := make([]string, len(paths))
		for i, path := range paths {
			if line[i], err = customCell(path, fields); err != nil {
				return err
			}
		}
		lines = append(lines, line)
	}
	return newTabber(s.out, TableOptions{}).write(lines)
}

func customCell(path jsonpath.Path, fields map[string]any) (string, error) {
	values, err := path.Find(fields)
	if err != nil {
		return "", failedf("%w", err)
	}
	if len(values) == 0 {
		return "<none>", nil
	}
	return strings.Join(legible.Each(values, func(value any) string { return terminalEscaper.Replace(fmt.Sprint(value)) }), ","), nil
}

// equalSigns matches = and ==. In --for=jsonpath, only a single = separates the path and the value.
var equalSigns = regexp.MustCompile(`==?`)

// waitForValue parses the {PATH} or {PATH}=VALUE of "kubectl wait --for=jsonpath". If VALUE is
// omitted, the condition is met as soon as the path exists.
func waitForValue(text string) (condition, error) {
	signs := slices.DeleteFunc(equalSigns.FindAllStringIndex(text, -1), func(at []int) bool { return at[1]-at[0] > 1 })
	path, want := text, ""
	if len(signs) > 0 {
		path, want = text[:signs[0][0]], strings.Trim(text[signs[0][1]:], `'"`)
	}
	switch {
	case len(signs) > 1:
		return condition{}, errorf("jsonpath wait format must be --for=jsonpath='{.status.readyReplicas}'=3 or --for=jsonpath='{.status.readyReplicas}'")
	case len(signs) == 1 && want == "":
		return condition{}, errorf("jsonpath wait has to have a value after equal sign, like --for=jsonpath='{.status.readyReplicas}'=3")
	case path == "":
		return condition{}, errorf("jsonpath expression cannot be empty")
	}
	parsed, _, err := relaxedPath(path)
	inStatus := strings.HasPrefix(strings.TrimLeft(path, "{."), "status.")
	return condition{met: func(o jobsim.Object) (bool, error) {
		if j, ok := o.(*job.Job); ok && inStatus { // a Job changes often, and its spec is costly to encode
			o = &job.Job{Status: j.Status}
		}
		return hasValue(o, parsed, want)
	}}, err
}

// hasValue reports whether path finds the wanted value in o, or any value if want is empty.
func hasValue(o jobsim.Object, path jsonpath.Path, want string) (bool, error) {
	fields, err := fieldsOf(o)
	if err != nil {
		return false, err
	}
	values, err := path.Find(fields)
	switch {
	case err != nil:
		return false, failedf("%w", err)
	case len(values) > 1:
		return false, failedf("given jsonpath expression matches more than one value")
	case len(values) == 0 || want == "":
		return len(values) == 1, nil
	}
	switch values[0].(type) {
	case map[string]any, []any:
		return false, failedf("jsonpath leads to a nested object or list which is not supported")
	}
	return strings.TrimSpace(fmt.Sprint(values[0])) == strings.TrimSpace(want), nil
}
