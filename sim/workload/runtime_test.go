package workload

import (
	"cmp"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/util/hidden"
	"github.com/jobsim/jobsim/internal/workloads/annotation"
	"github.com/jobsim/jobsim/pod"
)

// inPod returns an attempt of the container main or init, of a pod about which the manifest says this much.
func inPod(a Attempt, about annotation.Pod) Attempt {
	about.Spec = &pod.Spec{InitContainers: []pod.Container{{Name: "init"}}, Containers: []pod.Container{{Name: "main"}}}
	a.Container, a.Replica, a.Run, a.Rand = cmp.Or(a.Container, "main"), max(1, a.Replica), 1, NewRand(0)
	hidden.Set(&a, about)
	return a
}

func TestTimeOfASuccess(t *testing.T) {
	runs := func(script string) *pod.Container { return &pod.Container{Command: []string{"sh", "-c", script}} }
	annotated, atLimit, past := annotation.Pod{RunTime: time.Hour}, annotation.Pod{IsAtLimit: true}, annotation.Pod{PastRunTime: time.Minute}
	for name, test := range map[string]struct {
		work    Workload // the line succeed by default
		attempt Attempt
		pod     annotation.Pod
		want    string
	}{
		"nothing gives a time":              {want: "exit 0"},
		"an annotation":                     {pod: annotated, want: "exit 0 after 1h0m0s"},
		"an annotation, for Succeed":        {work: Succeed(), pod: annotated, want: "exit 0"},
		"an annotation, for a failure":      {work: MustParseRun("fail"), pod: annotated, want: "exit 1"},
		"an annotation, for init":           {attempt: Attempt{Container: "init"}, pod: annotated, want: "exit 0"},
		"an annotation, for an item":        {attempt: Attempt{Item: 1}, pod: annotated, want: "exit 0"},
		"an annotation, for a later step":   {attempt: Attempt{Elapsed: time.Second}, pod: annotated, want: "exit 0"},
		"past runs":                         {pod: past, want: "exit 0 after 1m0s"},
		"past runs, for init":               {attempt: Attempt{Container: "init"}, pod: past, want: "exit 0"},
		"past runs and a longer sleep":      {attempt: Attempt{Spec: runs("sleep 90")}, pod: past, want: "exit 0 after 1m30s"},
		"past runs and a shorter sleep":     {attempt: Attempt{Spec: runs("sleep 30")}, pod: past, want: "exit 0 after 1m0s"},
		"a sleep and an unknown program":    {attempt: Attempt{Spec: runs("sleep 90; ./work")}, want: "exit 0 after 1m30s"},
		"a day's sleep and then work":       {attempt: Attempt{Spec: runs("sleep 86400; ./work")}, want: "exit 0 after 24h0m0s"},
		"a sleep of almost a day":           {attempt: Attempt{Spec: runs("sleep 86399")}, want: "exit 0 after 23h59m59s"},
		"a sleep that keeps alive":          {attempt: Attempt{Spec: runs("sleep 86400")}, want: "exit 0"},
		"an unknown program that fails":     {attempt: Attempt{Spec: runs("./work; exit 1")}, want: "exit 0"},
		"a sleep that another may end":      {attempt: Attempt{Spec: runs("sleep 90"), SharedPID: true}, want: "exit 0"},
		"a sidecar":                         {attempt: Attempt{Sidecar: true}, want: "hang"},
		"a sidecar that sleeps":             {attempt: Attempt{Sidecar: true, SharedPID: true, Spec: runs("sleep 90")}, want: "exit 0 after 1m30s"},
		"a sidecar that sleeps for a day":   {attempt: Attempt{Sidecar: true, Spec: runs("sleep 86400")}, want: "hang"},
		"a sidecar that hangs":              {attempt: Attempt{Sidecar: true, Spec: runs("sleep infinity")}, want: "hang"},
		"a sidecar with an unknown program": {attempt: Attempt{Sidecar: true, Spec: runs("./proxy; exit 1")}, want: "hang"},
		"the limit":                         {pod: atLimit, want: "exit 0 after 2s"},
		"the limit, for Succeed":            {work: Succeed(), pod: atLimit, want: "exit 0 after 2s"},
		"the limit, for a failure":          {work: Fail(), pod: atLimit, want: "exit 1"},
		"the limit, for a stated time":      {work: After(0, Succeed()), pod: atLimit, want: "exit 0"},
		"the limit and a sleep":             {attempt: Attempt{Spec: runs("sleep 1")}, pod: atLimit, want: "exit 0 after 1s"},
		"the limit, for a sidecar":          {work: Succeed(), attempt: Attempt{Sidecar: true}, pod: atLimit, want: "exit 0"},
	} {
		if test.work == nil {
			test.work = MustParseRun("succeed")
		}
		assert.Equal(t, test.want, test.work.Run(inPod(test.attempt, test.pod)).String(), name)
	}
}

func TestAnOverlaysAnnotationReplacesOnlyTheTimesOfSuccesses(t *testing.T) {
	work, err := Start(AfterUniform(time.Minute, 2*time.Minute, MustParseRun("fail, succeed")))
	require.NoError(t, err)
	run := func(a Attempt) Outcome {
		return hidden.Of(work).YieldToAnnotation().Run(inPod(a, annotation.Pod{RunTime: time.Hour}))
	}
	failure, success, ofInit := run(Attempt{}), run(Attempt{Replica: 2}), run(Attempt{Replica: 2, Container: "init"})
	assert.Less(t, failure.After, 2*time.Minute)
	assert.Equal(t, time.Hour, success.After)
	assert.True(t, hidden.Of(&success).OverridesRule)
	assert.Equal(t, 2*time.Minute, ofInit.After)

	plain := MustParseRun("succeed").Run(inPod(Attempt{}, annotation.Pod{RunTime: time.Hour}))
	assert.False(t, hidden.Of(&plain).OverridesRule)
}
