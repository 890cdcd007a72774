package forecast_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/forecast"
)

// This file tests what the report says about the pods of a Job that was suspended before they got ready.

// stoppedByKueue returns a Job that Kueue stopped after 75s. Its deleted pod has the given event.
func stoppedByKueue(j testJob, reason, message string) string {
	name := cmp.Or(j.name, "j")
	return withTimeoutOfKueue(j) + podCreated(name, name+"-a", 0) + event("Pod/"+name+"-a/main", reason, message, 1) + "type: Warning\n" +
		event("Job/"+name, "SuccessfulDelete", "Deleted pod: "+name+"-a", 75)
}

func withTimeoutOfKueue(j testJob) string {
	name := cmp.Or(j.name, "j")
	j.meta, j.spec, j.status = inQueue, "suspend: true", condition("Suspended", "JobSuspended", 75)
	return j.yaml() + event("Job/"+name, "Stopped", "Exceeded the PodsReady timeout default/job-"+name+"-3fa91", 75)
}

func refusedByQuota(name, quota string, seconds int) string {
	message := fmt.Sprintf(`Error creating: pods "%s-x7k2p" is forbidden: exceeded quota: %s, requested: pods=1, used: pods=3, limited: pods=3`, name, quota)
	return event("Job/"+name, "FailedCreate", message, seconds)
}

func TestTroubleBeforeASuspension(t *testing.T) {
	const deletedPod = "The Job controller deleted pod j-a with its logs. Its events "
	const refused = "Before it was suspended, the API server refused to create its pods: "
	stopped := func(reason, message string) string { return stoppedByKueue(testJob{}, reason, message) }
	lacksSecret, healthy := stopped("Failed", noSecret), stopped("Started", "")
	killed := func(container string) string {
		return event("Pod/j-a/"+container, "Killing", "Stopping container "+container, 75)
	}
	asInit := func(events string) string {
		return strings.ReplaceAll(events, "spec.containers", "spec.initContainers")
	}
	secondPod := func(reason, message string) string {
		return podCreated("j", "j-b", 0) + event("Pod/j-b/main", reason, message, 1) + "type: Warning\n" + event("Job/j", "SuccessfulDelete", "Deleted pod: j-b", 75)
	}

	for name, test := range map[string]struct {
		input string
		want  string // the report's only sentence about earlier trouble, or "" if it has none
	}{
		"no Secret":    {lacksSecret, deletedPod + "end with Failed: " + noSecret},
		"no image":     {stopped("Failed", `Failed to pull image "app": not found`), deletedPod + "end with Failed: Failed to pull"},
		"no volume":    {stopped("FailedMount", "no driver"), deletedPod + "end with FailedMount: no driver"},
		"a crash loop": {stopped("BackOff", "Back-off restarting"), deletedPod + "show that container main crashed"},
		"a slow init container": {
			stoppedByKueue(testJob{podSpec: withInit}, "Scheduled", "") + asInit(event("Pod/j-a/init", "Started", "", 1)+killed("init")),
			deletedPod + "show that init container init was still running",
		},
		"refused":                 {withTimeoutOfKueue(testJob{}) + refusedByQuota("j", "q", 1), refused + `pods "j-x7k2p" is forbidden`},
		"one pod was refused":     {healthy + refusedByQuota("j", "q", 1), refused},
		"another waits for it":    {lacksSecret + secondPod("BackOff", "Back-off restarting"), deletedPod + "end with Failed"},
		"another is healthy":      {stopped("BackOff", "Back-off restarting") + secondPod("Started", ""), deletedPod + "show that container main crashed"},
		"beside a failed pod":     {stoppedByKueue(testJob{failed: 1}, "Failed", noSecret), deletedPod + "end with Failed"},
		"suspended without Kueue": {strings.Replace(lacksSecret, inQueue, "labels: {}", 1), deletedPod + "end with Failed"},

		"a healthy pod":      {input: healthy + killed("main")},
		"a mount passed":     {input: stopped("FailedMount", "no driver") + event("Pod/j-a/main", "Started", "", 20) + killed("main")},
		"a refusal passed":   {input: refusedByQuota("j", "q", -5) + stoppedByKueue(testJob{created: -10}, "Started", "")},
		"admitted again":     {input: lacksSecret + event("Job/j", "Started", "Admitted", 80)},
		"resumed":            {input: strings.Replace(lacksSecret, "suspend: true", "suspend: false", 1)},
		"it has since ended": {input: strings.Replace(lacksSecret, "type: Suspended", "type: Complete", 1)},
		"a healthy sidecar": {
			input: stoppedByKueue(testJob{podSpec: withSidecar}, "Started", "") + asInit(event("Pod/j-a/proxy", "Started", "", 1)+killed("proxy")),
		},
	} {
		t.Run(name, func(t *testing.T) {
			text := read(t, forecast.Options{Now: at(90)}, test.input).String()
			sentences := strings.Count(text, "deleted pod") + strings.Count(text, refused)
			assert.Equal(t, min(len(test.want), 1), sentences, text)
			assert.Contains(t, text, test.want)
		})
	}
}

func TestStoppedJobsShareAParagraphByTheirTrouble(t *testing.T) {
	lacksNode := func(name string) string { return stoppedByKueue(testJob{name: name}, "FailedScheduling", noCPU) }
	refused := func(name, quota string) string {
		return withTimeoutOfKueue(testJob{name: name}) + refusedByQuota(name, quota, 1)
	}
	crashes := func(name, image string) string {
		return stoppedByKueue(testJob{name: name, image: image}, "BackOff", "Back-off restarting failed container main in pod "+name+"-a_default")
	}
	var crowd strings.Builder
	for n := range 200 {
		crowd.WriteString(lacksNode(fmt.Sprint("j", n)))
	}
	for name, test := range map[string]struct {
		input string
		want  int
	}{
		"200 without a node": {crowd.String(), 1},
		"two obstacles":      {lacksNode("a") + stoppedByKueue(testJob{name: "b"}, "Failed", noSecret), 2},
		"one quota":          {refused("a", "q") + refused("b", "q"), 1},
		"two quotas":         {refused("a", "q") + refused("b", "r"), 2},
		"one program":        {crashes("a", "x") + crashes("b", "x"), 1},
		"two programs":       {crashes("a", "x") + crashes("b", "y"), 2},
	} {
		assert.Equal(t, test.want, paragraphsIn(read(t, forecast.Options{Now: at(90)}, test.input)), name)
	}
}
