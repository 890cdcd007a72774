package workload

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestWhichRuleASidecarGets(t *testing.T) {
	general, own := Outcome{After: time.Hour}, Outcome{After: time.Minute}
	named := PerContainer(map[string]Workload{"proxy": own})
	rules := func(list ...ScriptRule) *Script { return &Script{Rules: list} }
	forProxy := ScriptRule{Container: "proxy", Run: own}
	for name, test := range map[string]struct {
		work       Workload
		isSelected bool
	}{
		"before a general rule":    {rules(forProxy, ScriptRule{Run: general}), true},
		"after two general rules":  {rules(ScriptRule{Run: general}, ScriptRule{Run: general}, forProxy), true},
		"after another Job's rule": {rules(ScriptRule{Run: general}, ScriptRule{Job: "other", Container: "*", Run: general}, forProxy), true},
		"after another pod's rule": {rules(ScriptRule{Run: general}, ScriptRule{Pod: "other", Container: "*", Run: general}, forProxy), true},
		"in the Else":              {&Script{Rules: []ScriptRule{{Run: general}}, Else: named}, true},
		"in its index":             {PerIndex(map[int]Workload{0: named}).Else(general), true},
		"inside its entry":         {PerContainer(map[string]Workload{"proxy": rules(ScriptRule{Run: own}, ScriptRule{Run: general})}), true},

		"only general rules":       {rules(ScriptRule{Run: general}, ScriptRule{Run: general}), false},
		"a rule for another pod":   {rules(ScriptRule{Run: general}, ScriptRule{Pod: "other", Container: "proxy", Run: own}), false},
		"in another index":         {PerIndex(map[int]Workload{1: named}).Else(general), false},
		"in a later attempt":       {Sequence(general, named), false},
		"in a rule's other branch": {rules(ScriptRule{Run: IgnoreTerm(Chance(0, named, general))}), false},
	} {
		begun, err := Start(test.work)
		require.NoError(t, err, name)
		o := begun.Run(Attempt{Job: "j", Pod: "p", Container: "proxy", Sidecar: true, Replica: 1, Run: 1, Rand: NewRand(1)})
		require.NoError(t, o.Err, name)
		assert.Equal(t, test.isSelected, o.After == own.After, name)
		assert.Equal(t, !test.isSelected, o.Assumed, name)
	}
}
