package forecast_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/forecast"
	"github.com/jobsim/jobsim/sim/workload"
)

func TestOrderOfSources(t *testing.T) {
	rule := func(container string) *workload.Script {
		return &workload.Script{Rules: []workload.ScriptRule{{Container: container, Run: workload.MustParseRun("succeed after 2m")}}}
	}
	for name, test := range map[string]struct {
		command, did string
		second       bool // whether there is a second container, without a command
		withoutPods  bool
		work         workload.Workload
		status       job.ConditionType
		want         string
	}{
		"command":           {command: "sleep 10", did: "hang", withoutPods: true, status: job.Complete, want: "follows its command (exit 0 after 10s).\nOn that basis, the Job completes at 00:01:11"},
		"running command":   {command: "sleep 50; echo; sleep 50", did: "hang", status: job.Complete, want: "completes at 00:01:41"},
		"failing command":   {command: "sleep 90; exit 3", did: "hang", status: job.Failed, want: "follows its command (exit 3 after 1m30s)"},
		"assumed file":      {command: "tail -f /log", did: "hang", status: "Running", want: "(hang, assuming that /log exists"},
		"guessed time":      {command: "./work; exit 1", did: "hang", status: "Running", want: "end is unknown"},
		"overdue command":   {command: "sleep 10", did: "hang", status: job.Complete, want: "longer than its command's 10s"},
		"export first":      {command: "sleep 10", did: "fail after 20s", status: job.Failed, want: "as they have so far"},
		"rule first":        {command: "exit 1", did: "fail after 20s", work: rule("j"), status: job.Complete, want: "With this workload,"},
		"rule for another":  {command: "sleep 10", did: "fail after 20s", work: rule("other"), status: job.Failed, want: "as they have so far"},
		"rule and command":  {command: "sleep 90", did: "hang", second: true, work: rule("second"), status: job.Complete, want: "(exit 0 after 1m30s).\nThe workload describes the other containers."},
		"rule and export":   {command: "sleep 90", did: "fail after 20s", second: true, work: rule("second"), status: job.Failed, want: "container j fails with exit code 1 after about 20s"},
		"has started":       {command: "sleep 90", did: "hang", second: true, status: "Running", want: "Container second is assumed to keep running"},
		"nothing to go by":  {command: "./work", did: "hang", withoutPods: true, status: job.Complete, want: "Container j is assumed to succeed after 5s"},
		"image still stuck": {command: "sleep 10", did: "imageCannotBePulled", work: rule("other"), status: "Running", want: "If nothing changes,"},
	} {
		t.Run(name, func(t *testing.T) {
			j := job.New("j", "busybox:1").WithRestartPolicy(pod.RestartNever)
			spec := &j.Spec.Template.Spec
			spec.Containers[0].Command = []string{"sh", "-c", test.command}
			if test.second {
				spec.Containers = append(spec.Containers, pod.Container{Name: "second", Image: "busybox:1"})
			}
			c := clusterAfter(t, j, test.did, time.Minute)
			objects := slices.DeleteFunc(objectsOf(c), func(o jobsim.Object) bool { return test.withoutPods && o.GetTypeMeta().Kind == pod.Kind })
			f, err := forecast.Read(forecast.Options{Now: c.Now(), Workload: test.work, AllowUnmatched: true}, export(t, objects))
			require.NoError(t, err)
			assert.Equal(t, test.status, outcomeOf(f.Jobs[0]).Status)
			assert.Contains(t, f.String(), test.want)
		})
	}
}

func TestUnmatchedContainerIsAnErrorByDefault(t *testing.T) {
	c := clusterAfter(t, job.New("j", "busybox:1"), "hang", time.Minute)
	_, err := forecast.Read(forecast.Options{Workload: &workload.Script{}}, export(t, objectsOf(c)))
	assert.ErrorAs(t, err, new(*workload.UnmatchedError))
}

func TestWorkloadThatNeedsHistoryIsRefused(t *testing.T) {
	c := clusterAfter(t, job.New("j", "busybox:1"), "hang", time.Minute)
	for _, line := range []string{"succeed after 2h checkpoint 1h", "fail until 3m, succeed"} {
		_, err := forecast.Read(forecast.Options{Now: c.Now(), Workload: workload.MustParseRun(line)}, export(t, objectsOf(c)))
		assert.ErrorContains(t, err, `cannot use "checkpoint" or "until"`)
	}
}
