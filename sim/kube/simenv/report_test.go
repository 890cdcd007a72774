package simenv

import (
	"context"
	"flag"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func TestReplayingAWriteThatDoesNotRecur(t *testing.T) {
	s := retrying(correct, "crash", "oom")
	for name, want := range map[string]string{
		"crash@create/jobs/other": "does not reach a moment that the case names, such as a write",
		"oom@1h":                  "its Job, pod or container is not there",
	} {
		s.Search.Case = name
		_, _, err := s.explore(t)
		assert.ErrorContains(t, err, want)
	}
}

func TestATraceHasOnlyTheFramesOfTheTest(t *testing.T) {
	fail := func(t testing.TB, _ *Case) { assert.Fail(t, "bug", "hint") }
	inCheck := retrying(correct, "crash")
	inCheck.Check = func(t testing.TB, c *Case) {
		fail(t, c)
	}
	inOperator := retrying(nil, "crash")
	inOperator.Operator = func(t testing.TB, c *Case) {
		if c.Client.Create(t.Context(), namedJob("work")) != nil {
			fail(t, c)
		}
	}
	for _, s := range []*Scenario{inCheck, inOperator} {
		assert.Regexp(t, `Error Trace:.*report_test.go:\d+\n.*report_test.go:\d+\n\tError: +\tbug\n.*\n.*hint\n`, findings(t, s))
	}
}

func TestWarningsOfTheSameCasesAreShownTogether(t *testing.T) {
	createsOnce := func(ctx context.Context, c client.Client) error {
		if err := c.Create(ctx, namedJob("work")); err != nil {
			return err
		}
		return ensure(ctx, c, configMap("result", ""))
	}
	report := passes(t, retrying(createsOnce, "write-timeout"))
	assert.Regexp(t, `Warning 1 of 2, in 1 case\n.*\nThe end state differs`, report, "only one of two cases lacks the result")
	assert.Regexp(t, `Warning 2 of 2, in 2 cases\n.*\nThe API server refused`, report)

	s := retrying(createsOnce, "write-timeout")
	s.Search.Case = "write-timeout@create/jobs/work"
	report = passes(t, s)
	assert.Regexp(t, `Warning 1 of 1, in 1 case\n.*\nThe end state differs.*\n.*result is not created.\nThe API server refused`, report)
	assert.Equal(t, 1, strings.Count(report, "The operator's last writes"))
}

func TestTheWritesShowGeneratedNames(t *testing.T) {
	report := passes(t, retrying(func(ctx context.Context, c client.Client) error {
		j := namedJob("")
		j.GenerateName = "work-"
		return c.Create(ctx, j)
	}, "crash"))
	assert.Regexp(t, `create jobs/work-: 201 Created, named work-\w+, but the operator crashes before it gets the answer`, report)
	surplus := regexp.MustCompile(`jobs/(work-\w+) is created only in this case`).FindStringSubmatch(report)
	require.NotNil(t, surplus, report)
	assert.Contains(t, report, "201 Created, named "+surplus[1])
}

func TestASearchWithoutTheReplayedCaseLogsNothing(t *testing.T) {
	if flag.Lookup("jobsim.case").Value.String() != "" {
		Explore(t, *retrying(correct, "oom"))
		Explore(t, *retrying(correct, "crash"))
		return
	}
	out, err := exec.Command(os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$", "-jobsim.case=crash@create/jobs/part-0").CombinedOutput()
	require.NoError(t, err, "%s", out)
	assert.Equal(t, 1, strings.Count(string(out), "report_test.go:"), "%s", out)
}

func TestWhichRefusalsAreWarnings(t *testing.T) {
	const ok, missing, conflict, invalid = http.StatusOK, http.StatusNotFound, http.StatusConflict, http.StatusUnprocessableEntity
	for name, test := range map[string]struct {
		answers []int
		want    int
	}{
		"an invalid write":      {[]int{invalid}, 1},
		"a corrected write":     {[]int{invalid, ok}, 0},
		"a few conflicts":       {slices.Repeat([]int{conflict}, 4), 0},
		"a persistent conflict": {slices.Repeat([]int{conflict}, 5), 1},
		"an object just gone":   {[]int{missing}, 0},
		"an object long gone":   {slices.Repeat([]int{missing}, 5), 1},
	} {
		j := newJournal(nil)
		for _, code := range test.answers {
			j.endWrite(write{action: action{verb: "update", object: ref{name: "a"}}}, answer{code: code}, nil)
		}
		assert.Len(t, j.refusals(new(journal)), test.want, name)
	}
}
