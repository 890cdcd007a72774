package whatif

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/internal/workloads/firstrun"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/workload"
)

var clusterCount = flag.Int("clusters", 4, "the number of generated clusters in TestRunningAloneKeepsTheWeaknesses")

func pickFrom[T any](rng *rand.Rand, choices ...T) T { return choices[rng.IntN(len(choices))] }

// generateCronJob returns a CronJob with one of the schedules.
func generateCronJob(rng *rand.Rand, name, image string, schedules ...string) *cronjob.CronJob {
	requests := pod.ResourceList{"cpu": pickFrom[pod.Quantity](rng, "1", "2", "3"), "memory": pickFrom[pod.Quantity](rng, "1Gi", "4Gi", "6Gi")}
	j := job.New(name, image).WithRequests(requests).WithBackoffLimit(pickFrom[int32](rng, 0, 2, 6))
	if rng.IntN(2) == 0 {
		j = j.WithActiveDeadlineSeconds(pickFrom[int64](rng, 1800, 2400))
	}
	j = labelled(annotated(j, pickFrom(rng, "1m", "9m", "18m", "28m")), "all")
	policy := pickFrom(rng, cronjob.AllowConcurrent, cronjob.ForbidConcurrent, cronjob.ForbidConcurrent, cronjob.ReplaceConcurrent)
	return cronjob.New(name, pickFrom(rng, schedules...), j).WithConcurrencyPolicy(policy)
}

// generateCluster returns a CronJob that is first due when the other CronJobs are already at work. Each node has at
// least that many CPUs. A third of the clusters have a constraint besides room.
func generateCluster(seed, cpu int) (in Input, sharesImage bool) {
	rng := rand.New(rand.NewPCG(uint64(seed), 1))
	in.Config.Workload = workload.FromManifest()
	for i := range 2 + rng.IntN(2) {
		size := pod.ResourceList{"cpu": pod.Quantity(fmt.Sprint(cpu + rng.IntN(2))), "memory": pod.Quantity(fmt.Sprint(2*cpu+rng.IntN(3), "Gi"))}
		in.Config.Nodes = append(in.Config.Nodes, sim.Node{Name: fmt.Sprint("n", i), Allocatable: size, Pods: cpu + rng.IntN(9)})
	}
	in.Objects = append(in.Objects, generateCronJob(rng, "first", "first:1", "41 * * * *", "47 * * * *"))
	sharesImage = rng.IntN(4) == 0
	var other *cronjob.CronJob
	for i := range 2 + rng.IntN(3) {
		name := fmt.Sprint("other-", i)
		image := name + ":1"
		if sharesImage {
			image = "first:1"
		}
		other = generateCronJob(rng, name, image, "*/10 * * * *", "*/20 * * * *", "5-59/15 * * * *")
		in.Objects = append(in.Objects, other)
	}
	spec := firstrun.PodSpec(other)
	switch rng.IntN(18) {
	case 0:
		terms := []pod.PodAffinityTerm{{TopologyKey: "kubernetes.io/hostname", LabelSelector: selectorOf("all")}}
		spec.Affinity = &pod.Affinity{PodAntiAffinity: &pod.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: terms}}
	case 1:
		for _, o := range in.Objects {
			firstrun.PodSpec(o).Containers[0].Extra = &pod.ExtraContainer{Ports: []pod.ContainerPort{{ContainerPort: 80, HostPort: 80}}}
		}
	case 2:
		in.Config.Quotas = []sim.PodQuota{{Pods: 2}}
	case 3:
		spec.NodeSelector = map[string]string{"kubernetes.io/hostname": "n0"}
	case 4, 5:
		other.Spec.JobTemplate.Spec.Parallelism = new(int32(3))
	}
	return in, sharesImage
}

// mostCrowdedAlone returns the generated cluster with the smallest nodes on which the first CronJob runs alone.
func mostCrowdedAlone(seed int) (in Input, sharesImage, isAlone bool) {
	for cpu := 3; cpu <= 40; cpu += 1 + cpu/8 {
		in, sharesImage = generateCluster(seed, cpu)
		s := newSubject(in) // Subject would simulate each overfull cluster
		if s.leaveOutOthers(); len(s.Objects) == 1 {
			return in, sharesImage, true
		}
	}
	return in, sharesImage, false
}

func TestRunningAloneKeepsTheWeaknesses(t *testing.T) {
	assess := func(in Input) (weaknesses, cases []string) {
		in.Extra = explore.Extra()
		r, err := in.Explore(t.Context(), explore.Search{Disruptions: explore.All(), Workers: 1}, nil)
		require.NoError(t, err)
		require.NoError(t, r.Assess(t.Context()))
		weaknesses = legible.Each(r.Weaknesses, func(w Weakness) string { return fmt.Sprint(w.Kind, w.Serious, w.Critical) })
		for _, c := range r.Cases {
			// SIGTERM to a pod of another Job adds the variant ignore-sigterm, which then has the same summary.
			name := strings.NewReplacer(":job=first", "", "+ignore-sigterm", "").Replace(c.Case)
			cases = append(cases, name+": "+c.Summary)
		}
		return weaknesses, slices.Compact(cases)
	}
	alone := 0
	for seed := range *clusterCount {
		in, sharesImage, isAlone := mostCrowdedAlone(seed)
		if !isAlone { // whatif runs the full simulation
			continue
		}
		alone++
		weaknesses, cases := assess(in)
		// With a fault, whatif leaves out no run of another CronJob. This fault is over before the first run.
		in.Config.Faults = []sim.Fault{{Component: sim.ComponentJobController, Until: time.Second}}
		wantWeaknesses, wantCases := assess(in)
		assert.Equal(t, wantWeaknesses, weaknesses, "the weaknesses of seed %d", seed)
		if !sharesImage { // otherwise a failed pull harms only a Job that runs alone
			assert.Equal(t, wantCases, cases, "the cases of seed %d", seed)
		}
	}
	t.Logf("The CronJob ran alone in %d of %d clusters.", alone, *clusterCount)
	assert.Positive(t, alone)
}
