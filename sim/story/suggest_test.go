package story_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/story"
)

// Complete suggests commands, resource types and object names. After a type, it suggests only objects of that type.
func TestComplete(t *testing.T) {
	s := &story.Session{}
	for _, command := range []string{"cluster names=numbered nodes=node-1", "do succeed", "job pi", "cronjob tick '* * * * *'", "run 1s"} {
		_, err := s.Do(t.Context(), command)
		require.NoError(t, err)
	}
	for line, want := range map[string][]string{
		"exp":                 {"expect"},
		"get pod ":            {"pi-00001"},
		"kubectl get pods ":   {"pi-00001"},
		"get pods pi-00001 p": {"pi-00001"},
		"describe po pi":      {"pi-00001"},
		"get jobs ":           {"pi"},
		"delete cj ":          {"tick"},
		"describe node ":      {"node-1"},
		"get p":               {"pods", "pod/pi-00001"},
		"get job":             {"jobs", "job/pi"},
		"logs ":               {"pi-00001", "cronjob/tick", "job/pi", "pod/pi-00001"},
		"kubectl des":         {"describe"},
		"at 5s delete jobs ":  {"pi"},
		"expect j":            {"job/pi"},
		"frob ":               nil,
	} {
		assert.Equal(t, want, s.Complete(line), line)
	}
	assert.Equal(t, []string{"pods"}, (&story.Session{}).Complete("get pod"))
}
