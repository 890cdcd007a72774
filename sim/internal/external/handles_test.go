package external_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/sched"
)

func TestHandlesShowTheCurrentState(t *testing.T) {
	var x *sched.Pod
	var b *sched.Node
	cfg := config(func(r *sched.Round) error {
		if r.Elapsed() > 0 {
			assert.Equal(t, []*sched.Pod{x}, r.Left())
			assert.Same(t, b, r.Changed()[0])
			return nil
		}
		x = r.Arrived()[0]
		b = r.Nodes()[1]
		assert.True(t, x.Waiting())
		assert.Nil(t, x.Node())
		return r.Bind(x, b)
	})
	cfg.PriorityClasses = []sim.PriorityClass{{Name: "usual", Value: 7, GlobalDefault: true}}
	c := start(t, cfg, newJob("x", "1500m"))
	require.NoError(t, c.RunFor(time.Minute))
	assert.Equal(t, "default/x-00001", x.String())
	assert.Equal(t, "x", x.Job().Name)
	assert.EqualValues(t, 7, x.Priority())
	assert.Equal(t, []int64{1500, 0, 1}, []int64{x.Request("cpu"), x.Request("memory"), x.Request("pods")})
	assert.False(t, x.Waiting())
	assert.Same(t, b, x.Node())
	require.Len(t, b.Pods(), 1)
	assert.Same(t, x, b.Pods()[0])

	require.NoError(t, c.Run())
	assert.False(t, x.Waiting())
	assert.Nil(t, x.Node())
	assert.Empty(t, b.Pods())
}

func TestARemovedNode(t *testing.T) {
	var waiting *sched.Pod
	var a *sched.Node
	c := start(t, config(func(r *sched.Round) error {
		if r.Elapsed() > 0 {
			assert.NotSame(t, a, r.Nodes()[1], "a new node of the same name has a new handle")
			assert.False(t, r.Nodes()[1].Removed())
			return r.Bind(waiting, a)
		}
		waiting = r.Arrived()[1]
		a = r.Nodes()[0]
		return r.Bind(r.Arrived()[0], a)
	}), newJob("x", "1"), newJob("y", "1"))
	require.NoError(t, c.RunFor(time.Minute))
	assert.False(t, a.Removed())
	assert.True(t, a.Fits(waiting))
	assert.Len(t, a.Pods(), 1)

	require.NoError(t, c.RemoveNode("a"))
	require.NoError(t, c.AddNode(sim.Node{Name: "a"}))
	assert.True(t, a.Removed())
	assert.False(t, a.Fits(waiting))
	assert.False(t, a.FitsWithout(waiting))
	assert.Empty(t, a.Pods())
	assert.EqualError(t, c.Run(), "sim: at 1m0s: scheduler mine: node a has been removed or belongs to another cluster")
}

func TestFitsWithout(t *testing.T) {
	// fillNodeA returns node a and the pods x and y on it, z on node b, and large without a node.
	fillNodeA := func() (a *sched.Node, pods []*sched.Pod) {
		_, err := inFirstRound(t, func(r *sched.Round) error {
			a = r.Nodes()[0]
			pods = r.Arrived()
			_, err := r.BindGang(pods[:3], r.FirstFit)
			return err
		}, newJob("x", "1"), newJob("y", "1"), newJob("z", "1"), newJob("large", "2"))
		require.NoError(t, err)
		return a, pods
	}
	a, pods := fillNodeA()
	x, y, z, large := pods[0], pods[1], pods[2], pods[3]
	_, foreign := fillNodeA()
	for _, test := range []struct {
		name    string
		without []*sched.Pod
		want    bool
	}{
		{"no pod goes", nil, false},
		{"too few pods go", []*sched.Pod{x}, false},
		{"enough pods go", []*sched.Pod{x, y}, true},
		{"a pod counts once", []*sched.Pod{x, x}, false},
		{"a pod on another node frees no room", []*sched.Pod{x, z}, false},
		{"a waiting pod frees no room", []*sched.Pod{x, large}, false},
		{"a pod of another cluster frees no room", []*sched.Pod{x, foreign[1]}, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			assert.Equal(t, test.want, a.FitsWithout(large, test.without...))
			assert.False(t, a.Fits(large), "the question changes nothing")
		})
	}
}
