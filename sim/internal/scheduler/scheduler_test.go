package scheduler

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/apiserver"
	"github.com/jobsim/jobsim/sim/internal/events"
	"github.com/jobsim/jobsim/sim/internal/loop"
	"github.com/jobsim/jobsim/sim/internal/missing"
	"github.com/jobsim/jobsim/sim/internal/nodes"
	"github.com/jobsim/jobsim/sim/internal/policyrules"
	"github.com/jobsim/jobsim/sim/internal/store"
)

// schedule creates a pod for each selector in a cluster that has only a scheduler. It returns the
// pods after the scheduler's first attempts.
func schedule(t *testing.T, specs []nodes.Spec, selectors ...map[string]string) (pods []*pod.Pod) {
	l, s, guard := &loop.Loop{Start: time.Unix(1e9, 0), MaxSteps: 1000}, new(store.Store), new(loop.Guard)
	s.Init(l, 0)
	imports := store.NewImports(s)
	api := apiserver.New(apiserver.Options{Loop: l, Guard: guard, Store: s, Numbering: store.NewNumbering(s, imports), Imports: imports})
	budget := &loop.Budget{Loop: l, Max: math.MaxInt64, Measure: func() (objects, bytes int64) { return 0, 0 }}
	recorder := events.New(events.Options{Loop: l, Budget: budget, Objects: s.View(0), OnWrite: func(store.ChangeType, events.ID) {}})
	registry := nodes.NewRegistry(&s.Pods)
	for _, spec := range specs {
		registry.Add(spec, l.Timestamp())
	}
	registry.Recompute()
	client := api.Client("scheduler")
	New(Options{Loop: l, Pods: &s.Pods, Nodes: registry, Classes: new(policyrules.Classes), Missing: new(missing.Set), Client: client, Events: recorder.Source(client, events.Series)})

	for _, selector := range selectors {
		p := &pod.Pod{ObjectMeta: jobsim.ObjectMeta{GenerateName: "p-"}, Spec: pod.Spec{NodeSelector: selector, Containers: []pod.Container{{Name: "c", Image: "app"}}}}
		_, err := api.Create([]jobsim.Object{p})
		require.NoError(t, err)
	}
	for at, ok := l.Next(); ok && at == 0; at, ok = l.Next() {
		require.NoError(t, l.Step(guard))
	}
	for r := range s.Pods.All("") {
		pods = append(pods, r.Get())
	}
	return pods
}

func TestPodsSpreadOverTheNodes(t *testing.T) {
	pods := schedule(t, []nodes.Spec{{Name: "a"}, {Name: "b"}}, nil, nil)
	assert.ElementsMatch(t, []string{"a", "b"}, []string{pods[0].Spec.NodeName, pods[1].Spec.NodeName})
}

func TestAnUnschedulablePodNamesEachFilter(t *testing.T) {
	gpu := map[string]string{"pool": "gpu"}
	pods := schedule(t, []nodes.Spec{{Name: "a", Labels: gpu, Pods: 1}, {Name: "b"}, {Name: "c", Labels: gpu, Unschedulable: true}}, gpu, gpu)
	assert.Equal(t, "a", pods[0].Spec.NodeName)
	assert.Empty(t, pods[1].Spec.NodeName)
	assert.Contains(t, pods[1].Status.Condition(pod.Scheduled).Message,
		"0/3 nodes are available: 1 Too many pods, 1 node(s) didn't match Pod's node affinity/selector, 1 node(s) were unschedulable.")
}
