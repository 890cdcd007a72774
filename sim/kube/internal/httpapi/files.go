package httpapi

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
)

// maxFile is the largest file that ReadFile accepts, in bytes. jobsim has the same limit for manifests.
const maxFile = 32 << 20

// ReadFile is like [os.ReadFile], but refuses a file that is too large or has no end.
func ReadFile(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxFile+1))
	if len(data) > maxFile {
		return nil, fmt.Errorf("%s: the file is too large: limit is %d MiB", path, maxFile>>20)
	}
	return data, err
}

// CRDFiles holds the contents of a file, or of the YAML and JSON files of a folder.
type CRDFiles struct {
	path     string
	names    []string
	contents [][]byte // parallel to names
}

// ReadCRDs reads a file or folder for [Server.Install].
func ReadCRDs(path string) (CRDFiles, error) {
	files := CRDFiles{path: path, names: []string{path}}
	if entries, err := os.ReadDir(path); err == nil {
		files.names = nil
		for _, e := range entries {
			if !e.IsDir() && slices.Contains([]string{".yaml", ".yml", ".json"}, filepath.Ext(e.Name())) {
				files.names = append(files.names, filepath.Join(path, e.Name()))
			}
		}
	}
	for _, name := range files.names {
		data, err := ReadFile(name)
		if err != nil {
			return files, err
		}
		files.contents = append(files.contents, data)
	}
	return files, nil
}

// Install creates or updates the CustomResourceDefinitions in the files. It skips other objects.
func (s *Server) Install(files CRDFiles) error {
	total := 0
	for i, data := range files.contents {
		n, err := s.installAll(data)
		if err != nil {
			return fmt.Errorf("%s: %w", files.names[i], err)
		}
		total += n
	}
	if total == 0 {
		return fmt.Errorf("%s contains no %s", files.path, crdKind)
	}
	return nil
}
