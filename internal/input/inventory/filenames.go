package inventory

import (
	"os"
	"path/filepath"
	"slices"
)

// KustomizationNames lists the file names that Kustomize accepts for a kustomization.
var KustomizationNames = []string{"kustomization.yaml", "kustomization.yml", "Kustomization"}

// IsKustomization reports whether the file has one of the names that Kustomize reads.
func IsKustomization(file string) bool {
	return slices.Contains(KustomizationNames, filepath.Base(file))
}

// IsRepositoryOrKustomization reports whether the folder has a kustomization or is the root of a Git repository.
func IsRepositoryOrKustomization(folder string) bool {
	has := func(name string) bool {
		_, err := os.Stat(filepath.Join(folder, name))
		return err == nil
	}
	return has(".git") || slices.ContainsFunc(KustomizationNames, has)
}
