package simtest_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/workload"
)

// A logBook keeps what a test logs.
type logBook struct {
	testing.TB
	text strings.Builder
}

func (b *logBook) Log(args ...any) { fmt.Fprintln(&b.text, args...) }

// pinnedBesideFiles returns a Job that must run on the node nas, beside a pod with the label app=files.
func pinnedBesideFiles() *job.Job {
	j := job.New("backup", "app")
	j.Spec.Template.Spec.NodeSelector = map[string]string{"kubernetes.io/hostname": "nas"}
	j.Spec.Template.Spec.Affinity = &pod.Affinity{PodAffinity: &pod.PodAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []pod.PodAffinityTerm{{
		TopologyKey:   "kubernetes.io/hostname",
		LabelSelector: &jobsim.LabelSelector{MatchLabels: map[string]string{"app": "files"}},
	}}}}
	return j
}

func TestRunJobSaysWhatItAssumesAboutTheCluster(t *testing.T) {
	book := &logBook{TB: t}
	r := simtest.RunJob(book, pinnedBesideFiles(), workload.Succeed())
	assert.Equal(t, job.Complete, r.Status)
	for _, text := range []string{book.text.String(), r.String()} {
		assert.Contains(t, text, "a node named nas")
		assert.Contains(t, text, "application with the labels app=files")
	}
}

func TestExploreAssumesTheClusterOfRunJob(t *testing.T) {
	simtest.Explore(t, pinnedBesideFiles(), workload.Succeed(), func(t testing.TB, r sim.Result) {
		assert.Equal(t, job.Complete, r.Status)
	}, explore.Named("drain")...)
}

func TestNewClusterWaitsForTheNamedNode(t *testing.T) {
	book := &logBook{TB: t}
	j := pinnedBesideFiles()
	c := simtest.New(book, sim.Config{Workload: workload.Succeed()}, j)
	assert.Empty(t, book.text.String())

	require.NoError(t, c.RunFor(5*time.Minute))
	require.NoError(t, c.AddNode(sim.Node{Name: "nas"}))
	require.NoError(t, c.RunFor(5*time.Minute))
	require.NoError(t, c.SetNeighbor(pod.Neighbor{Kind: "Deployment", Name: "files", Labels: map[string]string{"app": "files"}}, true))
	require.NoError(t, c.Run())
	assert.GreaterOrEqual(t, c.Result("default", j.Name).Duration, 10*time.Minute)
}
