package lint

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var update = flag.Bool("update", false, "rewrite the table in docs/kubernetes-versions.md")

func TestPageListsTheFeatures(t *testing.T) {
	const name = "../../docs/kubernetes-versions.md"
	page, err := os.ReadFile(name)
	require.NoError(t, err)
	table := "| Release | Field or feature | In earlier releases |\n| --- | --- | --- |\n"
	old := regexp.MustCompile(regexp.QuoteMeta(table) + `(\|.*\n)*`)
	for _, f := range features {
		table += fmt.Sprintf("| 1.%d | %s | %s |\n", f.sinceMinor, f.name, f.earlierBehavior)
	}
	if *update {
		require.NoError(t, os.WriteFile(name, old.ReplaceAllLiteral(page, []byte(table)), 0o644))
		return
	}
	assert.Equal(t, table, string(old.Find(page)), "update it: go test ./sim/lint -run TestPage -update")
}
