package rulescope

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestMaySucceedOnTerm(t *testing.T) {
	random := workload.AfterUniform(time.Second, time.Minute, workload.Succeed())
	quits := workload.OnTerm(workload.Termination{}, workload.Succeed())
	for name, c := range map[string]struct {
		rule workload.ScriptRule
		want bool
	}{
		"no handler":         {workload.ScriptRule{Run: random}, false},
		"a hang":             {workload.ScriptRule{Run: workload.Hang()}, false},
		"an ignored signal":  {workload.ScriptRule{Run: workload.IgnoreTerm(random)}, false},
		"exit code 1":        {workload.ScriptRule{Run: workload.OnTerm(workload.Termination{ExitCode: 1}, random)}, false},
		"exit code 0":        {workload.ScriptRule{Run: quits}, true},
		"a random time":      {workload.ScriptRule{Run: workload.OnTerm(workload.Termination{}, random)}, true},
		"a later step":       {workload.ScriptRule{Run: workload.Outcome{Next: quits}}, true},
		"a function":         {workload.ScriptRule{Run: workload.Func(quits.Run)}, true},
		"a work queue":       {workload.ScriptRule{Run: workload.WorkQueue(3, random)}, false},
		"an item that quits": {workload.ScriptRule{Run: workload.WorkQueue(3, quits)}, true},
		"a missing image":    {workload.ScriptRule{Run: workload.ImageCannotBePulled()}, false},
		"another Job":        {workload.ScriptRule{Job: "other", Run: quits}, false},
	} {
		script := &workload.Script{Rules: []workload.ScriptRule{c.rule}}
		assert.Equal(t, c.want, MaySucceedOnTerm(script, job.New("pay", "pay:1")), name)
	}
}
