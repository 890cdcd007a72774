package casetest

import (
	"os"
	"path/filepath"
)

// DependOn keeps go test from repeating a cached result after one of the files or folders has changed.
//
// The go command watches what a test opens, but only inside the test's module, and it decides that from the
// spelling of the path. So DependOn opens each file by a path that starts with the test's own folder.
func DependOn(paths ...string) {
	folder, err := os.Getwd()
	if err != nil {
		return
	}
	realFolder, _ := filepath.EvalSymlinks(folder) // ".." leads to the parent of the real folder
	for _, path := range paths {
		if relative, err := filepath.Rel(realFolder, path); err == nil {
			path = relative
		}
		if f, err := os.Open(folder + string(filepath.Separator) + path); err == nil {
			_ = f.Close()
		}
	}
}
