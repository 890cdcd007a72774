package simenv

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// varyingByRun returns a test of an operator that creates a Job and then calls finish. run counts the runs of the
// search from 1, and stands in for chance. isRetry reports whether a write has failed before.
func varyingByRun(finish func(run int, isRetry bool) []client.Object, disruptions ...string) *Scenario {
	var run, tries int
	s := retrying(func(ctx context.Context, c client.Client) error {
		tries++
		return ensure(ctx, c, append([]client.Object{namedJob("work")}, finish(run, tries > 1)...)...)
	}, disruptions...)
	operator := s.Operator
	s.Operator = func(t testing.TB, c *Case) {
		run++
		tries = 0
		operator(t, c)
	}
	return s
}

func TestChanceIsNotBlamedOnAFailure(t *testing.T) {
	peers := func(isReversed bool) client.Object {
		if isReversed {
			return configMap("peers", "west,east")
		}
		return configMap("peers", "east,west")
	}
	const firstDisrupted = 4 // after two runs for the baseline and the case none
	type objects = []client.Object
	for name, c := range map[string]struct {
		finish func(run int, isRetry bool) objects
		want   string
	}{
		"a rare order in a case":       {func(run int, _ bool) objects { return objects{peers(run == firstDisrupted)} }, ""},
		"a rare order in the baseline": {func(run int, _ bool) objects { return objects{peers(run <= 2)} }, ""},
		"a real difference":            {func(_ int, isRetry bool) objects { return objects{peers(isRetry)} }, `in 2 cases\n.*\n.*\n.*data.value is "west,east"`},
		"a real difference beside chance": {func(run int, isRetry bool) objects {
			receipt := configMap("receipt", "written")
			if isRetry {
				receipt.Data = nil
			}
			return objects{peers(run == firstDisrupted), receipt}
		}, `Warning 1 of 1, in 3 cases\n.*\n.*\n.*receipt: data.value is unset instead of "written".\nThe operator's`},
		"a sometimes missing object": {func(run int, _ bool) objects {
			if run == firstDisrupted {
				return nil
			}
			return objects{peers(false)}
		}, `peers is not created`},
	} {
		t.Run(name, verdictTest{scenario: varyingByRun(c.finish, "write-fails"), want: c.want}.run)
	}
}

func TestADifferenceTakesOneLine(t *testing.T) {
	path := "spec.args[" + strings.Repeat("copy one more file\n", 40) + "]"
	lines := baselineOf(endState{object(jobRef("a"), path, "x")}).differences(endState{object(jobRef("a"))})
	assert.Regexp(t, `^jobs/a: spec.args\[copy [^\n]{0,100}\] is unset instead of x\.$`, strings.Join(lines, "\n"))
}
