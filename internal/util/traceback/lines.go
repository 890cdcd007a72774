package traceback

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// calls matches the frames of one goroutine, without the frame that has created it.
	calls = regexp.MustCompile(`(?m)(^\S+\(.*\)\n\t.*\n?|^\.\.\..* elided\.\.\.\n)+`)
	// frameLine matches the second line of a frame. Its group is the file with the line number.
	frameLine = regexp.MustCompile(`\t(.*\.go:\d+)\s`)
	// dependencyPath matches a path in a downloaded or vendored module.
	dependencyPath = regexp.MustCompile(`@v\d|/vendor/`)
)

// standardFolders holds the folders with which the standard library's paths start under the flag -trimpath.
var standardFolders = strings.Fields(`archive bufio bytes cmp compress container context crypto database debug embed encoding
	errors expvar flag fmt go hash html image index internal io iter log maps math mime net os path plugin reflect regexp
	runtime simd slices sort strconv strings structs sync syscall testing text time unicode unique unsafe uuid vendor weak`)

// IsDependency reports whether a file belongs to a downloaded or vendored module.
func IsDependency(file string) bool { return dependencyPath.MatchString(file) }

// UserLines returns the distinct lines of the user's own code in the first stack trace of the text, innermost
// first. Each has the form /app/main.go:7. The lines of tests count only if there are no others, because they
// usually belong to fakes. libraries holds the folders to leave out, such as the standard library's.
func UserLines(text string, libraries []string) []string {
	var lines, testLines []string
	for _, match := range frameLine.FindAllStringSubmatch(calls.FindString(text), -1) {
		switch line := match[1]; {
		case slices.Contains(lines, line), slices.Contains(testLines, line):
		case strings.Contains(line, "_test.go:"):
			testLines = append(testLines, line)
		case !IsDependency(line) && !isIn(line, libraries) && !isIn(line, standardFolders):
			lines = append(lines, line)
		}
	}
	if lines == nil {
		return testLines
	}
	return lines
}

// isIn reports whether a file is below one of the folders.
func isIn(file string, folders []string) bool {
	return slices.ContainsFunc(folders, func(folder string) bool { return strings.HasPrefix(file, folder+"/") })
}
