package load

import (
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/pattern"
)

// exclusions are the compiled patterns of [Loader.Exclude].
type exclusions []*regexp.Regexp

func parseExclusions(globs []string) (list exclusions, err error) {
	for _, glob := range globs {
		if _, err := path.Match(glob, ""); err != nil || glob == "" {
			return nil, fmt.Errorf("cannot exclude %q: it is not a glob pattern, such as 'charts/**' or '*.tmpl.yaml'", glob)
		}
		expr, err := pattern.Regexp(path.Clean(glob), pattern.Filenames|pattern.GlobLeadingDot)
		if err != nil {
			return nil, fmt.Errorf("cannot exclude %q: %w", glob, err)
		}
		start := "^"
		if !strings.Contains(strings.TrimSuffix(glob, "/"), "/") {
			start = "(^|/)"
		}
		re, err := regexp.Compile(start + "(" + expr + ")(/|$)")
		if err != nil {
			return nil, fmt.Errorf("cannot exclude %q: %w", glob, err)
		}
		list = append(list, re)
	}
	return list, nil
}

// match reports whether a pattern matches the path or one of its directories.
func (e exclusions) match(name string) bool {
	name = filepath.ToSlash(filepath.Clean(name))
	return name != "." && slices.ContainsFunc(e, func(re *regexp.Regexp) bool { return re.MatchString(name) })
}
