package whatif

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestWhatHasFilledTheCluster(t *testing.T) {
	wide := pay.WithCompletions(5000).WithParallelism(10)
	yearly := cronjob.New("audit", "0 5 1 12 *", pay)
	failing := workload.Outcome{After: time.Second, ExitCode: 1}
	for name, c := range map[string]struct {
		in         Input
		maxBytes   int64
		isTooLarge bool
	}{
		"the Job's work":        {in: undescribed(wide), maxBytes: 1 << 18, isTooLarge: true},
		"another Job before it": {in: undescribed(yearly, wide), maxBytes: 1 << 18},
		"retries alone":         {in: doing(wide.WithParallelism(1000).WithBackoffLimit(1e9), failing), maxBytes: 8 << 20},
	} {
		t.Run(name, func(t *testing.T) {
			c.in.Config.MaxBytes = c.maxBytes
			c.in.Config.Nodes = []sim.Node{{Name: "a", Pods: 1000}}
			r := explored(t, c.in, "drain")
			assert.False(t, r.undisturbed().completes())
			assert.Equal(t, c.isTooLarge, r.IsTooLarge(), r.undisturbed().Explanation)
		})
	}
}
