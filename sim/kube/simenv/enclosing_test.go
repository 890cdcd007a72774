package simenv

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAnAssertionOnTheEnclosingTestStopsTheSearch(t *testing.T) {
	for name, change := range map[string]func(outer *testing.T, s *Scenario){
		"Check":    func(outer *testing.T, s *Scenario) { s.Check = func(testing.TB, *Case) { outer.Error("oops") } },
		"Create":   func(outer *testing.T, s *Scenario) { s.Create = func(testing.TB, *Case) { outer.Fatal("oops") } },
		"Operator": func(outer *testing.T, s *Scenario) { s.Operator = func(testing.TB, *Case) { outer.Fatal("oops") } },
		"Run": func(outer *testing.T, s *Scenario) {
			s.Operator = nil
			s.Run = func(testing.TB, *Case) error { outer.Fatal("oops"); return nil }
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := retrying(correct, "write-fails")
			change(t, s)
			output := exploreInChild(t, s)
			assert.Contains(t, output, "the search stopped in case none, because an assertion failed on the enclosing test's t")
			assert.NotContains(t, output, "none failed")
		})
	}
}
