package simenv

import (
	"context"
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// The manual lists exactly the failures that each kind of scenario gets by default.
func TestTableOfFailures(t *testing.T) {
	if _, err := os.Stat("../../../docs"); err != nil {
		t.Skip("a downloaded copy of this module does not have the manual")
	}
	page, err := os.ReadFile("../../../docs/reference/failures.md")
	require.NoError(t, err)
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
		for _, row := range rows.FindAllStringSubmatch(string(page), -1) {
			listed = append(listed, row[1])
		}
		assert.ElementsMatch(t, tried, listed, searches)
	}
}
