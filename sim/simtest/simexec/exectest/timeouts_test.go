//go:build linux && (amd64 || arm64)

package exectest

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/simtest"
	"github.com/jobsim/jobsim/sim/simtest/simexec"
)

func timeoutWarning(hosts, effect string) string {
	return "Warning: Requests to " + hosts + " have no timeout. If a reply never comes, " + effect +
		". Set http.Client.Timeout, or give the Job activeDeadlineSeconds."
}

var (
	stopsSchedule = timeoutWarning("rates.example", "the CronJob may never run again")
	neverEnds     = timeoutWarning("rates.example", "the Job may never end")
)

// timeoutWarnings holds the warning for each variant of cmd/timeouts, of its manifest or of the scenario.
var timeoutWarnings = map[string]string{
	"none": stopsSchedule, "no-outage": stopsSchedule, "no-stall": stopsSchedule, "dial-only": stopsSchedule,
	"signal": stopsSchedule, "parallel": stopsSchedule, "second": stopsSchedule, "fallback": stopsSchedule,
	"Allow": neverEnds, "Job": neverEnds,
	"many": timeoutWarning("feed0.example, feed1.example, feed2.example, and 6 more", "the CronJob may never run again"),

	// Something ends the wait.
	"client": "", "client-1h": "", "context": "", "context-2h": "", "wrapped": "", "afterfunc": "", "watchdog": "",
	"select": "", "apiserver": "", "deadline": "", "pod-deadline": "", "Replace": "",

	// These are known limits: the first program can hang in a body, and the other two always end.
	"header-only":  "",
	"watchdog-30m": stopsSchedule,
	"background":   timeoutWarning("telemetry.example", "the CronJob may never run again"),
}

// timeoutScenario returns a thorough search of an hourly CronJob with Forbid, unless the variant changes that.
func timeoutScenario(t *testing.T, variant string) simtest.Scenario {
	s := simtest.Scenario{Manifest: filepath.Join(t.TempDir(), "job.yaml"), Outage: 5 * time.Minute, Thorough: true}
	policy, jobFields, podFields := "Forbid", "", ""
	switch variant {
	case "Allow", "Replace":
		policy = variant
	case "deadline":
		jobFields = "activeDeadlineSeconds: 3000,"
	case "pod-deadline":
		podFields = "activeDeadlineSeconds: 3000,"
	case "no-outage", "many":
		s.Outage, s.Thorough = 0, false
	case "no-stall":
		s.Search.Skip = []string{"stall"}
	}
	kind := "Job"
	spec := fmt.Sprintf("{%s template: {spec: {%s restartPolicy: Never, containers: [{name: main, image: app}]}}}", jobFields, podFields)
	if variant != "Job" {
		kind = "CronJob"
		spec = fmt.Sprintf("{schedule: '0 * * * *', concurrencyPolicy: %s, jobTemplate: {spec: %s}}", policy, spec)
	}
	text := fmt.Appendf(nil, "apiVersion: batch/v1\nkind: %s\nmetadata: {name: app}\nspec: %s\n", kind, spec)
	require.NoError(t, os.WriteFile(s.Manifest, text, 0o600))
	return s
}

func TestSearchForTimeouts(t *testing.T) {
	if os.Getenv("REPORT") != "timeouts" {
		t.Skip("TestRequestsWithoutATimeout runs this test, and reads its log.")
	}
	app := simexec.Build(t, "./cmd/timeouts")
	for variant := range timeoutWarnings {
		t.Run(variant, func(t *testing.T) {
			simtest.ExploreProgram(t, timeoutScenario(t, variant), func(t testing.TB) simtest.Program {
				w := app.World(t)
				w.Args = []string{variant}
				w.HTTP = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "1.25") })
				return simtest.Program{Main: w.Main}
			})
		})
	}
}

func TestRequestsWithoutATimeout(t *testing.T) {
	t.Parallel()
	cmd := exec.Command(os.Args[0], "-test.v", "-test.run=^TestSearchForTimeouts$")
	cmd.Env = append(os.Environ(), "REPORT=timeouts")
	output, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", output)

	warning := regexp.MustCompile(`Warning: Requests .*`)
	got := map[string]string{}
	for _, section := range strings.Split(string(output), "=== RUN   TestSearchForTimeouts/")[1:] {
		variant, log, _ := strings.Cut(section, "\n")
		got[variant] = strings.Join(warning.FindAllString(log, -1), "\n")
	}
	assert.Equal(t, timeoutWarnings, got)
}
