package conformance

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	utilrand "k8s.io/apimachinery/pkg/util/rand"

	"github.com/jobsim/jobsim/internal/conformance/kube"
	"github.com/jobsim/jobsim/internal/conformance/scenario"
	"github.com/jobsim/jobsim/job"
)

// Kubernetes may give a pod the name of a deleted pod, or of a pod in another namespace. The trace must not show that.
func TestTraceDoesNotDependOnRepeatedPodNames(t *testing.T) {
	const pods, repeatingSeed = 20, 16044
	t.Cleanup(func() { utilrand.Seed(time.Now().UnixNano()) })
	utilrand.Seed(repeatingSeed)
	first, second := nameSuffixes(pods), nameSuffixes(pods)
	require.Contains(t, second, first[2], "the seed must repeat a name")

	for name, actions := range map[string][]scenario.Action{
		"in another namespace": {{At: time.Minute, Verb: scenario.Create, N: 1, Job: 1}},
		"after a deletion": {
			{At: time.Minute, Verb: scenario.DeleteBackground},
			{At: 2 * time.Minute, Verb: scenario.Create},
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := simple()
			s.Job.Spec.Parallelism = new(int32(pods))
			other := *s.Job
			other.Namespace = scenario.OtherNamespace
			s.More = []*job.Job{&other}
			s.Actions = actions

			want := kube.Play(t, s, kube.Plan{})
			require.Equal(t, 2*pods, want.Created())
			utilrand.Seed(repeatingSeed)
			require.Empty(t, scenario.Diff(kube.Play(t, s, kube.Plan{}), want))
		})
	}
}

// nameSuffixes draws the random parts of n names, as the API server does.
func nameSuffixes(n int) []string {
	suffixes := make([]string, n)
	for i := range suffixes {
		suffixes[i] = utilrand.String(5)
	}
	return suffixes
}
