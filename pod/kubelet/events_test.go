package kubelet

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim"
	"github.com/jobsim/jobsim/pod"
)

func TestNoteWords(t *testing.T) {
	p := withInits(onePod(pod.RestartNever), "setup")
	tests := []struct {
		kind                               noteKind
		container                          int
		detail, eventType, reason, message string
	}{
		{notePulling, 1, "", "Normal", "Pulling", `Pulling image "perl"`},
		{notePulled, 1, (&Run{}).pullDetail(time.Time{}), "Normal", "Pulled", `Successfully pulled image "perl" in 0s (0s including waiting). Image size: 0 bytes.`},
		{notePulled, 0, "2s (2s including waiting). Image size: 9 bytes.", "Normal", "Pulled", `Successfully pulled image "busybox:1" in 2s (2s including waiting). Image size: 9 bytes.`},
		{notePresent, 1, "", "Normal", "Pulled", `Container image "perl" already present on machine and can be accessed by the pod`},
		{notePullFailed, 1, "not found", "Warning", "Failed", `Failed to pull image "perl": not found`},
		{notePullBackOff, 1, "", "Normal", "BackOff", `Back-off pulling image "perl"`},
		{noteNeverPull, 1, "", "Warning", "ErrImageNeverPull", `Container image "perl" is not present with pull policy of Never`},
		{noteCreated, 1, "", "Normal", "Created", "Container created"},
		{noteStarted, 1, "", "Normal", "Started", "Container started"},
		{noteError, 1, "ErrImagePull", "Warning", "Failed", "Error: ErrImagePull"},
		{noteBackOff, 1, "", "Warning", "BackOff", "Back-off restarting failed container main in pod pi-x_default(u1)"},
		{noteKilling, 0, "", "Normal", "Killing", "Stopping container setup"},
		{noteDeadlineExceeded, -1, "", "Normal", "DeadlineExceeded", "Pod was active on the node longer than the specified deadline"},
	}
	for _, test := range tests {
		s := podSync{pod: p, inits: 1, size: 2}
		s.note(test.kind, test.container, test.detail)
		got := s.events[0]
		assert.Equal(t, []string{test.eventType, test.reason, test.message}, []string{string(got.Type), got.Reason, got.Message})
	}
}

func TestFieldPath(t *testing.T) {
	s := podSync{pod: withInits(onePod(pod.RestartNever), "setup"), inits: 1, size: 2}
	assert.Equal(t, "spec.initContainers{setup}", s.fieldPath(0))
	assert.Equal(t, "spec.containers{main}", s.fieldPath(1))
	assert.Empty(t, s.fieldPath(-1), "the pod as a whole")
}

// eventTexts runs the script and returns the time, reason and message of each event.
func eventTexts(t *testing.T, p *pod.Pod, s script) []string {
	r := newRunner(t, p, s)
	var texts []string
	r.onEvent = func(e jobsim.EventNote) {
		texts = append(texts, fmt.Sprintf("%v %s %s", r.now.Sub(epoch), e.Reason, e.Message))
	}
	r.play()
	return texts
}

func TestEvents(t *testing.T) {
	always := onePod(pod.RestartOnFailure)
	always.Spec.Containers[0].ImagePullPolicy = pod.PullAlways
	never := onePod(pod.RestartNever)
	never.Spec.Containers[0].ImagePullPolicy = pod.PullNever
	const present = `Pulled Container image "perl" already present on machine and can be accessed by the pod`
	tests := []struct {
		name   string
		pod    *pod.Pod
		script script
		want   []string
	}{
		{"an image on the node", onePod(pod.RestartNever), script{}, []string{
			"0s " + present, "0s Created Container created", "0s Started Container started",
		}},
		{"a pull that takes its time", onePod(pod.RestartNever), script{unpulled: true, pullTime: 1500 * time.Millisecond}, []string{
			`0s Pulling Pulling image "perl"`,
			`1.5s Pulled Successfully pulled image "perl" in 1.5s (1.5s including waiting). Image size: 0 bytes.`,
			"1.5s Created Container created", "1.5s Started Container started",
		}},
		{"Always asks the registry before each run", always, script{unpulled: true, run: ends(1, time.Second), until: 1500 * time.Millisecond}, []string{
			`0s Pulling Pulling image "perl"`,
			`0s Pulled Successfully pulled image "perl" in 0s (0s including waiting). Image size: 0 bytes.`,
			"0s Created Container created", "0s Started Container started",
			`1s Pulling Pulling image "perl"`,
			`1s Pulled Successfully pulled image "perl" in 0s (0s including waiting). Image size: 0 bytes.`,
			"1s Created Container created", "1s Started Container started",
		}},
		{"Never trusts that the image is there", never, script{unpulled: true}, []string{
			"0s " + present, "0s Created Container created", "0s Started Container started",
		}},
		{"a command that does not exist", onePod(pod.RestartNever), script{run: failsToStart}, []string{
			"0s " + present, "0s Created Container created",
			`0s Failed Error: exec: "perl1": executable file not found in $PATH`,
		}},
		{"a crash loop", onePod(pod.RestartOnFailure), script{run: ends(1, time.Second), until: 3 * time.Second}, []string{
			"0s " + present, "0s Created Container created", "0s Started Container started",
			"1s " + present, "1s Created Container created", "1s Started Container started",
			"2s BackOff Back-off restarting failed container main in pod pi-x_default(u1)",
		}},
		{"an image that is not there", onePod(pod.RestartNever), script{unpulled: true, pull: func(string, int) string { return "no such image" }, until: 9 * time.Second}, []string{
			`0s Pulling Pulling image "perl"`,
			`0s Failed Failed to pull image "perl": no such image`, "0s Failed Error: ErrImagePull",
			`1s BackOff Back-off pulling image "perl"`, "1s Failed Error: ImagePullBackOff",
		}},
		{"a ConfigMap that does not exist", onePod(pod.RestartNever), script{configError: `configmap "c" not found`, until: time.Hour}, []string{
			`0s Failed Error: configmap "c" not found`,
		}},
		{"a deadline that passes while the pod stops", withDeadline(onePod(pod.RestartNever), 5),
			script{run: hangs("main"), at: deleteAfter(3*time.Second, 30), stopTime: map[string]time.Duration{"main": 9 * time.Second}}, []string{
				"0s " + present, "0s Created Container created", "0s Started Container started",
				"3s Killing Stopping container main",
				"12s DeadlineExceeded Pod was active on the node longer than the specified deadline",
			}},
		{"a deadline", withDeadline(onePod(pod.RestartNever), 5), script{run: hangs("main"), stopTime: map[string]time.Duration{"main": time.Second}}, []string{
			"0s " + present, "0s Created Container created", "0s Started Container started",
			"5s DeadlineExceeded Pod was active on the node longer than the specified deadline",
			"5s Killing Stopping container main",
		}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			assert.Equal(t, test.want, eventTexts(t, test.pod, test.script))
		})
	}
}

func TestEventsOfWaitingContainers(t *testing.T) {
	const p, failedStart = "OnFailure: a", "128@98.5,again@50,startfailed"
	checkSyncs(t, []syncCase{
		{"a failed start delays the back-off event", p, "1@50", "128@100,again@50,startfailed", "",
			"Created(a) Failed(a); Running a:RunContainerError/1<128; sync in 1s"},
		{"the event comes with the back-off", p, failedStart, failedStart, "", "BackOff(a); Running a:CrashLoopBackOff/1<128; sync in 8.5s"},
		{"the back-off of a sidecar that succeeded is recorded once", "Never: p+ | a", "0@95,again@90 run", "0@95,again@90 run", "", "sync in 5s"},
		{"a back-off that the status does not show yet", p, "1@95,number@2", "1@95,again@90", "", "BackOff(a); Running a:CrashLoopBackOff/1<1; sync in 5s"},
		{"a pull fails again", p, "new,pullfailed@95", "new,pullfailed@100", "", "Failed(a) Failed(a); Pending a:ErrImagePull; sync in 1s"},
		{"a configuration error is recorded once", p, "new,noconfig", "new,noconfig", "", ""},
	})
}

func TestConfigErrorThatLooksLikeAStart(t *testing.T) {
	o := observe("Never: a", "new", "new,noconfig", "")
	o.Runs[0].ConfigReason = pod.ReasonContainerCreating
	d := Kubelet{}.Sync(o)
	assert.Equal(t, "Failed(a); Pending a:ContainerCreating", showDecision(o.Pod, d))
	o.Pod.Status = d.Status
	assert.Empty(t, Kubelet{}.Sync(o).Events)
}

func TestPulledEvent(t *testing.T) {
	const present, pulled = "already present on machine", "in 2s (2s including waiting). Image size: 9 bytes."
	tests := []struct{ why, shown, run, want string }{
		{"a pull for the first run", "new", "new,pulled@98", pulled},
		{"an instant pull", "new", "new,pulled@100", "in 0s (0s including waiting). Image size: 9 bytes."},
		{"a pull for a restart", "1@50", "1@50,pulled@98", pulled},
		{"a pull for an earlier run", "1@50", "1@50,pulled@0", present},
		{"a pull before a configuration error", "new,noconfig", "new,pulled@98", present},
	}
	for _, test := range tests {
		o := observe("OnFailure: a", test.shown, test.run, "")
		o.Runs[0].ImageSize = 9
		assert.Contains(t, Kubelet{}.Sync(o).Events[0].Message, test.want, test.why)
	}
}
