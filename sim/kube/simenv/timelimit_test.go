package simenv

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestSearchStopsBeforeTheTimeout(t *testing.T) {
	realDeadline := deadlineOf
	defer func() { deadlineOf = realDeadline }()
	const undisturbedRuns = 4 // two for the baseline, the case none, and one that compares the names of Jobs
	for name, c := range map[string]struct {
		runs  int // for which there is time
		isBug bool
		want  string
	}{
		"in the baseline": {1, false, `^false the search ran no case, because go test is about to time out`},
		"no failure yet":  {undisturbedRuns + 1, false, `^false the search stopped after 2 cases, because.*none failed`},
		"a failure":       {undisturbedRuns + 1, true, `^false the search stopped after 2 cases.*as in write-fails@create/jobs/part-0\n.*bug\n.*Replay it with`},
		"all cases pass":  {undisturbedRuns + 2, false, `^false <nil> jobsim: Ran all 3 cases: none failed`},
		"no rerun":        {undisturbedRuns + 2, true, `^true <nil> jobsim: Ran all 3 cases: 2 failed.*as in write-fails@create/jobs/part-0\n.*too little time to repeat`},
	} {
		t.Run(name, func(t *testing.T) {
			runs := 0
			deadlineOf = func(*testing.T) (time.Time, bool) { return time.Now(), runs >= c.runs }
			s := retrying(correct, "write-fails")
			operator := s.Operator
			s.Operator = func(t testing.TB, k *Case) {
				runs++
				operator(t, k)
			}
			s.Check = func(t testing.TB, _ *Case) {
				if c.isBug && runs > undisturbedRuns {
					t.Error("bug")
				}
			}
			report, failed, err := s.explore(t)
			assert.Regexp(t, "(?s)"+c.want, fmt.Sprintf("%t %v %s", failed, err, report))
			assert.Equal(t, c.runs, runs)
		})
	}
}
