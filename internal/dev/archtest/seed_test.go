package archtest

import (
	"path"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestPropertyTestsHaveAFixedSeed(t *testing.T) {
	usesRapid, isSeeded := map[string]bool{}, map[string]bool{}
	for _, s := range sources(t) {
		if !isTest(s.path) {
			continue
		}
		dir := path.Dir(s.path)
		for _, imported := range s.file.Imports {
			if imported.Path.Value == `"pgregory.net/rapid"` {
				usesRapid[dir] = true
			}
		}
		if slices.Contains(s.ours(), "internal/dev/seed") {
			isSeeded[dir] = true
		}
	}
	assert.NotEmpty(t, usesRapid)
	for dir := range usesRapid {
		assert.True(t, isSeeded[dir], `add this import to a test file of %s: _ "%s/internal/dev/seed"`, dir, module)
	}
}
