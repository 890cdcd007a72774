package cli_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/sim"
	"github.com/jobsim/jobsim/sim/lint"
	"github.com/jobsim/jobsim/sim/load"
)

// These tests are about the sidecars that a webhook injects.

const (
	asksForVault   = "vault.hashicorp.com/agent-inject: 'true'"
	asksForOpenBao = "openbao.org/agent-inject: 'true'"
	asksForDapr    = "dapr.io/enabled: 'true'"
	vaultMayQuit   = asksForVault + ", vault.hashicorp.com/agent-enable-quit: 'true'"
	regularIstio   = "sidecar.istio.io/nativeSidecar: 'false'"
)

// annotatedPods returns a sample whose pods have the annotations. Its container runs the script, or an
// unknown program if the script is empty.
func annotatedPods(annotations, script string) sample {
	s := sample{podMetadata: "annotations: {" + annotations + "},"}
	if script != "" {
		s.container = "command: [sh, -c, '" + script + "'],"
	}
	return s
}

func TestSidecarThatNothingStops(t *testing.T) {
	for name, c := range map[string]struct {
		sample
		container string
	}{
		"Vault":                    {annotatedPods(asksForVault, ". /vault/secrets/db && ./export"), "vault-agent"},
		"OpenBao":                  {annotatedPods(asksForOpenBao, ""), "openbao-agent"},
		"Dapr and a known command": {annotatedPods(asksForDapr, "echo sent"), "daprd"},
		"Linkerd and a known command": {
			annotatedPods("linkerd.io/inject: enabled, config.linkerd.io/proxy-enable-native-sidecar: 'false'", "sleep 5"), "linkerd-proxy",
		},
		"a GET request to Vault": {annotatedPods(vaultMayQuit, "./export; curl localhost:8200/agent/v1/quit"), "vault-agent"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			c.write(t)
			outputs := assertAnswers(t, false, nil)
			assert.Regexp(t, "error: .*injected-sidecar", outputs["lint"])
			assert.Contains(t, outputs["run"], "still running container "+c.container)
			for name, output := range outputs {
				assert.NotContains(t, output, "is not simulated", name)
			}
			for _, name := range []string{"run", "sweep", "bounds", "story", "load"} {
				assert.Regexp(t, `the injected \w+ \w+ never exits`, outputs[name], name)
			}
		})
	}
}

func TestSidecarForWhichTheManifestProvides(t *testing.T) {
	with := func(s sample, edit func(*sample)) sample {
		edit(&s)
		return s
	}
	for name, s := range map[string]sample{
		"a program that may call Vault": annotatedPods(vaultMayQuit, ""),
		"a POST request":                annotatedPods(vaultMayQuit, "./export && curl -X POST localhost:8200/agent/v1/quit"),
		"flags in a variable":           annotatedPods(vaultMayQuit, "./renew; code=$?; curl $CURL_FLAGS localhost:8200/agent/v1/quit; exit $code"),
		"a POST request to Dapr":        annotatedPods(asksForDapr, "./export && curl -X POST localhost:3500/v1.0/shutdown"),
		"Vault's init container":        annotatedPods(asksForVault+", vault.hashicorp.com/agent-pre-populate-only: 'true'", ""),
		"OpenBao's init container":      annotatedPods(asksForOpenBao+", openbao.org/agent-pre-populate-only: 'true'", ""),
		"mixed prefixes":                annotatedPods(asksForOpenBao+", vault.hashicorp.com/agent-pre-populate-only: 'true'", ""),
		"an own configuration":          annotatedPods(asksForVault+", vault.hashicorp.com/agent-configmap: agent", ""),
		"a placeholder":                 annotatedPods(asksForVault+", vault.hashicorp.com/agent-pre-populate-only: '${INIT_ONLY}'", ""),
		"a controller that stops it":    annotatedPods(asksForVault+", pod.kubernetes.io/sidecars: vault-agent", ""),
		"a native sidecar":              annotatedPods(asksForDapr+", dapr.io/enable-native-sidecar: 'true'", "echo sent"),
		"a program that may kill it":    with(annotatedPods(asksForVault, ""), func(s *sample) { s.pod = "shareProcessNamespace: true," }),
		"a script that kills it":        with(annotatedPods(asksForVault, "./export && pkill vault"), func(s *sample) { s.pod = "shareProcessNamespace: true," }),
		"a container of its name":       with(annotatedPods(asksForVault, ""), func(s *sample) { s.helpers = "{name: vault-agent, image: vault}" }),
		"an ignored error":              with(annotatedPods(asksForVault, ""), func(s *sample) { s.metadata = ignoring(lint.InjectedSidecar) }),
		"an ignored note":               with(annotatedPods(asksForDapr, ""), func(s *sample) { s.metadata = ignoring(lint.InjectedSidecar) }),
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			s.write(t)
			for name, output := range assertAnswers(t, true, nil) {
				assert.NotContains(t, output, "injected", name)
			}
		})
	}
}

func TestEveryCommandStatesTheAssumptionAboutASidecar(t *testing.T) {
	for assumption, s := range map[string]sample{
		"the program stops the Dapr sidecar":    annotatedPods(asksForDapr, ""),
		"the program stops the Istio proxy":     annotatedPods(regularIstio, ""),
		"the pod gets no Istio proxy":           annotatedPods(regularIstio, "echo sent"),
		"the Linkerd proxy is a native sidecar": annotatedPods("linkerd.io/inject: enabled", ""),
	} {
		t.Run(assumption, func(t *testing.T) {
			t.Chdir(t.TempDir())
			s.write(t)
			outputs := assertAnswers(t, true, nil)
			for _, name := range []string{"lint", "gate", "run", "sweep", "bounds", "cron"} {
				assert.Contains(t, outputs[name], "jobsim assumes that "+assumption, name)
			}
			isNative := strings.Contains(assumption, "native")
			assert.Equal(t, !isNative, strings.Contains(outputs["lint"], "note: job default/pi: injected-sidecar"), outputs["lint"])
		})
	}
}

func TestPlainPodGetsAWarningInsteadOfASidecar(t *testing.T) {
	status, _, stderr := clitest.OnFile(t, "{apiVersion: v1, kind: Pod, metadata: {name: a, annotations: {"+asksForVault+"}}, "+
		"spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}", "run")
	assert.Zero(t, status, stderr)
	assert.Contains(t, stderr, "jobsim assumes that the pod gets no Vault agent")
}

func TestNoWorkloadEndsAnInjectedAgent(t *testing.T) {
	t.Chdir(t.TempDir())
	annotatedPods(asksForVault, "").write(t)
	for _, line := range []string{"succeed", "fail"} {
		_, output := outcomeOf("run in.yaml --until 1h --do " + line)
		assert.Contains(t, output, "1 active, 0 succeeded, 0 failed", line)
	}

	status, stdout, stderr := clitest.Invoke("choose", "in.yaml", "--want", "0.5", "--runs", "10", "--do", "10% fail else succeed after 1m")
	assert.Equal(t, 1, status, stderr)
	assert.Contains(t, stdout, "no limit helps with this cause: the injected Vault agent never exits")
}

func TestInjectedAgentBlocksLaterRuns(t *testing.T) {
	t.Chdir(t.TempDir())
	s := annotatedPods(asksForVault, "")
	s.cron = "concurrencyPolicy: Forbid,"
	s.write(t)
	_, output := outcomeOf("cron cron.yaml --for 5h")
	assert.Contains(t, output, "runs at 1 of 5 scheduled times, and 0 Jobs complete")

	s.write(t, asksForVault, asksForVault+", vault.hashicorp.com/agent-pre-populate-only: 'true'")
	_, output = outcomeOf("cron cron.yaml --for 5h")
	assert.Contains(t, output, "runs at 5 of 5 scheduled times")
}

func TestIgnoredSidecarOfACronJob(t *testing.T) {
	ignore := ignoring(lint.InjectedSidecar)
	for place, edit := range map[string][]string{
		"the CronJob":      {" name: pi}", ignore + " name: pi}"},
		"its Job template": {"jobTemplate: {", "jobTemplate: {metadata: {" + ignore + "}, "},
	} {
		t.Run(place, func(t *testing.T) {
			t.Chdir(t.TempDir())
			s := annotatedPods(asksForVault+", "+asksForDapr, "")
			s.cron = "suspend: false,"
			s.write(t, edit...)
			for name, output := range assertAnswers(t, true, nil) {
				assert.NotContains(t, output, "injected", name)
			}
			_, stdout, stderr := clitest.Invoke("sweep", "in.yaml", "--do", "10% fail", "--runs", "10", "-o", "json")
			assert.Contains(t, stdout, `"exact": 0.99`, stderr)
		})
	}
}

func TestOverlayMayRemoveASidecar(t *testing.T) {
	clitest.NeedProgram(t, "kustomize")
	const path = "/spec/template/metadata/annotations"
	patch := func(operation string) string {
		return "patches:\n- target: {kind: Job}\n  patch: |\n    - {" + operation + "}\n"
	}
	for name, c := range map[string]struct {
		overlay string
		repairs bool
	}{
		"a patch":             {patch("op: add, path: " + path + "/vault.hashicorp.com~1agent-pre-populate-only, value: 'true'"), true},
		"a common annotation": {"commonAnnotations: {vault.hashicorp.com/agent-pre-populate-only: 'true'}\n", true},
		"no annotations":      {patch("op: remove, path: " + path), true},
		"another role":        {patch("op: add, path: " + path + "/vault.hashicorp.com~1role, value: prod"), false},
		"another secret":      {patch("op: add, path: " + path + "/vault.hashicorp.com~1agent-inject-secret-db, value: db"), false},
	} {
		t.Run(name, func(t *testing.T) {
			manifest, _ := annotatedPods(asksForVault, "").files()
			clitest.InRepository(t, map[string]string{
				"base/job.yaml":           manifest,
				"base/kustomization.yaml": "resources: [job.yaml]\n",
				"prod/kustomization.yaml": "resources: [../base]\n" + c.overlay,
			})
			for _, command := range []string{"lint -R .", "whatif -R . --fail-on critical --only pull"} {
				hasPassed, output := passes(t, command)
				assert.Equal(t, c.repairs, hasPassed, "%s: %s", command, output)
			}
		})
	}
}

func TestGateBelievesJobsThatCompletedBesideAnAgent(t *testing.T) {
	cron := strings.Replace(clitest.ReadText(t, "testdata/exports/cronjob.yaml"), "template: {", "template: {metadata: {annotations: {"+asksForVault+"}}, ", 1)
	clitest.InRepository(t, map[string]string{"cronjob.yaml": cron, "jobs.yaml": clitest.ReadText(t, "testdata/exports/jobs.yaml")})
	for files, want := range map[string]bool{"cronjob.yaml": false, "cronjob.yaml jobs.yaml": true} {
		hasPassed, output := passes(t, "whatif --fail-on critical --only pull "+files)
		assert.Equal(t, want, hasPassed, output)
	}
}

func TestQuotaDoesNotRefuseAPodForItsSidecar(t *testing.T) {
	t.Chdir(t.TempDir())
	s := annotatedPods(asksForVault, "")
	s.container, s.others = "resources: {requests: {cpu: 1}},", clitest.QuotaDocument("default", "requests.cpu: 1")
	s.write(t)
	_, output := outcomeOf("run in.yaml")
	assert.Contains(t, output, "still running container vault-agent")
}

func TestDiagnoseTakesTheSidecarsFromTheExport(t *testing.T) {
	export := func(t *testing.T, s sample, until string) string {
		t.Chdir(t.TempDir())
		s.write(t)
		_, stdout, stderr := clitest.Invoke(strings.Fields("run in.yaml --until " + until + " -- get jobs,pods -o json")...)
		require.NotEmpty(t, stdout, stderr)
		return stdout
	}
	t.Run("a pod without the agent gets none", func(t *testing.T) {
		running := export(t, annotatedPods("vault.hashicorp.com/agent-inject: 'off'", ""), "2s")
		require.NoError(t, os.WriteFile("export.json", []byte(strings.ReplaceAll(running, `"off"`, `"true"`)), 0o600))
		_, stdout, stderr := clitest.Invoke("diagnose", "export.json", "--do", "succeed after 1m")
		assert.Contains(t, stdout, "the Job completes", stderr)
	})
	t.Run("a pod that the agent holds", func(t *testing.T) {
		require.NoError(t, os.WriteFile("export.json", []byte(export(t, annotatedPods(asksForVault, ""), "1h")), 0o600))
		_, output := outcomeOf("diagnose export.json")
		assert.Contains(t, output, "still running container vault-agent")
		assert.Contains(t, output, "the Job never ends")
	})
}

func TestEditedTemplateGetsANewDecision(t *testing.T) {
	t.Chdir(t.TempDir())
	annotatedPods(asksForVault, "").write(t)
	_, stdout, stderr := clitest.ShellWith(`apply -f in.yaml
run 1m
patch job pi -p '{"spec":{"suspend":true}}'
run 1m
patch job pi -p '{"spec":{"template":{"metadata":{"annotations":{"vault.hashicorp.com/agent-pre-populate-only":"true"}}}}}'
patch job pi -p '{"spec":{"suspend":false}}'
run 1m
get jobs
`)
	assert.Regexp(t, `(?m)^pi +Complete `, stdout, stderr)
}

func TestCommandsAreReadOnceForAllPods(t *testing.T) {
	const pods = 200
	t.Chdir(t.TempDir())
	allocations := func(annotations string) float64 {
		s := annotatedPods(annotations, "./export --all")
		s.spec = fmt.Sprintf("completions: %d,", pods)
		s.write(t)
		in, err := load.Files("in.yaml")
		require.NoError(t, err)
		return testing.AllocsPerRun(1, func() {
			c, err := in.Cluster(sim.Config{})
			require.NoError(t, err)
			require.NoError(t, c.RunFor(time.Hour))
			require.EqualValues(t, pods, c.Jobs("")[0].Status.Succeeded)
		})
	}
	assert.Less(t, allocations(vaultMayQuit)-allocations("a: b, c: d"), float64(2*pods))
}
