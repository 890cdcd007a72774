package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/jobsim/jobsim/internal/input/bounded"
	"github.com/jobsim/jobsim/internal/text/legible"
)

// expandPatterns makes cmd expand patterns such as *.yaml, which the shells of Windows leave to the program.
// It expands the flags that list files, and the arguments before any --.
func expandPatterns(cmd *cobra.Command) {
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		for _, name := range []string{"filename", "workload"} {
			if !cmd.Flags().Changed(name) {
				continue
			}
			list, isList := cmd.Flag(name).Value.(pflag.SliceValue)
			if !isList { // diagnose takes only one workload
				continue
			}
			files, err := matchingFiles(list.GetSlice())
			if err != nil {
				return err
			}
			_ = list.Replace(files) // a list of strings accepts any value
		}
		dash := cmd.ArgsLenAtDash()
		if dash < 0 {
			dash = len(args)
		}
		files, err := matchingFiles(args[:dash])
		if err != nil {
			return err
		}
		return run(cmd, append(files, args[dash:]...))
	}
}

// matchingFiles replaces each name that has * or ? with the files that it matches, unless a file has that name.
func matchingFiles(names []string) (files []string, err error) {
	isHidden := func(name string) bool { return strings.HasPrefix(filepath.Base(name), ".") }
	for _, name := range names {
		if _, err := os.Lstat(name); err == nil || !strings.ContainsAny(name, "*?") || bounded.IsURL(name) {
			files = append(files, name)
			continue
		}
		matches, _ := filepath.Glob(globOf(name)) // the glob is always valid
		if !isHidden(name) {
			matches = slices.DeleteFunc(matches, isHidden) // as the shells of Unix do
		}
		if len(matches) == 0 {
			return nil, fmt.Errorf("%s: no file matches this pattern", legible.Line(name))
		}
		files = append(files, matches...)
	}
	return files, nil
}

// globOf translates a pattern for filepath.Glob. As on Windows, brackets are literal, and letters match in either case.
func globOf(pattern string) string {
	pattern = strings.ReplaceAll(filepath.Clean(pattern), "[", "[[]")
	wildcard := max(0, strings.IndexAny(pattern, "*?"))
	glob, _ := filepath.Split(pattern[:wildcard]) // the system finds this folder in any case
	for _, r := range pattern[len(glob):] {
		if unicode.IsLetter(r) {
			glob += fmt.Sprintf("[%c%c]", unicode.ToLower(r), unicode.ToUpper(r))
		} else {
			glob += string(r)
		}
	}
	return glob
}
