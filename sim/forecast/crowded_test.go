package forecast_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/forecast"
)

// crowdedJobs returns Jobs that have the given pods, and one pod without a node.
func crowdedJobs(prefix string, count int, others ...testPod) (input string) {
	for n := range count {
		j := testJob{name: fmt.Sprint(prefix, n), created: others[0].created, spec: "completions: 8, parallelism: 2", pods: others}
		withoutNode(&j, "", "0/3 nodes are available: 3 Insufficient cpu.")
		input += j.yaml()
	}
	return input
}

func TestParagraphsOfJobsThatLackRoom(t *testing.T) {
	for name, test := range map[string]struct {
		input          string
		wantParagraphs int
		wantText       string
	}{
		"no success yet": {crowdedJobs("j", 10, runningPod(0)), 5, "affects 5 more Jobs"},
		"a little late":  {crowdedJobs("j", 10, succeededPod(-500, 0), runningPod(0)), 5, "affects 5 more Jobs"},
		"on time":        {crowdedJobs("j", 10, succeededPod(-900, 0), runningPod(0)), 1, "affects 9 more Jobs"},
		"very late":      {crowdedJobs("j", 10, succeededPod(-20, 0), runningPod(0)), 10, "Pod j9-2 "},
		"one has hung":   {crowdedJobs("j", 9, runningPod(0)) + crowdedJobs("old", 1, runningPod(-9000)), 5, "Pod old0-1 has been running"},
	} {
		f := read(t, forecast.Options{Now: at(600)}, test.input)
		assert.Equal(t, test.wantParagraphs, paragraphsIn(f), name)
		assert.Contains(t, f.String(), test.wantText, name)
		assert.Equal(t, 10, strings.Count(f.Text(true, nil), "\nNext: "), name)
	}
}
