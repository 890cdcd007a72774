package cli_test

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdfindings"
	_ "github.com/jobsim/jobsim/internal/dev/seed"
	"github.com/jobsim/jobsim/internal/whatif"
	"github.com/jobsim/jobsim/sim/lint"
)

// overlayOperations holds operations that add a fault, remove a fault, or do neither. Each fits any CronJob of the test.
var overlayOperations = []string{
	"add JOB/activeDeadlineSeconds 60", "add JOB/activeDeadlineSeconds 3000",
	"add /spec/concurrencyPolicy Forbid", "add /spec/concurrencyPolicy Replace", "add /spec/schedule '0 0 31 2 *'",
	"add MAIN/securityContext {runAsNonRoot: true, runAsUser: 0}", "add MAIN/securityContext {runAsUser: 1000}",
	"add MAIN/command [sleep, '10']", "add MAIN/command ['sh -c', date]", "add MAIN/image 'app:'",
	"add MAIN/resources {requests: {cpu: 1}}", "add QUOTA/hard {pods: 9}", "add QUOTA/hard {requests.cpu: 4}",
	"add MAIN/env [{name: A, valueFrom: {configMapKeyRef: {name: settings, key: url}}}]",
}

// drawEdits returns the fields of a kustomization that Flux and Argo CD have too.
func drawEdits(rt *rapid.T, s sample) string {
	return s.patches(rapid.SliceOfN(rapid.SampledFrom(overlayOperations), 1, 3).Draw(rt, "operations")...) +
		rapid.SampledFrom([]string{"", "namePrefix: a-\n", "nameSuffix: -b\n"}).Draw(rt, "names")
}

// verdictsOf returns what lint and the gate find in the paths, for each overlay, or under "" for a plain manifest.
func verdictsOf(t *testing.T, paths string) map[string][]string {
	verdicts := map[string][]string{}
	add := func(overlays []string, verdict string) {
		if overlays == nil {
			overlays = []string{""}
		}
		for _, overlay := range overlays {
			overlay, _, _ = strings.Cut(overlay, ".yaml") // a deployer goes by its file and line
			verdicts[overlay] = append(verdicts[overlay], verdict)
			slices.Sort(verdicts[overlay])
		}
	}
	var findings []cmdfindings.Finding
	decodeOutput(t, "lint -o json "+paths, &findings)
	for _, f := range findings {
		add(f.Overlays, fmt.Sprint(f.Severity, " ", f.Rule, " ", f.Field))
	}
	var gate struct {
		Jobs []struct {
			Overlays   []string
			Weaknesses []whatif.Weakness
		}
	}
	decodeOutput(t, "whatif --fail-on critical --only hang -o json "+paths, &gate)
	for _, j := range gate.Jobs {
		add(j.Overlays, "checked")
		for _, w := range j.Weaknesses {
			add(j.Overlays, fmt.Sprint(w.Kind, " serious: ", w.Serious, " critical: ", w.Critical))
		}
	}
	return verdicts
}

func TestEachOverlayHasTheVerdictOfItsOutput(t *testing.T) {
	clitest.NeedProgram(t, "kustomize")
	rapid.Check(t, func(rt *rapid.T) {
		base := sample{
			cron:      rapid.SampledFrom([]string{"concurrencyPolicy: Forbid,", "concurrencyPolicy: Replace,"}).Draw(rt, "policy"),
			spec:      rapid.SampledFrom([]string{"", tooLate.spec, "activeDeadlineSeconds: 3000,"}).Draw(rt, "deadline"),
			container: tooLate.container + rapid.SampledFrom([]string{"", "", rootUser}).Draw(rt, "user"),
			others:    "---\n{apiVersion: v1, kind: ResourceQuota, metadata: {name: q}, spec: {hard: {pods: 9}}}\n",
		}
		input := files{"part/kustomization.yaml": component + base.patches(rapid.SampledFrom(overlayOperations).Draw(rt, "component"))}
		deployed := files{} // the kustomization that is built for each overlay
		for _, name := range []string{"dev", "prod"} {
			own := plainOverlay + "configMapGenerator: [{name: settings, literals: [" + rapid.SampledFrom([]string{"url", "host"}).Draw(rt, "key") + "=a]}]\n"
			edits := drawEdits(rt, base)
			if name == "dev" {
				edits += "components: [../part]\n"
			}
			deployed[name] = own + edits
			input[name+"/kustomization.yaml"] = own
			switch rapid.SampledFrom([]string{"Kustomize", "Flux", "Argo CD"}).Draw(rt, "tool") {
			case "Flux":
				input[name+".yaml"] = flux(name, edits)
			case "Argo CD":
				input[name+".yaml"] = argo(name, edits)
			default:
				input[name+"/kustomization.yaml"] += edits
			}
		}
		base.inOverlays(t, input)
		got := verdictsOf(t, "-R .")

		want := map[string][]string{}
		for name, kustomization := range deployed {
			require.NoError(t, os.WriteFile(filepath.Join(name, "kustomization.yaml"), []byte(kustomization), 0o600))
			output, err := exec.Command("kustomize", "build", name).Output()
			require.NoError(rt, err)
			require.NoError(t, os.WriteFile("output.yaml", output, 0o600))
			want[name] = verdictsOf(t, "output.yaml")[""]
			require.Contains(rt, want[name], "checked")
		}
		assert.Equal(rt, want, got, "%v", input)
	})
}

// drawFault returns one of neverRuns that satisfies keep.
func drawFault(rt *rapid.T, keep func(fatalFault) bool) fatalFault {
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(neverRuns)), func(name string) bool { return !keep(neverRuns[name]) })
	return neverRuns[rapid.SampledFrom(names).Draw(rt, "fault")]
}

// drawOtherFields returns fields of a kustomization that neither add nor repair a fault.
func drawOtherFields(rt *rapid.T) string {
	fields := []string{
		"images: [{name: other, newTag: '2'}]\n", "namePrefix: eu-\n", "labels: [{pairs: {team: shop}}]\n",
		"configMapGenerator: [{name: other, literals: [a=b]}]\n", "generatorOptions: {annotations: {owner: shop}}\n",
		"patchesJson6902: [{target: {kind: Deployment, name: web}, patch: '- {op: add, path: /spec/replicas, value: 2}'}]\n",
	}
	return strings.Join(rapid.SliceOfDistinct(rapid.SampledFrom(fields), rapid.ID).Draw(rt, "other fields"), "")
}

func TestADownloadNeverFailsACorrectRepository(t *testing.T) {
	clitest.NeedProgram(t, "kustomize")
	rapid.Check(t, func(rt *rapid.T) {
		// An overlay with a quota is not rendered in part, so its repair does not count.
		c := drawFault(rt, func(c fatalFault) bool { return c.patch != "" && !strings.Contains(c.others, "ResourceQuota") })
		target := rapid.SampledFrom([]string{"kind: " + c.kind(), "name: pi", "kind: " + c.kind() + ", name: pi"}).Draw(rt, "target")
		input := files{
			"base/kustomization.yaml":  "resources: [in.yaml]\n",
			"prod/kustomization.yaml":  strings.Replace(c.operations(c.patch), "kind: "+c.kind(), target, 1) + drawOtherFields(rt),
			"other/kustomization.yaml": "resources: []\n",
			"all/kustomization.yaml":   "resources: [../prod, ../other]\n",
		}
		file := rapid.SampledFrom(slices.Sorted(maps.Keys(input))).Draw(rt, "place")
		switch rapid.SampledFrom([]string{"chart", "resource", "base"}).Draw(rt, "download") {
		case "chart":
			input[file] += addsChart
		case "resource":
			input[file] = strings.Replace(input[file], "resources: [", "resources: ["+remoteFile+", ", 1)
		default:
			input[file] += "bases: [" + remoteFile + "]\n"
		}
		c.inOverlays(t, input)
		for _, command := range []string{lintAll, criticalGate} {
			status, output := outcomeOf(command)
			require.Zero(rt, status, "%v\n%s", input, output)
			require.Contains(rt, unwrap(output), "rendered only in part")
		}
	})
}

func TestAFaultAsWrittenFailsTheStrictGateWithoutARenderer(t *testing.T) {
	clitest.NeedProgram(t, "kustomize")
	withKustomize := os.Getenv("PATH")
	rapid.Check(t, func(rt *rapid.T) {
		// Half of the faults are between two objects, because only the rules about those ask what an overlay may change.
		comparesObjects := rapid.Bool().Draw(rt, "compares objects")
		c := drawFault(rt, func(c fatalFault) bool {
			return comparesObjects == (c.rule == lint.MissingKey || c.rule == lint.NeededTooEarly)
		})
		c.inOverlays(t, files{
			"base/kustomization.yaml": "resources: [in.yaml]\n" + drawOtherFields(rt),
			"prod/kustomization.yaml": plainOverlay + rapid.SampledFrom([]string{"", addsImage, "patches: [{target: {name: web}, patch: '- {op: remove, path: /spec}'}]\n"}).Draw(rt, "overlay"),
		})
		for _, path := range []string{withKustomize, ""} {
			t.Setenv("PATH", path)
			status, output := outcomeOf(strictGate)
			require.Equal(rt, 1, status, "PATH=%s\n%s", path, output)
			require.Equal(rt, path == "", strings.Contains(output, "the overlays are not rendered"), output)
		}
	})
}
