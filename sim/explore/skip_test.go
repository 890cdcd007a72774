package explore_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/search/casetest"
	"github.com/jobsim/jobsim/sim/explore"
)

func TestSkipLeavesFailuresOut(t *testing.T) {
	s := explore.Search{Disruptions: harmless("a", "b"), Run: visits(1, failsIn("a@m1")), Skip: []string{"a"}}
	r := mustExplore(t, s)
	assert.Equal(t, []string{"none", "b@m1"}, names(r))
	assert.Equal(t, "Ran all 2 cases: none failed.\nSearch.Skip left out a.", r.String())

	s.Case = "a@m1"
	assert.NotNil(t, mustExplore(t, s).Smallest, "a skipped case still replays")

	s.Case, s.Skip = "", []string{"a", "b"}
	assert.Equal(t, []string{"none"}, names(mustExplore(t, s)), "the defaults do not return")
}

func TestSkipAcceptsOnlyNamesOfFailures(t *testing.T) {
	s := explore.Search{Disruptions: harmless("a"), Run: visits(1, nil), Skip: []string{"oom", "hang-all", "bad-main-image", "ttl", "disk-full"}}
	assert.Equal(t, []string{"none", "a@m1"}, names(mustExplore(t, s)))

	s.Skip = []string{"loose-node"}
	_, err := s.Explore(t.Context())
	assert.EqualError(t, err, `explore: Search.Skip: unknown failure "loose-node": supported values: a`)
}

func TestTheAdviceToSkipMakesTheSearchPass(t *testing.T) {
	s := explore.Search{Disruptions: harmless("a", "b", "c", "d"), Depth: 2, Skip: []string{"d"}, Run: visits(2, failsIn("a@m1", "a@m2", "c@m1+b@m2"))}
	assert.Contains(t, casetest.SkipAdvice(s, mustExplore(t, s)), `set Search.Skip to []string{"d", "a", "b"}.`)

	s.Skip = []string{"d", "a", "b"}
	r := mustExplore(t, s)
	assert.Nil(t, r.Smallest)
	assert.Empty(t, casetest.SkipAdvice(s, r))

	s.Run = visits(1, failsIn("none"))
	assert.Empty(t, casetest.SkipAdvice(s, mustExplore(t, s)))
}
