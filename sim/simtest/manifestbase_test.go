package simtest_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

// annotatedJobRunning returns a Job with an annotated run time of 40 minutes, whose container runs the script.
func annotatedJobRunning(script string) *job.Job {
	j := job.New("report", "app", "sh", "-c", script)
	j.Annotations = map[string]string{"jobsim.dev/run-time": "40m"}
	return j
}

func workloadWithRule(t *testing.T, run string) workload.Workload {
	script, err := workload.Parse("w.yaml", []byte("{apiVersion: jobsim.dev/v1alpha1, kind: Workload, rules: [{run: "+run+"}]}"))
	require.NoError(t, err)
	return script
}

func TestOnlyASuccessWithoutATimeTakesTheAnnotation(t *testing.T) {
	const annotated = 40 * time.Minute
	line := workload.MustParseRun("succeed")
	for name, c := range map[string]struct {
		work workload.Workload
		want time.Duration
	}{
		"a line":               {line, annotated},
		"an implied success":   {workload.MustParseRun("fail x2"), annotated},
		"a mapping":            {workloadWithRule(t, "{do: succeed, log: done}"), annotated},
		"only onTerm":          {workloadWithRule(t, "{onTerm: {ignore: true}}"), annotated},
		"only onProbe":         {workloadWithRule(t, "{onProbe: {}}"), annotated},
		"Succeed":              {workload.Succeed(), 0},
		"Exit":                 {workload.Exit(0), 0},
		"Default":              {workload.Default(), workload.DefaultRunTime},
		"a time of zero":       {workload.MustParseRun("succeed after 0s"), 0},
		"After":                {workload.After(time.Minute, line), time.Minute},
		"a range":              {workloadWithRule(t, "{do: succeed, after: 1m..60000000001ns}"), time.Minute},
		"a time for a mapping": {workloadWithRule(t, "{sequence: [fail, succeed], after: 1m}"), time.Minute},
		"items of a queue":     {workloadWithRule(t, "{workQueue: {items: 3, item: succeed}}"), 0},
	} {
		r := simtest.RunJob(t, annotatedJobRunning("sleep 300"), c.work)
		require.Equal(t, job.Complete, r.Status, name)
		last := r.Runs[len(r.Runs)-1]
		assert.Equal(t, c.want, (last.End - last.Start).Truncate(time.Second), name)
	}
}

func TestOnTermOverridesTheTrapOfAnAnnotatedContainer(t *testing.T) {
	for run, want := range map[string]int{"{onProbe: {}}": 7, "{onTerm: {exitCode: 9}}": 9} {
		j := annotatedJobRunning("trap 'exit 7' TERM; sleep 60 & wait")
		j.Spec.ActiveDeadlineSeconds = new(int64(600))
		r := simtest.RunJob(t, j, workloadWithRule(t, run))
		assert.Equal(t, job.Failed, r.Status, run)
		assert.Equal(t, want, r.Runs[0].ExitCode, run)
	}
}

func TestAHelperWithoutATimeOutlastsAShorterMainContainer(t *testing.T) {
	for helper, want := range map[string]time.Duration{"succeed": 40 * time.Minute, "succeed after 0s": time.Minute} {
		j := annotatedJobRunning("./work")
		spec := &j.Spec.Template.Spec
		spec.Containers = append(spec.Containers, pod.Container{Name: "helper", Image: "app"})
		run := "{containers: {" + spec.Containers[0].Name + ": succeed after 1m, '*': " + helper + "}}"
		assert.Equal(t, want+time.Second, simtest.RunJob(t, j, workloadWithRule(t, run)).Duration, helper)
	}
}
