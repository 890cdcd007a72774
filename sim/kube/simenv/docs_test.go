package simenv

import (
	"context"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// readReference returns the named page of docs/reference. It skips the test if there is no manual.
func readReference(t *testing.T, name string) string {
	if _, err := os.Stat("../../../docs"); err != nil {
		t.Skip("a downloaded copy of this module does not have the manual")
	}
	page, err := os.ReadFile("../../../docs/reference/" + name)
	require.NoError(t, err)
	return string(page)
}

// The manual lists exactly the failures that each kind of scenario gets by default.
func TestTableOfFailures(t *testing.T) {
	page := readReference(t, "failures.md")
	operator := func(testing.TB, *Case) {}
	result := func(context.Context, client.Client) (bool, error) { return true, nil }
	for searches, scenario := range map[string]Scenario{
		"All|Start":           {Start: operator},
		"All|Operator":        {Operator: operator},
		"All|Operator|Result": {Operator: operator, Result: result},
		"All|Run":             {Run: func(testing.TB, *Case) error { return nil }},
	} {
		var tried, listed []string
		for _, d := range (&exploration{Scenario: scenario}).disruptions() {
			tried = append(tried, d.Name)
		}
		rows := regexp.MustCompile("(?m)^\\| `([a-z0-9-]+)` .*(" + searches + `)[\w, ]*\|\r?$`)
		for _, row := range rows.FindAllStringSubmatch(page, -1) {
			listed = append(listed, row[1])
		}
		assert.ElementsMatch(t, tried, listed, searches)
	}
}

// A user can look up each verdict in the words that the report prints.
func TestEveryVerdictHasAHeading(t *testing.T) {
	lines := regexp.MustCompile(`\r?\n`).Split(readReference(t, "operators.md"), -1)
	verdicts := declaredVerdicts(t)
	require.Contains(t, verdicts, verdictFalseSuccess)
	for _, verdict := range verdicts {
		heading := "### " + verdict
		assert.True(t, slices.Contains(lines, heading), "docs/reference/operators.md lacks the heading %q", heading)
	}
}

// declaredVerdicts returns the values of this package's constants that have a name such as verdictPanic.
func declaredVerdicts(t *testing.T) (verdicts []string) {
	verdictName := regexp.MustCompile(`^verdict[A-Z]`)
	paths, err := filepath.Glob("*.go")
	require.NoError(t, err)
	for _, path := range paths {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		require.NoError(t, err)
		for node := range ast.Preorder(file) {
			spec, isValue := node.(*ast.ValueSpec)
			if !isValue || !verdictName.MatchString(spec.Names[0].Name) {
				continue
			}
			for _, value := range spec.Values {
				verdict, err := strconv.Unquote(types.ExprString(value))
				require.NoError(t, err, "%s must be a string literal", spec.Names[0])
				verdicts = append(verdicts, verdict)
			}
		}
	}
	return verdicts
}
