package sim_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/sim"
)

// The cluster forgets most of these objects, but keeps their events.
func TestEventsOnAgreesWithEvents(t *testing.T) {
	elsewhere := job.New("a", "app:1")
	elsewhere.Namespace = "other"
	c := newCluster(t, sim.Config{KeepRemoved: 1}, elsewhere)
	for _, name := range []string{"a", "b", "a", "c"} {
		require.NoError(t, c.Create(job.New(name, "app:1").WithCompletions(3).WithTTLSecondsAfterFinished(0)))
		require.NoError(t, c.Run())
	}
	require.NotEmpty(t, c.Events(""))
	for _, event := range c.Events("") {
		about := event.InvolvedObject
		want := slices.DeleteFunc(c.Events(about.Namespace), func(e jobsim.Event) bool {
			return e.InvolvedObject.Kind != about.Kind || e.InvolvedObject.Name != about.Name
		})
		assert.Equal(t, want, c.EventsOn(about.Kind, about.Namespace, about.Name))
	}
	assert.Empty(t, c.EventsOn("Job", "default", ""))
	assert.Empty(t, c.EventsOn("Pod", "default", "a"))
}
