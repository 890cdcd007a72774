package diagnosis

import (
	"encoding/json"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/job"
	"github.com/jobsim/jobsim/pod"
	"github.com/jobsim/jobsim/sim/internal/history"
)

// exported returns a pod with one container and the given status in JSON, as an export shows it.
func exported(t *testing.T, status string) (*history.Pod, Pod) {
	p := &pod.Pod{Spec: pod.Spec{NodeName: "n", RestartPolicy: pod.RestartNever, Containers: []pod.Container{{Name: "c", Image: "app"}}}}
	p.CreationTimestamp = time.Unix(1e9, 0)
	require.NoError(t, json.Unmarshal([]byte(status), &p.Status))
	h := &history.Pod{}
	h.Observe(history.Revision{At: p.CreationTimestamp, Object: p})
	return h, Pod{Pod: p}
}

func container(state string) string {
	return `"containerStatuses": [{"name": "c", "state": {` + state + `}}]`
}

func disruptionTarget(reason, message string) string {
	return `"conditions": [{"type": "DisruptionTarget", "status": "True", "reason": "` + reason + `", "message": "` + message + `"}]`
}

func TestFailure(t *testing.T) {
	killed := container(`"terminated": {"exitCode": 137, "reason": "OOMKilled"}`)
	for name, c := range map[string]struct {
		status string
		want   Cause
	}{
		"out of memory":                      {killed, Cause{Kind: OOMKilled, Container: "c", Role: Regular, ExitCode: 137, Reason: "OOMKilled"}},
		"an eviction overrides an exit code": {killed + ", " + disruptionTarget("EvictionByEvictionAPI", ""), Cause{Kind: EvictedByAPI}},
		"rejected by the kubelet":            {`"reason": "OutOfcpu", "message": "Pod was rejected: full"`, Cause{Kind: Rejected, Reason: "OutOfcpu", Message: "full"}},
		"rejected under pressure":            {`"reason": "Evicted", "message": "Pod was rejected: disk"`, Cause{Kind: Rejected, Reason: "Evicted", Message: "disk"}},
		"evicted for its own limit":          {`"reason": "Evicted", "message": "too large"`, Cause{Kind: StorageLimit, Reason: "Evicted", Message: "too large"}},
		"evicted, and exited 0":              {disruptionTarget("TerminationByKubelet", "low"), Cause{Kind: NodePressure, Reason: "Evicted", Message: "low"}},
		"the status shows nothing":           {"", Cause{Kind: Unknown}},
	} {
		assert.Equal(t, c.want, Failure(exported(t, "{"+c.status+"}")), name)
	}
}

func TestWaitAndStateAgree(t *testing.T) {
	for state, want := range map[string]Kind{
		`"waiting": {"reason": "ErrImagePull", "message": "pull: not found"}`:     ImagePull,
		`"waiting": {"reason": "CreateContainerConfigError", "message": "root"}`:  CannotStart,
		`"waiting": {"reason": "ContainerCreating", "message": "Multi-Attach"}`:   CannotStart,
		`"waiting": {"reason": "AReasonOfAFutureRelease", "message": "whatever"}`: CannotStart,
		`"waiting": {"reason": "ContainerCreating"}`:                              Starting,
		`"running": {}`: Running,
	} {
		h, p := exported(t, "{"+container(state)+"}")
		assert.Equal(t, want, Wait(&p.Status, "").Kind, state)
		assert.Equal(t, want, State(h, p).Kind, state)
		assert.Equal(t, want == ImagePull || want == CannotStart, State(h, p).Blocks(), state)
	}
}

func TestUnfinished(t *testing.T) {
	decided := &history.Job{Conditions: []history.Condition{{Condition: job.Condition{Type: job.SuccessCriteriaMet}}}}
	for want, j := range map[Kind]Job{
		Decided:        {Job: decided},
		Finalizer:      {Job: decided, Held: HeldBy(errors.New("denied"))},
		Suspended:      {Job: &history.Job{Spec: job.Spec{Suspend: new(true)}}, Refusal: "quota"},
		FailedCreate:   {Job: &history.Job{}, Refusal: "quota"},
		AwaitsItsPods:  {Job: &history.Job{}, ActivePods: 1},
		AwaitsNextSync: {Job: &history.Job{}},
	} {
		assert.Equal(t, want, Unfinished(j).Kind)
	}
}

// The event that explains a failed pull can expire before the events that repeat.
func TestEventsOfFailedPull(t *testing.T) {
	detailed := &jobsim.Event{Reason: "Failed", Message: `Failed to pull image "app": not found`}
	short := &jobsim.Event{Reason: "Failed", Message: "Error: ImagePullBackOff"}
	assert.Equal(t, Cause{Kind: ImagePull, Reason: "Failed", Message: short.Message}, lastProblem([]*jobsim.Event{short}))
	assert.Equal(t, Cause{Kind: ImagePull, Reason: "Failed", Message: detailed.Message}, lastProblem([]*jobsim.Event{detailed, short}))
}

func TestAStartupProbeStopsAContainerAfterItsDelayAndThreshold(t *testing.T) {
	h, p := exported(t, `{"containerStatuses": [{"name": "c", "started": false, "state": {"running": {"startedAt": "2026-01-01T00:00:00Z"}}}]}`)
	p.Spec.Containers[0].StartupProbe = &pod.Probe{InitialDelaySeconds: 100, PeriodSeconds: 10, FailureThreshold: 30}
	saved := SavedPod{Pod: p, History: h}
	started := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

	assert.Empty(t, saved.Stops(started.Add(time.Minute)), "the probe has not run yet")
	stops := saved.Stops(started.Add(3 * time.Minute))
	require.Len(t, stops, 1)
	assert.Equal(t, "startup", stops[0].Detail)
	assert.Equal(t, 400*time.Second, stops[0].At.Sub(started))
}
