package cli_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// deadlinePatch returns a patch file that sets the deadline of the sample's Job.
func deadlinePatch(seconds string) string {
	return "{apiVersion: batch/v1, kind: Job, metadata: {name: pi}, spec: {activeDeadlineSeconds: " + seconds + "}}\n"
}

// appliedByFlux returns a Flux Kustomization that applies the base with the patches of an overlay.
func appliedByFlux(patches string) string {
	return "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: prod}\nspec:\n  path: ./base\n  " +
		strings.ReplaceAll(patches, "\n", "\n  ")
}

// pre-commit names only the files that a commit changes.
func TestChangedFilesAreCheckedWithTheirOverlays(t *testing.T) {
	const listsPatch = plainOverlay + "patches: [{path: deadline.yaml}]\n"
	for name, c := range map[string]struct {
		sample  sample
		files   files
		changed string
		status  int
	}{
		"its own kustomization repairs the manifest": {
			sample: tooLate, changed: "base/in.yaml",
			files: files{"base/kustomization.yaml": "resources: [in.yaml]\n" + tooLate.patches(raisesDeadline)},
		},
		"its own kustomization changes another field": {
			sample: tooLate, changed: "base/in.yaml", status: 1,
			files: files{"base/kustomization.yaml": "resources: [in.yaml]\n" + tooLate.patches("add MAIN/workingDir /app")},
		},
		"a changed patch repairs the manifest": {
			sample: tooLate, changed: "base/in.yaml prod/deadline.yaml",
			files: files{"prod/kustomization.yaml": listsPatch, "prod/deadline.yaml": deadlinePatch("3600")},
		},
		"a changed patch breaks the Job": {
			sample: inTime, changed: "prod/deadline.yaml", status: 1,
			files: files{"prod/kustomization.yaml": listsPatch, "prod/deadline.yaml": deadlinePatch("60")},
		},
		"Flux repairs the manifest": {
			sample: tooLate, changed: "base/in.yaml flux.yaml",
			files: files{"flux.yaml": appliedByFlux(tooLate.patches(raisesDeadline))},
		},
		"Flux breaks the Job": {
			sample: inTime, changed: "base/in.yaml flux.yaml", status: 1,
			files: files{"flux.yaml": appliedByFlux(inTime.patches("replace JOB/activeDeadlineSeconds 60"))},
		},
	} {
		t.Run(name, func(t *testing.T) {
			clitest.NeedProgram(t, "kustomize")
			c.sample.inOverlays(t, c.files)
			status, output := outcomeOf("lint --skip-other-files " + c.changed)
			assert.Equal(t, c.status, status, output)
			assert.Contains(t, output, "1 Job checked")
		})
	}
}

func TestAnUnrenderedPatchOfFluxIsNotChecked(t *testing.T) {
	patches := inTime.patches(raisesDeadline)
	for target, want := range map[string]int{"Job": 1, "Deployment": 0} {
		inTime.inOverlays(t, files{"flux.yaml": appliedByFlux(strings.Replace(patches, "kind: Job", "kind: "+target, 1))})
		status, output := outcomeOf(lintAll + " --fail-on not-checked")
		assert.Equal(t, want, status, output)
	}
}

func TestExcludingAnUnrenderedFluxObjectKeepsTheOthers(t *testing.T) {
	clitest.NeedProgram(t, "kustomize")
	inTime.inOverlays(t, files{
		"clusters/dev.yaml":  appliedByFlux(inTime.patches("replace JOB/activeDeadlineSeconds 60")),
		"clusters/prod.yaml": appliedByFlux(inTime.patches("remove JOB/missing")),
	})
	_, output := outcomeOf(lintAll)
	assert.Contains(t, unwrap(output), "check them with --exclude clusters/prod.yaml")

	status, output := outcomeOf(lintAll + " --exclude clusters/prod.yaml")
	assert.Equal(t, 1, status, output)
	assert.NotContains(t, output, "not rendered")
}

func TestTheHookReadsOnlyTheFoldersOfItsArguments(t *testing.T) {
	_, entry, _ := strings.Cut(clitest.ReadText(t, "../../.pre-commit-hooks.yaml"), "entry: jobsim ")
	entry, _, _ = strings.Cut(entry, "\n")
	clitest.InRepository(t, files{"deploy/job.yaml": clitest.PayJob(""), "testdata/invalid.yaml": clitest.PayJob("parallelism: -1,")})
	for args, want := range map[string]int{"-R deploy": 0, "-R .": 2} {
		status, output := outcomeOf(entry + " " + args)
		assert.Equal(t, want, status, output)
	}
}
