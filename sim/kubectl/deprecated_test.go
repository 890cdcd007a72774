package kubectl_test

//lint:file-ignore SA1019 This file tests the deprecated names.

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/kubectl"
)

func TestDeprecatedPrintersMatchKubectl(t *testing.T) {
	c, err := sim.New(sim.Config{})
	require.NoError(t, err)
	require.NoError(t, c.Create(job.New("pi", "perl")))
	require.NoError(t, c.Run())
	now, jobs, pods, events := c.Now(), c.Jobs(""), c.Pods(""), c.Events("")
	printed := func(args ...string) string {
		var out strings.Builder
		require.NoError(t, kubectl.Run(c, &out, args...))
		return out.String()
	}

	var table, watch strings.Builder
	var o kubectl.TableOptions
	check := func(kind string, tableErr, watchErr error) {
		require.NoError(t, tableErr)
		require.NoError(t, watchErr)
		assert.ElementsMatch(t, strings.Split(printed("get", kind), "\n"), strings.Split(table.String(), "\n"))
		assert.Equal(t, table.String(), watch.String())
		table.Reset()
		watch.Reset()
	}
	check("jobs", kubectl.WriteJobs(&table, now, jobs, o), kubectl.NewWatch(&watch, o).Jobs(now, jobs...))
	check("pods", kubectl.WritePods(&table, now, pods, o), kubectl.NewWatch(&watch, o).Pods(now, pods...))
	check("events", kubectl.WriteEvents(&table, now, events, o), kubectl.NewWatch(&watch, o).Events(now, events...))

	describe := kubectl.DescribeOptions{Now: now, HideEvents: true}
	assert.Equal(t, printed("describe", "job", "pi", "--show-events=false"), kubectl.DescribeJob(jobs[0], describe))
	assert.Equal(t, printed("describe", "pod", pods[0].Name, "--show-events=false"), kubectl.DescribePod(pods[0], describe))
}

func TestDeprecatedSelector(t *testing.T) {
	labels := map[string]string{"a": "x", "n": "2"}
	for _, c := range []struct {
		text, canonical string
		matches         bool
	}{
		{"", "", true},
		{"n > 1, a == x", "a==x,n>1", true},
		{"!z, a in (y, x, y), b notin ()", "a in (x,y),b notin (),!z", true},
		{"n, a != x", "a!=x,n", false},
		{"a=,n<2", "a=,n<2", false},
	} {
		s, err := kubectl.ParseSelector(c.text)
		require.NoError(t, err, c.text)
		assert.Equal(t, c.canonical, s.String())
		assert.Equal(t, c.matches, s.Matches(labels), c.text)
	}
	_, err := kubectl.ParseSelector("a in b")
	assert.ErrorContains(t, err, "expected: '('")
}
