package learn

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
)

func TestOnlyABatchJobOwnsPods(t *testing.T) {
	for apiVersion, want := range map[string]key{
		"batch/v1":                  {job: "train"},
		"extensions/v1beta1":        {job: "train"},
		"":                          {job: "train"},
		"batch.volcano.sh/v1alpha1": {pod: "train-0"},
	} {
		p := &pod.Pod{ObjectMeta: jobsim.ObjectMeta{Name: "train-0", OwnerReferences: []jobsim.OwnerReference{
			{APIVersion: apiVersion, Kind: "Job", Name: "train", UID: "1", Controller: new(true)},
		}}}
		assert.Equal(t, want, keyOf(p), apiVersion)
	}
}

func TestReadSkipsPodsOfOtherGroups(t *testing.T) {
	pods, err := Read("", []byte(`{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a"}}
		{"apiVersion": "example.com/v1", "kind": "Pod", "spec": 3}
		{"apiVersion": "example.com/v1", "kind": "PodList", "items": [{"metadata": {"name": "b"}}]}`))
	require.NoError(t, err)
	require.Len(t, pods, 1)
	assert.Equal(t, "a", pods[0].Name)
}
