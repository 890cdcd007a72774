package job_test

import (
	"encoding/json"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/jobsim/jobsim/backoff"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
)

// FuzzReconcile passes arbitrary Jobs and pods to Reconcile. Reconcile must not panic or modify its input,
// and its Decision must be consistent. For example, one sync never both creates and deletes pods.
func FuzzReconcile(f *testing.F) {
	add := func(change func(*job.Job), now int64, words ...string) {
		j := newJob(change)
		jobJSON, err := json.Marshal(j)
		if err != nil {
			f.Fatal(err)
		}
		pods := newPods(j, words...)
		for i, p := range pods {
			p.Annotations = map[string]string{job.CompletionIndexAnnotation: strconv.Itoa(i)}
		}
		podsJSON, err := json.Marshal(pods)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(jobJSON, podsJSON, now, int32(1), 0)
	}
	add(nil, 0)
	add(parallel(3, 2), 5, "running", "failed@1", "succeeded@2")
	add(queue(5), 9, "ready", "succeeded@2")
	add(both(limit(0), deadline(3)), 4, "failed@3", "pending")
	add(suspendedJob, 4, "running")
	add(func(j *job.Job) {
		const fields = `{"spec":{"completionMode":"Indexed","completions":9,"parallelism":3,"backoffLimitPerIndex":1,"maxFailedIndexes":2,
			"successPolicy":{"rules":[{"succeededIndexes":"0-5","succeededCount":4}]},
			"podFailurePolicy":{"rules":[{"action":"FailIndex","onExitCodes":{"operator":"In","values":[1]}}]}},
			"status":{"completedIndexes":"3-4,7","failedIndexes":"8"}}`
		if err := json.Unmarshal([]byte(fields), j); err != nil {
			f.Fatal(err)
		}
	}, 5, "running", "failed@1", "succeeded@2")
	f.Add([]byte(`{}`), []byte(`[null,{}]`), int64(1), int32(1<<30), 7)
	f.Add([]byte(`{"spec":{"parallelism":-1,"completions":-9}}`), []byte(`[]`), int64(-1), int32(-1), -1)

	f.Fuzz(func(t *testing.T, jobJSON, podsJSON []byte, now int64, failures int32, expected int) {
		var j *job.Job
		var pods []*pod.Pod
		if json.Unmarshal(jobJSON, &j) != nil || json.Unmarshal(podsJSON, &pods) != nil {
			t.Skip()
		}
		o := job.Observation{
			Now: time.Unix(now, 0), Job: j, Pods: pods, PodsExpected: expected,
			Backoff: backoff.Record{Failures: failures, LastFailure: time.Unix(now/2, 0)},
		}
		before, err := json.Marshal(o)
		if err != nil {
			t.Skip() // JSON cannot encode this time
		}
		d := job.Controller{}.Reconcile(o)
		if after, err := json.Marshal(o); err != nil || string(after) != string(before) {
			t.Fatalf("the observation changed:\n%s\n%s", before, after)
		}
		if len(d.Create) > 0 && len(d.Delete) > 0 {
			t.Fatalf("%d created and %d deleted in one sync", len(d.Create), len(d.Delete))
		}
		if len(d.Create) > 500 || len(d.Release) > 500+len(pods) {
			t.Fatalf("%d created, %d released in one sync", len(d.Create), len(d.Release))
		}
		for _, p := range d.Release {
			if !p.HasFinalizer(job.TrackingFinalizer) && !slices.Contains(d.Adopt, p) {
				t.Fatalf("pod %s is released and was not held", p.Name)
			}
		}
		if d.RequeueAfter < 0 {
			t.Fatalf("requeue after %s", d.RequeueAfter)
		}
		if d.Final != nil && d.Status != nil && d.Final.Succeeded+d.Final.Failed < d.Status.Succeeded+d.Status.Failed {
			t.Fatalf("the counters go back: %+v, %+v", d.Status, d.Final)
		}
	})
}
