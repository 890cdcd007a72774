package workload

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestWhichRunsShareACheckpoint(t *testing.T) {
	saves := MustParseRun("succeed after 3h checkpoint 1h")
	savesAndFails := MustParseRun("fail after 2h checkpoint 1h")
	fails, succeeds := MustParseRun("fail after 2h"), MustParseRun("succeed after 3h")
	only := func(name string, w, others Workload) Task {
		return PerContainer(map[string]Workload{name: w}).Else(others)
	}
	for name, test := range map[string]struct {
		work     Task
		isShared bool // with the first attempt of container main, in index 0 of Job train
	}{
		"a failure and its success":          {Sequence(fails, saves), true},
		"a success and its failure":          {Sequence(succeeds, savesAndFails), true},
		"a success with a probe response":    {OnProbe(Health{}, Sequence(succeeds, savesAndFails)), true},
		"a success with a random time":       {Sequence(MustParseRun("succeed after 1h..3h"), savesAndFails), false},
		"a success shorter than the failure": {Sequence(MustParseRun("succeed after 1h"), savesAndFails), false},
		"a failure with its own checkpoint":  {Sequence(MustParseRun("fail after 2h checkpoint 5m"), saves), false},
		"an instant failure":                 {Sequence(Fail(), saves), false},
		"a hang with a failure's checkpoint": {Sequence(MustParseRun("hang after 3h"), savesAndFails), false},
		"a hang":                             {Sequence(MustParseRun("hang after 2h"), saves), false},

		"a failure and its container's success": {Sequence(fails, only("main", saves, succeeds)), true},
		"a failure and another container":       {Sequence(fails, only("other", saves, succeeds)), false},
		"a success and its container's failure": {Sequence(succeeds, only("main", savesAndFails, fails)), true},
		"a success and another container":       {Sequence(succeeds, only("other", savesAndFails, fails)), false},
		"a failure and another Job":             {PerJob(map[string]Workload{"other": saves}).Else(fails), false},
		"a success and another Job":             {PerJob(map[string]Workload{"other": savesAndFails}).Else(succeeds), false},

		"an index without a success":    {PerIndex(map[int]Workload{0: fails}).Else(saves), true},
		"an index with its own success": {PerIndex(map[int]Workload{0: Sequence(fails, succeeds)}).Else(saves), false},
		"a success and its index":       {Sequence(succeeds, PerIndex(map[int]Workload{0: savesAndFails}).Else(fails)), true},
		"a success and another index":   {PerIndex(map[int]Workload{0: succeeds}).Else(savesAndFails), false},
	} {
		script := &Script{Rules: []ScriptRule{{Job: "other", Run: saves}, {Run: test.work}}}
		for _, w := range []Workload{test.work, Func(test.work.Run), script} {
			begun, err := Start(w)
			require.NoError(t, err, name)
			o := begun.Run(Attempt{Job: "train", Container: "main", Replica: 1, Run: 1, Rand: NewRand(1)})
			require.NoError(t, o.Err, name)
			assert.Equal(t, test.isShared, o.Checkpoint == time.Hour, "%s, as %T", name, w)
		}
	}
}

func TestTakingACheckpointUsesNoRandomNumbers(t *testing.T) {
	line := MustParseRun("fail after 1h, 50% succeed after 2h checkpoint 1h else succeed after 3h checkpoint 1h")
	a := Attempt{Replica: 1, Run: 1, Rand: NewRand(1)}
	assert.Equal(t, time.Hour, line.Run(a).Checkpoint)
	assert.Equal(t, NewRand(1), a.Rand)
}

func TestARunWithoutACheckpointAllocatesNothing(t *testing.T) {
	begun, err := Start(MustParseRun("fail after 1m..2m, succeed after 1h"))
	require.NoError(t, err)
	a := Attempt{Replica: 1, Run: 1, Rand: NewRand(1)}
	assert.Zero(t, testing.AllocsPerRun(10, func() { begun.Run(a) }))
}

func TestAnIntervalReplacesOnlyTheCheckpointsThatExist(t *testing.T) {
	work := PerContainer(map[string]Workload{"saves": MustParseRun("succeed after 3h checkpoint 1h")}).Else(MustParseRun("succeed after 3h"))
	for _, every := range []time.Duration{0, time.Minute} {
		changed, err := WithCheckpointInterval(every, work)
		require.NoError(t, err)
		assert.Equal(t, every, changed.Run(Attempt{Container: "saves"}).Checkpoint)
		assert.Zero(t, changed.Run(Attempt{Container: "other"}).Checkpoint)
	}
	_, err := Start(Checkpoint(0, Succeed()))
	assert.Error(t, err)
}
