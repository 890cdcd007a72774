package workload

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/util/hidden"
)

func TestWhichAttemptGetsWhichEntry(t *testing.T) {
	codes := MustParseRun("exit 1, exit 2 x2, exit 3")
	ofOther := PerContainer(map[string]Workload{"other": Exit(8)})
	for name, test := range map[string]struct {
		work           Workload
		want           []int32 // the exit codes of the first attempts
		countsAttempts bool
	}{
		"one entry":                    {Sequence(Exit(1)), []int32{1, 1}, false},
		"two entries":                  {Sequence(Exit(1), Exit(2)), []int32{1, 2, 2}, true},
		"a line in a sequence":         {Sequence(Exit(9), codes), []int32{9, 1, 2, 2, 3, 3}, true},
		"a line in a later range":      {Attempts(Range{First: 3, Do: codes}).Else(Exit(9)), []int32{9, 9, 1, 2, 2, 3}, true},
		"one range":                    {Attempts(Range{First: 1, Do: Exit(1)}), []int32{1, 1}, true},
		"a line in a later try":        {Tries(Range{First: 2, Do: codes}), []int32{1, 2, 2, 3}, true},
		"a line in a later choice":     {Sequence(Exit(9), Exit(8), Chance(1, codes, Fail())), []int32{9, 8, 1, 2, 2, 3}, true},
		"ranges in a sequence":         {Sequence(Exit(9), Attempts(Range{First: 2, Do: codes})), []int32{9, 1, 2, 2, 3}, true},
		"two containers":               {ofOther.Else(Exit(9)), []int32{9, 9}, false},
		"a rule without the container": {&Script{Rules: []ScriptRule{{Run: ofOther}}, Else: Exit(9)}, []int32{9, 9}, false},
	} {
		work, err := Start(test.work)
		require.NoError(t, err, name)
		var got []int32
		for i := range test.want {
			got = append(got, work.Run(Attempt{Container: "main", Replica: i + 1, Run: 1, Try: 2, Rand: NewRand(0)}).ExitCode)
		}
		assert.Equal(t, test.want, got, name)
		assert.Equal(t, test.countsAttempts, hidden.Of(work).CountsAttempts(), name)
	}
}

func TestOnlyAScriptsElseCoversAnUnmatchedEntry(t *testing.T) {
	ofOther := PerContainer(map[string]Workload{"other": Exit(8)})
	for name, w := range map[string]Workload{
		"a Script without Else": &Script{Rules: []ScriptRule{{Run: ofOther}, {Job: "other", Run: Exit(9)}}},
		"another choice":        PerIndex(map[int]Workload{0: ofOther}).Else(Exit(9)),
	} {
		assert.ErrorAs(t, w.Run(Attempt{Container: "main"}).Err, new(*UnmatchedError), name)
	}
}

func TestUnusedEntriesOfALine(t *testing.T) {
	for line, want := range map[string][]string{
		"succeed, fail x2, hang":              {"attempts 2-3 (exit 1)", "attempts 4- (hang)"},
		"10% fail x1, succeed after 5m":       nil, // the first attempt has taken that success
		"succeed x1, fail, succeed":           {"sequence entry 2 (exit 1)", "sequence entry 3 (exit 0)"},
		"hang, 10% fail x1, succeed after 5m": {"sequence entry 2 (chance 0.1: exit 1; else: exit 0 after 5m0s)", "sequence entry 3 (exit 0 after 5m0s)"},
	} {
		work, err := Start(MustParseRun(line))
		require.NoError(t, err)
		work.Run(Attempt{Replica: 1, Run: 1, Rand: NewRand(0)})
		assert.Equal(t, want, work.Unused(), line)
	}
}
