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

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/internal/dev/slow"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/explore"
	"github.com/jobsim/jobsim/sim/workload"
)

var randomJobs = flag.Uint64("jobs", slow.Sample(2, 8), "number of random Jobs for TestMomentsFindWhatBruteForceFinds")

func pick[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

func randomInput(r *rand.Rand) Input {
	j := job.New("j", "x").WithBackoffLimit(pick[int32](r, 0, 1, 2)).WithRestartPolicy(pick(r, pod.RestartNever, pod.RestartOnFailure)).
		WithCompletions(pick[int32](r, 1, 1, 2)).WithParallelism(pick[int32](r, 1, 2)).WithCompletionMode(pick(r, job.NonIndexed, job.Indexed))
	j = pick(r, j, j, j.WithInitContainer("init", "x"), j.WithSidecar("side", "x"))
	run := pick(r, 1, 5, 45, 120, 900)
	j = pick(r, j, j.WithActiveDeadlineSeconds(int64(4*run+pick(r, 10, 100, 400, 700))))
	j = pick(r, j, j, j.WithTTLSecondsAfterFinished(0))
	j.Spec.PodReplacementPolicy = pick(r, nil, new(job.PodReplacementPolicy("Failed")))
	j.Spec.Template.Spec.TerminationGracePeriodSeconds = new(pick[int64](r, 5, 30, 30))
	// The run times differ, because no moment lies between two pods that end in the same instant.
	work := workload.IfSidecar(workload.Hang(), workload.MustParseRun(fmt.Sprintf("succeed after %ds..%dms", run, run*1100)))
	return Input{Config: sim.Config{Workload: work, Seed: r.Uint64()}, Objects: []jobsim.Object{j}, HasWorkload: true}
}

// kinds adds the kinds of harm in a case to a set.
func kinds(set map[string]bool, c *Case) {
	for _, harm := range c.Consequences {
		if set[string(harm)] = true; harm == explore.Fails {
			set[c.Reason] = true
		}
	}
}

// targets returns everything that a disruption of that scope can hit now.
func targets(c *sim.Cluster, on explore.Scope, t explore.Target) (list []explore.Target) {
	if j := c.Job("", "j"); j == nil || j.Status.Finished() {
		return nil
	} else if on != explore.EachPod && on != explore.EachContainer {
		for _, container := range slices.Concat(j.Spec.Template.Spec.InitContainers, j.Spec.Template.Spec.Containers) {
			t.Container = container.Name
			list = append(list, t)
		}
		return list
	}
	for _, p := range c.Pods("") {
		if t.Pod, t.Node = p.Name, p.Spec.NodeName; t.Node != "" && on == explore.EachPod {
			list = append(list, t)
		}
		for _, s := range slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
			if t.Container = s.Name; s.State.Running != nil && on == explore.EachContainer {
				list = append(list, t)
			}
		}
	}
	return list
}

// points are the places in a pause between two steps.
var points = []func(pause time.Duration) time.Duration{
	func(time.Duration) time.Duration { return 0 },
	func(pause time.Duration) time.Duration { return pause / 3 },
	func(pause time.Duration) time.Duration { return pause * 2 / 3 },
	func(pause time.Duration) time.Duration { return pause - 20*time.Second },
	func(pause time.Duration) time.Duration { return pause - 3*time.Second },
	func(pause time.Duration) time.Duration { return pause - 1500*time.Millisecond },
	func(pause time.Duration) time.Duration { return pause - time.Millisecond },
}

// bruteForce applies d to every target after every step of the simulator, at several times between
// two steps, and as the first step of each instant. It returns the kinds of harm, each with one place where it occurs.
func bruteForce(t *testing.T, in Input, d explore.Disruption, suffix string) map[string]string {
	found := map[string]string{}
	var aim explore.Target
	capture := explore.Disruption{Name: "capture", Text: "-", On: explore.BeforeEachPod, Do: func(_ *sim.Cluster, t explore.Target) error { aim = t; return nil }}
	var now, next time.Duration // the times of the latest try's last step, and of the step after it
	// try reports whether the undisturbed run has that step, and whether it then has that target.
	try := func(steps, point, target int) (hasStep, hasTarget bool) {
		_, err := explore.Search{Disruptions: []explore.Disruption{capture}, Case: "capture@0s" + suffix, Run: func(trial *explore.Trial) error {
			c, _, err := in.Subject().start(trial, nil)
			require.NoError(t, err)
			aim = explore.Target{}
			require.NoError(t, c.RunUntil(func(*sim.Cluster) bool { return aim.Job != "" }))
			var at time.Duration
			hit := func(c *sim.Cluster) error {
				all := targets(c, d.On, aim)
				at, hasTarget = c.Elapsed(), target < len(all) && d.Do(c, all[target]) == nil
				return nil
			}
			if hasStep = true; point == len(points) {
				c.At(next, hit)
			} else {
				for i := 0; i < steps && !c.Settled(); i++ {
					require.NoError(t, c.Step())
				}
				now = c.Elapsed()
				next, _ = c.Next()
				if hasStep = !c.Settled(); !hasStep || point > 0 && next == c.Elapsed() {
					return nil
				} else if point > 0 {
					require.NoError(t, c.RunFor(max(0, points[point](next-c.Elapsed()))))
				}
				_ = hit(c)
			}
			outcomes, err := trial.Finish()
			require.NoError(t, err)
			outcome := newCase(explore.Result{Outcomes: outcomes}, in.Subject().spec)
			set := map[string]bool{}
			kinds(set, outcome)
			for kind := range set {
				found[kind] = fmt.Sprintf("step %d, at %s%s:\n%s", steps, at, suffix, strings.Join(outcome.Explanation, "\n"))
			}
			return nil
		}}.Explore(t.Context())
		require.NoError(t, err)
		return hasStep, hasTarget
	}
	for steps, hasStep := 0, true; hasStep; steps++ {
		for point := 0; point <= len(points) && hasStep; point++ {
			for target, hasTarget := 0, true; hasTarget; target++ {
				hasStep, hasTarget = try(steps, point, target)
			}
			if point == 0 && next == now {
				break
			}
		}
	}
	return found
}

func TestMomentsFindWhatBruteForceFinds(t *testing.T) {
	slow.Test(t)
	all := slices.DeleteFunc(explore.All(), func(d explore.Disruption) bool { return d.Name == "cron-down" })
	for seed := range *randomJobs {
		in, d := randomInput(rand.New(rand.NewPCG(seed, 0))), all[seed*2%uint64(len(all))]
		r, err := in.Explore(t.Context(), explore.Search{Disruptions: []explore.Disruption{d}}, nil)
		require.NoError(t, err)
		require.True(t, r.Exhaustive, "seed %d", seed)
		chosen := map[string]bool{}
		for _, c := range r.Cases {
			kinds(chosen, c)
		}
		plain, ignoring := bruteForce(t, in, d, ""), bruteForce(t, in, d, "+ignore-sigterm")
		for _, found := range []map[string]string{plain, ignoring} {
			for kind, where := range found {
				if !chosen[kind] {
					t.Errorf("seed %d, %s: only brute force finds %s, after %s", seed, d.Name, kind, where)
				}
			}
		}
		for kind := range chosen {
			assert.NotEmpty(t, plain[kind]+ignoring[kind], "seed %d, %s: brute force does not find %s", seed, d.Name, kind)
		}
	}
}
