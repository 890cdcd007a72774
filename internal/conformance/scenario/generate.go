package scenario

import (
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"sort"
	"time"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// Generate returns the random Job scenario for a seed. A scenario is built from optional parts called features, and
// without names the features to leave out. Each feature has its own random stream, so Shrink can remove a feature
// without changing the others. Only action times depend on earlier features, because they are chosen by running the
// partly built scenario in jobsim.
func Generate(seed uint64, without ...string) *Scenario {
	return GenerateWith(seed, nil, without...)
}

// GenerateWith is like Generate, but always includes the features named in with. Forcing a new feature into every
// scenario finds its bugs sooner.
func GenerateWith(seed uint64, with []string, without ...string) *Scenario {
	s := base(seed)
	s.With = with
	return draw(s, features, without)
}

// regenerate rebuilds the random scenario from its seed, omitting the named optional parts.
func (s *Scenario) regenerate(without []string) *Scenario {
	if s.CronJob != nil {
		return GenerateCron(s.Seed, s.With, without...)
	}
	return GenerateWith(s.Seed, s.With, without...)
}

func draw(s *Scenario, features []feature, without []string) *Scenario {
	seed := s.Seed
	s.Without = without
	for _, f := range features {
		r := &random{rand.New(rand.NewPCG(seed, hash(f.name)))}
		drawn := r.IntN(100) < f.percent && (!s.calm || r.percent(calmPercent)) || slices.Contains(s.With, f.name)
		if drawn && !slices.Contains(without, f.name) {
			s.Features = append(s.Features, f.name)
			f.draw(r, s)
		}
	}
	sort.SliceStable(s.Actions, func(i, j int) bool { return s.Actions[i].At < s.Actions[j].At })
	s.endBeforeThousandsOfPods()
	return s
}

// endBeforeThousandsOfPods shortens a scenario that has a pod failure policy and a short maximum back-off, so that it
// ends at most ten minutes after its last action. Otherwise the policy could ignore failures forever, and the Job would
// create thousands of pods. That takes minutes to test, because Kubernetes reads every pod in each sync.
func (s *Scenario) endBeforeThousandsOfPods() {
	if s.Limits.MaxPodFailureBackOff == 0 || s.Job.Spec.PodFailurePolicy == nil {
		return
	}
	var last time.Duration
	for _, a := range s.Actions {
		last = max(last, a.At)
	}
	s.Until = min(s.Until, last+10*time.Minute)
}

func hash(name string) uint64 {
	h := fnv.New64a()
	_, _ = h.Write([]byte(name)) // never fails
	return h.Sum64()
}

// base returns the minimal scenario from which random scenarios are built: a Job with one pod that succeeds.
func base(seed uint64) *Scenario {
	r := &random{rand.New(rand.NewPCG(seed, 0))}
	s := &Scenario{
		Seed:    seed,
		Job:     manifest(JobName),
		Latency: Latency{Schedule: r.below(20 * time.Millisecond), Start: r.below(200 * time.Millisecond), Spread: 50 * time.Millisecond},
		Until:   2 * time.Hour,
	}
	for range 5 {
		s.Behaviors = append(s.Behaviors, Behavior{
			Runs: []Run{{After: r.upTo(15)}, {After: r.upTo(15)}, {After: r.upTo(5)}},
			Stop: r.below(3 * time.Second),
		})
	}
	return s
}

// manifest returns a minimal Job with the given name.
func manifest(name string) *job.Job {
	return &job.Job{
		TypeMeta:   jobsim.TypeMeta{APIVersion: job.APIVersion, Kind: job.Kind},
		ObjectMeta: jobsim.ObjectMeta{Name: name, Namespace: Namespace},
		Spec: job.Spec{Template: pod.Template{Spec: pod.Spec{
			RestartPolicy: pod.RestartNever,
			Containers:    []pod.Container{{Name: "main", Image: "busybox"}},
		}}},
	}
}

// random generates the random values of a scenario.
type random struct{ *rand.Rand }

// below returns a random positive duration less than d. It has nanosecond resolution, so that unrelated
// events do not happen at the same time.
func (r *random) below(d time.Duration) time.Duration { return time.Duration(r.Int64N(int64(d-1))) + 1 }

// upTo returns a random duration of up to n seconds. Half the time, the limit is at most 3 seconds.
func (r *random) upTo(n int64) time.Duration {
	if r.IntN(2) == 0 {
		n = min(n, 3)
	}
	return r.below(time.Duration(n) * time.Second)
}

func (r *random) int32(least, most int32) *int32 {
	return new(least + r.Int32N(most-least+1))
}

func (r *random) int64(least, most int64) *int64 {
	return new(least + r.Int64N(most-least+1))
}

// percent returns true with a probability of n percent.
func (r *random) percent(n int) bool { return r.IntN(100) < n }

// oneOf returns a random element of list.
func oneOf[T any](r *random, list ...T) T { return list[r.IntN(len(list))] }

// some calls f for a random subset of s.Behaviors, which describe how the scenario's containers run and exit.
func (r *random) some(s *Scenario, f func(*Behavior)) {
	for i := range s.Behaviors {
		if r.IntN(2) == 0 {
			f(&s.Behaviors[i])
		}
	}
}
