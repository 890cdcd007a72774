package sim_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/util/clone"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// scribble zeroes the data that the values refer to. It follows pointers, slices and exported fields, and clears
// maps.
func scribble(values ...any) {
	for _, v := range values {
		scribbleOn(reflect.ValueOf(v))
	}
}

func scribbleOn(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			scribbleOn(v.Elem())
			v.Elem().SetZero()
		}
	case reflect.Slice:
		for i := range v.Len() {
			scribbleOn(v.Index(i))
			v.Index(i).SetZero()
		}
	case reflect.Map:
		v.Clear()
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).IsExported() && v.Type() != reflect.TypeFor[time.Time]() {
				scribbleOn(v.Field(i))
			}
		}
	}
}

// scribbler is a Reconciler that makes the same decisions as the Job controller, but destroys the data that it
// handles. Plan zeroes the Job and pods that it was given, and each call zeroes the results of the previous call.
type scribbler struct {
	t        *testing.T
	returned []any
	copies   []any // copies of the Job and the pods that Plan received
	settled  *int
}

func (s *scribbler) Plan(o job.Observation) job.Plan {
	scribble(s.returned...)
	s.copies = []any{clone.Of(o.Job), len(o.Pods)}
	for _, p := range o.Pods {
		s.copies = append(s.copies, clone.Of(p))
	}
	// Plan from copies, so that zeroing the Observation does not damage the returned plan.
	own := o
	own.Job = clone.Of(o.Job)
	own.Pods = nil
	for _, p := range o.Pods {
		own.Pods = append(own.Pods, clone.Of(p))
	}
	p := job.Controller{}.Plan(own)
	scribble(o.Job, o.Pods, o.Releasing)
	s.returned = []any{p.Adopt, p.Orphan, p.Delete, p.Create}
	return p
}

func (s *scribbler) Settle(o job.Observation, p job.Plan, r job.Results) job.Outcome {
	scribble(s.returned...)
	*s.settled++
	got := []any{o.Job, len(o.Pods)}
	for _, p := range o.Pods {
		got = append(got, p)
	}
	assert.Empty(s.t, cmp.Diff(s.copies, got), "Settle gets the Observation of Plan")
	out := job.Controller{}.Settle(o, p, r)
	s.returned = []any{out.Status, out.Final, out.Events, out.FinalEvents, out.Release, out.Why}
	return out
}

type cronScribbler struct {
	returned []any
	planned  *cronjob.CronJob
	t        *testing.T
}

func (s *cronScribbler) Plan(o cronjob.Observation) cronjob.Plan {
	scribble(s.returned...)
	s.planned = clone.Of(o.CronJob)
	p := cronjob.Controller{}.Plan(o)
	// Do not zero o.Jobs yet, because the plan may point to those Jobs.
	scribble(o.CronJob, o.Schedule, o.Reads.CronJob)
	s.returned = []any{p.Delete, p.Replace, p.Create}
	return p
}

func (s *cronScribbler) Settle(o cronjob.Observation, p cronjob.Plan, r cronjob.Results) cronjob.Outcome {
	scribble(s.returned...)
	assert.Empty(s.t, cmp.Diff(s.planned, o.CronJob), "Settle gets the Observation of Plan")
	out := cronjob.Controller{}.Settle(o, p, r)
	s.returned = []any{out.Status, out.Events, out.Why, r.Created, p.Create, o.Jobs} // zeroed later: the status may point into them
	return out
}

// Custom Reconcilers share no memory with the cluster. Overwriting their arguments and their earlier results does
// not change the simulation.
func TestReconcilersShareNothing(t *testing.T) {
	settled := 0
	play := func(cfg sim.Config) []string {
		cfg.Workload = workload.After(7*time.Second, workload.Chance(0.6, workload.Succeed(), workload.Fail()))
		c := newCluster(t, cfg)
		guard := sim.GuardStore(c, func(report string) { t.Error(report) })
		a := newAudit(c)
		j := job.New("work", "busybox")
		j.Spec.Completions, j.Spec.Parallelism = new(int32(6)), new(int32(3))
		j.Spec.CompletionMode = new(job.Indexed)
		require.NoError(t, c.Create(j, newCronJob("tick", "*/2 * * * *")))
		c.At(10*time.Second, func(c *sim.Cluster) error {
			return c.UpdateJob("default", "work", func(j *job.Job) { j.Spec.Suspend = new(true) })
		})
		c.At(40*time.Second, func(c *sim.Cluster) error {
			return c.UpdateJob("default", "work", func(j *job.Job) { j.Spec.Suspend = new(false) })
		})
		require.NoError(t, c.RunFor(20*time.Minute))
		guard.Compare()
		return a.lines
	}
	want := play(sim.Config{})
	got := play(sim.Config{Reconciler: &scribbler{t: t, settled: &settled}, CronJobReconciler: &cronScribbler{t: t}})
	require.Empty(t, cmp.Diff(want, got))
	require.Greater(t, settled, 10)
}

// plain wraps the Job controller so that the cluster treats it as a custom Reconciler.
type plain struct{ job.Controller }

// An Indexed Job adopts a pod without an index, and deletes it in the same sync. The controller first removes the
// finalizer that the adoption added, even though its cached pod lacks that finalizer. The pod therefore does not
// count as failed (upstream: getPodsForJob gives adopted pods the finalizer for the rest of syncJob).
func TestAPodThatIsAdoptedAndDeletedAtOnce(t *testing.T) {
	for _, test := range []struct {
		name   string
		config sim.Config
	}{
		{"the built-in reconciler", sim.Config{}},
		{"a custom reconciler", sim.Config{Reconciler: plain{}}},
		{"a lagging Job controller", sim.Config{}.WithLag(jobController, 2*time.Second)},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := newCluster(t, test.config, barePod("stray", labelled), task("indexed", manualSelector, func(j *job.Job) {
				j.Spec.CompletionMode, j.Spec.Completions, j.Spec.Parallelism = new(job.Indexed), new(int32(1)), new(int32(1))
			}))
			var deleted []string
			c.Watch(func(e sim.WatchEvent) {
				if p, ok := e.Object.(*pod.Pod); ok && p.Name == "stray" && p.DeletionTimestamp != nil {
					deleted = append(deleted, string(e.Type))
					assert.False(t, p.HasFinalizer(job.TrackingFinalizer))
				}
			})
			require.NoError(t, c.Run())
			assert.NotEmpty(t, deleted)
			s := c.Job(sim.DefaultNamespace, "indexed").Status
			assert.Equal(t, [2]int32{1, 0}, [2]int32{s.Succeeded, s.Failed})
		})
	}
}

// A caller cannot change the cluster through a pointer that it put into a Job, or through the result of WhyJob.
func TestTheStoreSharesNothing(t *testing.T) {
	c := newCluster(t, sim.Config{}, task("x", parallel(4, 1)))
	n := int32(2)
	require.NoError(t, c.UpdateJob("default", "x", func(j *job.Job) { j.Spec.Parallelism = &n }))
	n = 7
	require.NoError(t, c.RunFor(time.Second))
	assert.Equal(t, int32(2), *c.Job("default", "x").Spec.Parallelism)
	assert.Len(t, c.Pods(""), 2)

	why := c.WhyJob("default", "x")
	why[0].Reasons[0].Text = "changed"
	assert.NotEqual(t, "changed", c.WhyJob("default", "x")[0].Reasons[0].Text)
}
