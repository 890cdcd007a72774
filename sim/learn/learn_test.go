package learn_test

import (
	"bytes"
	"flag"
	"fmt"
	"io"
	"os"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/dev/nilcall"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/learn"
	"github.com/jobsim/jobsim/sim/workload"
)

var update = flag.Bool("update", false, "rewrite the files in testdata")

// podsOf runs the given number of Jobs, named as if one CronJob had created them, and returns the remaining pods.
func podsOf(t testing.TB, work workload.Workload, seed uint64, jobs int, edit func(*job.Job)) []*pod.Pod {
	t.Helper()
	c, err := sim.New(sim.Config{Workload: work, Seed: seed, KeepRemoved: -1})
	require.NoError(t, err)
	for i := range jobs {
		j := job.New(fmt.Sprintf("pi-%08d", 29_000_000+i), "perl:5.34")
		j.Spec.Template.Spec.Containers[0].Name = "main"
		edit(j)
		require.NoError(t, c.Create(j))
	}
	require.NoError(t, c.Run())
	return all(c)
}

func all(c *sim.Cluster) (pods []*pod.Pod) {
	for _, o := range c.Objects("Pod", "") {
		pods = append(pods, o.(*pod.Pod))
	}
	return pods
}

func never(*job.Job) {}

func onFailure(j *job.Job) {
	j.Spec.Template.Spec.RestartPolicy = pod.RestartOnFailure
	j.Spec.BackoffLimit = new(int32(1000))
}

// The learned 95% confidence intervals contain the true parameters of the workload for about 95 of 100 seeds.
func TestFindsAKnownWorkloadAgain(t *testing.T) {
	slow.Test(t)
	work := workload.Chance(0.4,
		workload.AfterUniform(2*time.Second, 32*time.Second, workload.Succeed()),
		workload.Chance(0.7, workload.AfterUniform(0, 10*time.Second, workload.Fail()), workload.OOMKilled()))
	const seeds = 100
	for name, edit := range map[string]func(*job.Job){"Never": never, "OnFailure": onFailure} {
		var failure, oom, median, p90, separated int
		for seed := range uint64(seeds) {
			m := learn.From(podsOf(t, work, seed, 60, edit))
			require.Len(t, m.Rules, 1)
			r := m.Rules[0]
			if len(r.Stretches) > 1 {
				separated++
				continue
			}
			s := r.Stretches[0]
			failure += within(s.Odds().Low, 0.6, s.Odds().High)
			require.Len(t, s.Ends, 3)
			require.Zero(t, s.Ends[0].ExitCode)
			for i, e := range s.Ends[1:] {
				require.Equal(t, []int32{1, 137}[i], e.ExitCode)
			}
			kills := learn.Attempt{Runs: len(s.Ends[1].Times) + len(s.Ends[2].Times), Failures: len(s.Ends[2].Times)}.Odds()
			oom += within(kills.Low, 0.3, kills.High)
			// Pod timestamps are whole seconds, so allow an error of one second.
			q := s.Ends[0].Quantile(50)
			median += within(q.Low.Seconds()-1, 17, q.High.Seconds()+1)
			q = s.Ends[1].Quantile(90)
			p90 += within(q.Low.Seconds()-1, 9, q.High.Seconds()+1)
		}
		looked := seeds - separated
		assert.LessOrEqual(t, separated, 4, "%s: attempts are alike", name)
		for what, hits := range map[string]int{"failure": failure, "OOM kill": oom, "median": median, "p90": p90} {
			assert.GreaterOrEqual(t, hits, looked-11, "%s: %s: %d of %d", name, what, hits, looked)
		}
		t.Logf("%s: of %d: failure %d, OOM kill %d, median %d, p90 %d", name, looked, failure, oom, median, p90)
	}
}

func within(low, value, high float64) int {
	if low <= value && value <= high {
		return 1
	}
	return 0
}

// Simulating a learned workload and learning from its pods recovers the original failure rate, median run
// time and exit code.
func TestWhatIsLearnedRuns(t *testing.T) {
	work := workload.Chance(0.7, workload.AfterExponential(time.Minute, workload.Succeed()), workload.Exit(3))
	first := learn.From(podsOf(t, work, 1, 300, never))
	script, err := first.Script()
	require.NoError(t, err)
	second := learn.From(podsOf(t, script, 2, 300, never))
	for _, m := range []*learn.Model{first, second} {
		require.Len(t, m.Rules, 1)
		s := m.Rules[0].Stretches[0]
		assert.Equal(t, 1, within(s.Odds().Low, 0.3, s.Odds().High))
		median := s.Ends[0].Quantile(50)
		assert.Equal(t, 1, within(median.Low.Seconds()-1, 41.6, median.High.Seconds()+1), "ln 2 of a minute: %v", median)
		assert.Equal(t, int32(3), s.Ends[1].ExitCode)
	}
}

// A pod's status shows only the last two runs of a container. Earlier failures, known only from
// restartCount, still count toward the failure rate of the generated workload.
func TestForgottenFailuresAreWritten(t *testing.T) {
	work := workload.Chance(0.2, workload.Succeed(), workload.Chance(0.5, workload.Exit(2), workload.Exit(3)))
	first := learn.From(podsOf(t, work, 1, 300, onFailure))
	require.Greater(t, first.Rules[0].Forgotten, first.Rules[0].Runs/2)
	script, err := first.Script()
	require.NoError(t, err)
	second := learn.From(podsOf(t, script, 2, 300, onFailure))
	for _, m := range []*learn.Model{first, second} {
		odds := learn.Attempt{Runs: m.Rules[0].Runs, Failures: m.Rules[0].Failures}.Odds()
		assert.Equal(t, 1, within(odds.Low, 0.8, odds.High), "%+v", odds)
	}
}

// If early and late attempts have different outcomes, the learned model describes them separately. Here attempts 1
// and 2 fail, and attempt 3 succeeds. This works with both restartPolicy Never and OnFailure.
func TestDistinguishesAttempts(t *testing.T) {
	work := workload.Sequence(workload.Exit(7), workload.Exit(7), workload.After(5*time.Second, workload.Succeed()))
	m := learn.From(podsOf(t, work, 1, 40, never))
	require.Len(t, m.Rules[0].Stretches, 2)
	text := written(t, m)
	assert.Contains(t, text, `
  run:
    attempts:
    # 80 runs, 80 failed: 100.0% (95.4% to 100.0%)
    - attempts: "1-2"
      run:
        observedRuns: 80
        do: exit 7
    # 40 runs, 0 failed: 0.0% (0.0% to 8.8%)
    - attempts: "3-"
      run:
        observedRuns: 40
        do: succeed
        # median 5s (5s to 5s), 90% within 5s (5s to 5s)
        after: 5s
`)
	pods := podsOf(t, work, 1, 40, onFailure)
	m = learn.From(pods)
	require.Len(t, m.Rules[0].Stretches, 2)
	assert.Equal(t, 40, m.Rules[0].Forgotten, "a pod shows the runs 2 and 3")
	assert.Equal(t, 80, m.Rules[0].Failures)
	script, err := m.Script()
	require.NoError(t, err)
	assert.Equal(t, len(pods), len(podsOf(t, script, 9, 40, onFailure)))
}

// If a NonIndexed Job has several completions, the order of its pods does not reveal which pods are retries.
// In an Indexed Job, attempts are counted per index.
func TestPodsSideBySide(t *testing.T) {
	parallel := func(j *job.Job) { j.Spec.Completions, j.Spec.Parallelism = new(int32(9)), new(int32(3)) }
	work := workload.After(time.Second, workload.Chance(0.8, workload.Succeed(), workload.Fail()))
	m := learn.From(podsOf(t, work, 1, 20, parallel))
	assert.Empty(t, m.Rules[0].Attempts)
	assert.Contains(t, written(t, m), "is not known: not every pod of the Job followed a failed one.")
	m = learn.From(podsOf(t, work, 1, 20, func(j *job.Job) { j.Spec.Completions = new(int32(9)) }))
	assert.Empty(t, m.Rules[0].Attempts, "one after the other, but for another completion each")
	m = learn.From(podsOf(t, work, 1, 20, func(j *job.Job) {
		parallel(j)
		j.Spec.CompletionMode = new(job.Indexed)
	}))
	require.NotEmpty(t, m.Rules[0].Attempts)
	assert.Equal(t, 180, m.Rules[0].Attempts[0].Runs)
}

// testdata/pods.json imitates kubectl's output for a real cluster. It includes a sidecar, and containers
// that were stopped from outside, are still running, or are waiting.
func TestARealClustersShape(t *testing.T) {
	data, err := os.ReadFile("testdata/pods.json")
	require.NoError(t, err)
	pods, err := learn.Read("testdata/pods.json", data)
	require.NoError(t, err)
	got := written(t, learn.From(pods))
	if *update {
		require.NoError(t, os.WriteFile("testdata/pods.workload.yaml", []byte(got), 0o644))
	}
	want, err := os.ReadFile("testdata/pods.workload.yaml")
	require.NoError(t, err)
	assert.Equal(t, string(want), got)
}

// Two snapshots of one pod are merged, even if the later snapshot comes first. Together they reveal more
// container runs than the later snapshot alone.
func TestSeveralStatesOfAPod(t *testing.T) {
	c, err := sim.New(sim.Config{Workload: workload.Sequence(workload.Exit(3), workload.Exit(4), workload.Exit(5), workload.Exit(6), workload.After(time.Hour, workload.Succeed()))})
	require.NoError(t, err)
	j := job.New("pi", "perl:5.34")
	onFailure(j)
	require.NoError(t, c.Create(j))
	require.NoError(t, c.RunFor(5*time.Second))
	early := all(c)
	require.NoError(t, c.RunFor(10*time.Minute))
	late := all(c)
	assert.Equal(t, 3, learn.From(late).Rules[0].Forgotten)
	both := learn.From(append(append([]*pod.Pod{nil}, late...), early...))
	assert.Equal(t, 1, both.Pods)
	r := both.Rules[0]
	assert.Equal(t, 4, r.Failures)
	assert.Equal(t, 1, r.Going)
	assert.Equal(t, 2, r.Forgotten, "the early state shows run 2, the late one the runs 4 and 5")
}

func TestRead(t *testing.T) {
	yaml := "apiVersion: v1\nkind: List\nitems:\n- kind: Pod\n  metadata: {name: a}\n- kind: Job\n  spec: 3\n---\nkind: Pod\nmetadata: {name: b}\n"
	pods, err := learn.Read("", []byte(yaml))
	require.NoError(t, err)
	require.Len(t, pods, 2)
	pods, err = learn.Read("", []byte("\n"+`{"kind":"PodList","items":[{"metadata":{"name":"a"}}]} {"kind":"Pod"}`))
	require.NoError(t, err)
	require.Len(t, pods, 2)
	for input, want := range map[string]string{
		"":                                  "in.json: the input has no pods: pass the output of kubectl get pods -o json",
		`{"kind":"Job"}`:                    "in.json: the input has no pods",
		`{"kind":"PodList","items":[`:       "in.json: value 1, which begins in line 1, is not valid JSON: unexpected EOF",
		`{"kind":"PodList","items":[3]}`:    "items[0]: Pod: must be an object, not a number",
		`{"kind":"Pod","spec":[]}`:          "Pod: spec: must be an object, not an array",
		"kind: Pod\nmetadata: {name: 3}":    "in.json: line 1: Pod: metadata.name: must be a string, not a number",
		"kind: Pod\nkind Pod":               "in.json: line",
		"NAME   READY   STATUS\nA   1/1 Ok": "in.json: this is a table",
	} {
		_, err := learn.Read("in.json", []byte(input))
		assert.ErrorContains(t, err, want, input)
	}
}

// FuzzRead checks that Read never panics, and that any pods it returns yield a valid workload or ErrNothing.
func FuzzRead(f *testing.F) {
	data, err := os.ReadFile("testdata/pods.json")
	require.NoError(f, err)
	f.Add(data)
	f.Add([]byte("kind: Pod\nspec: {containers: [{name: a}]}\nstatus: {containerStatuses: [{name: a, restartCount: 2000000000}]}"))
	f.Add([]byte("kind: Pod\nspec: {containers: [{name: 'p[oxy'}]}\nstatus: {containerStatuses: [{name: 'p[oxy', state: {terminated: {exitCode: 1}}}]}"))
	f.Fuzz(func(t *testing.T, data []byte) {
		pods, err := learn.Read("", data)
		if err != nil {
			return
		}
		if _, err = learn.From(pods).Script(); err != nil {
			assert.ErrorIs(t, err, learn.ErrNothing)
		}
	})
}

// Names with glob or control characters, which an API server would reject, are escaped in the generated
// workload. They neither act as patterns nor break the YAML.
func TestOddNames(t *testing.T) {
	for _, name := range []string{"p[oxy", "a*", `a\`, "a\nrules: 3", "a\x00", "a\u0085b"} {
		p := &pod.Pod{ObjectMeta: jobsim.ObjectMeta{Name: name}}
		p.Spec.Containers = []pod.Container{{Name: name}}
		p.Status.ContainerStatuses = []pod.ContainerStatus{{Name: name, State: pod.ContainerState{Terminated: &pod.ContainerStateTerminated{Reason: name}}}}
		script, err := learn.From([]*pod.Pod{p}).Script()
		require.NoError(t, err, "%q", name)
		for candidate, want := range map[string]bool{name: true, name + "b": false} {
			matches, err := path.Match(script.Rules[0].Container, candidate)
			require.NoError(t, err)
			assert.Equal(t, want, matches, "%q", candidate)
		}
	}
}

func TestNothingToLearn(t *testing.T) {
	for _, m := range []*learn.Model{nil, {}, learn.From(nil), learn.From([]*pod.Pod{{}, nil})} {
		assert.ErrorIs(t, m.WriteWorkload(&bytes.Buffer{}), learn.ErrNothing)
		_, err := m.Script()
		assert.ErrorIs(t, err, learn.ErrNothing)
	}
}

// If the pods are in several namespaces, each rule names its namespace. Rules with exact names come before
// rules with patterns.
func TestRulesInOrder(t *testing.T) {
	ended := pod.Status{ContainerStatuses: []pod.ContainerStatus{{Name: "on", State: pod.ContainerState{Terminated: &pod.ContainerStateTerminated{}}}}}
	made := func(namespace, name, owner string) *pod.Pod {
		p := &pod.Pod{ObjectMeta: jobsim.ObjectMeta{Namespace: namespace, Name: name}, Status: ended}
		p.Spec.Containers = []pod.Container{{Name: "on"}}
		if owner != "" {
			p.Labels = map[string]string{job.LegacyNameLabel: owner}
		}
		return p
	}
	m := learn.From([]*pod.Pod{made("a", "1", "x-29012345"), made("b", "2", "x-other"), made("b", "3", ""), made("a", "4", "x-29012346")})
	var got []string
	for _, r := range m.Rules {
		got = append(got, strings.Join([]string{r.Namespace, r.Job, r.Pod, r.Container, fmt.Sprint(r.Pods)}, " "))
	}
	assert.Equal(t, []string{"b x-other  on 1", "b  3 on 1", "a x-*  on 2"}, got)
	assert.Contains(t, written(t, m), `container: "on"`)
	_, err := m.Script()
	assert.NoError(t, err)
}

func written(t *testing.T, m *learn.Model) string {
	t.Helper()
	var b bytes.Buffer
	require.NoError(t, m.WriteWorkload(&b))
	_, err := workload.Parse("", b.Bytes())
	require.NoError(t, err, b.String())
	return b.String()
}

func TestNothingPanicsOnNil(t *testing.T) {
	nilcall.Package{
		Functions: map[string]any{
			"Attempt.Odds":        learn.Attempt.Odds,
			"End.Quantile":        (*learn.End).Quantile,
			"End.Quantiles":       (*learn.End).Quantiles,
			"From":                learn.From,
			"Model.Script":        (*learn.Model).Script,
			"Model.WriteWorkload": (*learn.Model).WriteWorkload,
			"Model.Warnings":      (*learn.Model).Warnings,
			"Read":                learn.Read,
			"Stretch.Odds":        (*learn.Stretch).Odds,
		},
		Handles: []string{"Model", "Stretch", "End"},
		Given:   []any{(*pod.Pod)(nil), &pod.Pod{}},
	}.Check(t)
}

// WriteWorkload does not panic on an incomplete Model that the caller built without learn.From.
func TestWriteAModelMadeByHand(t *testing.T) {
	for _, m := range []learn.Model{{}, {Rules: []learn.Rule{{}}}, {Rules: []learn.Rule{{Stretches: []learn.Stretch{{}}}}}} {
		assert.NotPanics(t, func() { _ = m.WriteWorkload(io.Discard) })
	}
}

// The generated workload has about the same share of slow runs as the observed pods, and stays under 50 lines.
func TestSlowRunsKeepTheirShare(t *testing.T) {
	for _, line := range []string{
		"99% succeed after 1m else succeed after 2h",
		"85% succeed after 50s..70s else succeed after 1h..2h",
		"succeed after exponential 1m",
	} {
		work, err := workload.ParseRun(line)
		require.NoError(t, err)
		m := learn.From(podsOf(t, work, 1, 1000, never))
		script, err := m.Script()
		require.NoError(t, err)
		seen, drawn, r := 0.0, 0.0, workload.NewRand(1)
		for _, took := range m.Rules[0].Stretches[0].Ends[0].Times {
			if took > 5*time.Minute {
				seen++
			}
		}
		for range 50 * 1000 {
			if script.Rules[0].Run.Run(workload.Attempt{Rand: r}).After > 5*time.Minute {
				drawn++
			}
		}
		assert.InDelta(t, seen, drawn/50, 4, line)
		assert.Less(t, strings.Count(written(t, m), "\n"), 50, line)
	}
}

func TestAttemptsContinueInAReplacementPod(t *testing.T) {
	start := sim.DefaultStart
	crashed := func(name string, created time.Duration, restarts int32) *pod.Pod {
		p := job.New("pi", "perl").WithRestartPolicy(pod.RestartOnFailure).NewPod(job.Creation{})
		p.Name = name
		p.CreationTimestamp = start.Add(created)
		end := &pod.ContainerStateTerminated{ExitCode: 1, StartedAt: p.CreationTimestamp, FinishedAt: p.CreationTimestamp.Add(time.Minute)}
		p.Status = pod.Status{Phase: pod.Failed, ContainerStatuses: []pod.ContainerStatus{{Name: "pi", RestartCount: restarts, State: pod.ContainerState{Terminated: end}}}}
		return p
	}
	var numbers []int
	for _, a := range learn.From([]*pod.Pod{crashed("pi-a", 0, 2), crashed("pi-b", time.Hour, 1)}).Rules[0].Attempts {
		assert.EqualValues(t, 1, a.Runs)
		numbers = append(numbers, a.Number)
	}
	assert.Equal(t, []int{1, 2, 3, 4, 5}, numbers)
}

func TestSerialPodsAreNotCalledParallel(t *testing.T) {
	serial := func(j *job.Job) { j.Spec.Completions = new(int32(3)) }
	text := written(t, learn.From(podsOf(t, workload.MustParseRun("succeed after 1m"), 1, 1, serial)))
	assert.Contains(t, text, "The attempt of 3 runs is not known: not every pod of the Job followed a failed one.")
	assert.NotContains(t, text, "side by side")
}
