package cli_test

import (
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestOverlayUsesOnlyFilesOfTheInput(t *testing.T) {
	clitest.NeedProgram(t, "kustomize")
	copiesIntoImage := func(file string) string {
		return "resources: [job.yaml]\nconfigMapGenerator: [{name: c, files: [t=" + file + "]}]\n" +
			"replacements: [{source: {kind: ConfigMap, name: c, fieldPath: data.t}, " +
			"targets: [{select: {kind: Job}, fieldPaths: [spec.template.spec.containers.0.image]}]}]"
	}
	for name, c := range map[string]struct {
		kustomization string // of repo/app
		more          files
		link          string // the target of repo/env/link
		workIn, named string
		isRefused     bool
	}{
		"outside the repository":         {kustomization: copiesIntoImage("../../private"), more: files{"repo/.git/HEAD": ""}, workIn: "repo", named: "app", isRefused: true},
		"outside a folder without Git":   {kustomization: copiesIntoImage("../../private"), workIn: "repo", named: ".", isRefused: true},
		"inside the repository":          {kustomization: copiesIntoImage("../env/app.env"), more: files{"repo/.git/HEAD": ""}, workIn: "repo/app", named: "."},
		"inside the working directory":   {kustomization: copiesIntoImage("../env/app.env"), workIn: "repo", named: "app"},
		"inside the named folder":        {kustomization: copiesIntoImage("../env/app.env"), workIn: "other", named: "../repo"},
		"a submodule of the named one":   {kustomization: copiesIntoImage("../env/app.env"), more: files{"repo/app/.git": ""}, workIn: "other", named: "../repo"},
		"a link that stays inside":       {kustomization: copiesIntoImage("../env/link"), link: "app.env", workIn: "repo", named: "."},
		"a link that leaves":             {kustomization: copiesIntoImage("../env/link"), link: "../../private", workIn: "repo", named: ".", isRefused: true},
		"an outside folder that renders": {kustomization: "resources: [job.yaml, ../../other]", workIn: "repo", named: ".", isRefused: true},
	} {
		t.Run(name, func(t *testing.T) {
			input := files{
				"private": "a hunter2", "repo/env/app.env": "app:1",
				"repo/app/kustomization.yaml": c.kustomization, "repo/app/job.yaml": clitest.PayJob(""),
				"other/kustomization.yaml": "resources: [job.yaml]", "other/job.yaml": jobWithContainer("hunter2", `image: "shop:"`),
			}
			maps.Copy(input, c.more)
			clitest.InRepository(t, input)
			if c.link != "" {
				if err := os.Symlink(filepath.FromSlash(c.link), "repo/env/link"); err != nil {
					t.Skip(err)
				}
			}
			t.Chdir(c.workIn)
			status, stdout, stderr := clitest.Invoke("lint", "-R", c.named, "--kustomize", "--fail-on", "not-checked")
			assert.NotContains(t, stdout+stderr, plantedSecret)
			if c.isRefused {
				assert.Equal(t, 1, status, stderr)
				assert.Contains(t, stdout, "which leads outside the named folders")
			} else {
				assert.Zero(t, status, stdout+stderr)
			}
		})
	}
}
