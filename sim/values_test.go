package sim_test

import (
	"encoding/json"
	"reflect"
	"strconv"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/cronjob"
	"github.com/jobsim/jobsim/internal/util/clone"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/workload"
)

// fillFields sets every field below v to a value that depends on n. It writes through the pointers, slices and maps
// that v already has, so it also changes any object that shares them. Ports have a name if n is odd.
func fillFields(v reflect.Value, n int) {
	text := strconv.Itoa(n)
	switch p := v.Addr().Interface().(type) {
	case *time.Time:
		*p = time.Unix(int64(n), 0).UTC()
		return
	case *pod.RawJSON:
		*p = pod.RawJSON(`{"a":"<` + text + `>"}`)
		return
	case *pod.Port:
		*p = []pod.Port{{Number: int32(n)}, {Name: "http" + text}}[n%2]
		return
	}
	switch v.Kind() {
	case reflect.Struct:
		for _, field := range v.Fields() {
			fillFields(field, n) // panics on an unexported field, as go-cmp does
		}
	case reflect.Pointer:
		if v.IsNil() {
			v.Set(reflect.New(v.Type().Elem()))
		}
		fillFields(v.Elem(), n)
	case reflect.Slice:
		if v.Len() == 0 {
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		}
		for i := range v.Len() {
			fillFields(v.Index(i), n)
		}
	case reflect.Map:
		if v.IsNil() {
			v.Set(reflect.MakeMap(v.Type()))
		}
		value := reflect.New(v.Type().Elem()).Elem()
		fillFields(value, n)
		v.SetMapIndex(reflect.ValueOf(text).Convert(v.Type().Key()), value)
	case reflect.String:
		v.SetString(text)
	case reflect.Bool:
		v.SetBool(n%2 == 1)
	default:
		v.SetInt(int64(n))
	}
}

func filledWith[T any](o *T, n int) *T {
	fillFields(reflect.ValueOf(o).Elem(), n)
	return o
}

func assertEqualsDecodedCopies(t *testing.T, o any) {
	t.Helper()
	fromJSON, fromYAML := reflect.New(reflect.TypeOf(o).Elem()).Interface(), reflect.New(reflect.TypeOf(o).Elem()).Interface()
	text, err := json.Marshal(o)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(text, fromJSON))
	text, err = yaml.Marshal(o)
	require.NoError(t, err)
	require.NoError(t, yaml.Unmarshal(text, fromYAML))
	for _, decoded := range []any{fromJSON, fromYAML} {
		require.Equal(t, o, decoded)
		require.Empty(t, cmp.Diff(o, decoded))
	}
}

func TestObjectsWithEveryFieldArePlainValues(t *testing.T) {
	t.Run("Job", func(t *testing.T) {
		checkPlainValue(t, func(j *job.Job) *job.Job { return j.WithSuspend(*j.Spec.Suspend) })
	})
	t.Run("CronJob", func(t *testing.T) {
		checkPlainValue(t, func(c *cronjob.CronJob) *cronjob.CronJob { return c.WithSuspend(*c.Spec.Suspend) })
	})
	t.Run("Pod", func(t *testing.T) { checkPlainValue(t, clone.Of[pod.Pod]) })
}

func checkPlainValue[T any](t *testing.T, copyOf func(*T) *T) {
	for _, n := range []int{1, 2} {
		original := filledWith(new(T), n)
		assertEqualsDecodedCopies(t, original)
		copied := copyOf(original)
		assert.Equal(t, original, copied)
		assert.False(t, cmp.Equal(original, filledWith(copied, n+1)))
		assert.Empty(t, cmp.Diff(filledWith(new(T), n), original), "a change to the copy has reached the original")
	}
}

func jobWithProbeOn(port pod.Port) *job.Job {
	j := job.New("report", "report:1")
	main := &j.Spec.Template.Spec.Containers[0]
	main.Extra = &pod.ExtraContainer{Ports: []pod.ContainerPort{{Name: "http", ContainerPort: 8080}}}
	main.LivenessProbe = &pod.Probe{HTTPGet: &pod.HTTPGetAction{Port: port}}
	return j
}

func TestSimulatedObjectsEqualTheirDecodedCopies(t *testing.T) {
	j := jobWithProbeOn(pod.Port{Name: "http"})
	for name, o := range map[string]jobsim.Object{
		"Never":     j.WithTTLSecondsAfterFinished(5),
		"OnFailure": j.WithRestartPolicy(pod.RestartOnFailure),
		"deadline":  j.WithActiveDeadlineSeconds(1),
		"Indexed":   j.WithCompletionMode(job.Indexed).WithCompletions(2).WithBackoffLimitPerIndex(0),
		"CronJob":   cronjob.New("report", "* * * * *", j).WithTimeZone("Asia/Tokyo").WithSuccessfulJobsHistoryLimit(0),
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, sim.Config{Workload: workload.MustParseRun("fail after 1500ms, succeed after 2s")})
			var revisions []jobsim.Object
			c.Watch(func(e sim.WatchEvent) { revisions = append(revisions, e.Object) })
			require.NoError(t, c.Create(o))
			require.NoError(t, c.RunFor(110*time.Second))
			require.NotEmpty(t, revisions)
			for _, revision := range revisions {
				assertEqualsDecodedCopies(t, revision)
			}
		})
	}
}

func TestUpdateComparesADecodedPortByValue(t *testing.T) {
	c := newCluster(t, sim.Config{}, jobWithProbeOn(pod.Port{Name: "http"}))
	update := func(port string) error {
		return c.UpdateJob("", "report", func(j *job.Job) {
			assert.NoError(t, json.Unmarshal([]byte(port), &j.Spec.Template.Spec.Containers[0].LivenessProbe.HTTPGet.Port))
		})
	}
	assert.NoError(t, update(`"http"`))
	assert.ErrorContains(t, update(`"admin"`), "field is immutable")
	assert.ErrorContains(t, update(`8080`), "field is immutable")
}

func TestInvalidPortNameIsNotANumber(t *testing.T) {
	for text, number := range map[string]int32{`""`: 0, `"8080"`: 8080} {
		var port pod.Port
		require.NoError(t, json.Unmarshal([]byte(text), &port))
		assert.False(t, cmp.Equal(port, pod.Port{Number: number}), text)
		assert.ErrorContains(t, jobWithProbeOn(port).Prepare(), "port: Invalid value: "+text)
		encoded, err := json.Marshal(port)
		require.NoError(t, err)
		assert.Equal(t, text, string(encoded))
	}
}

func TestReturnedObjectsShareNothingWithTheCluster(t *testing.T) {
	c := newCluster(t, sim.Config{Workload: workload.Hang()}, cronjob.New("report", "* * * * *", jobWithProbeOn(pod.Port{Number: 80})))
	require.NoError(t, c.RunFor(90*time.Second))
	stored := func() string {
		text, err := json.Marshal([]any{c.CronJobs(""), c.Jobs(""), c.Pods("")})
		require.NoError(t, err)
		return string(text)
	}
	before := stored()
	for kind, name := range map[string]string{cronjob.Kind: "report", job.Kind: c.Jobs("")[0].Name, pod.Kind: c.Pods("")[0].Name} {
		var edited jobsim.Object
		preview, err := c.DryRunUpdate(kind, "", name, func(o jobsim.Object) { edited = o })
		require.NoError(t, err)
		for source, o := range map[string]jobsim.Object{"Object": c.Object(kind, "", name), "the edit": edited, "DryRunUpdate": preview} {
			fillFields(reflect.ValueOf(o).Elem(), 7)
			require.JSONEq(t, before, stored(), "%s from %s", kind, source)
		}
	}
}
