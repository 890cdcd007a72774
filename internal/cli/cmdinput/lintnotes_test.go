package cmdinput_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/cli/cmdutil"
)

func jobWithImage(image string) string {
	return "apiVersion: batch/v1\nkind: Job\nmetadata: {name: a}\n" +
		"spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: '" + image + "'}]}}}\n"
}

func TestMistakesInAnnotations(t *testing.T) {
	for _, c := range []struct {
		command, annotation, want string
		status                    int
	}{
		{"lint", "jobsim.dev/accept: fewretries", "did you mean fewRetries?", 0},
		{"lint", "jobsim.dev/accept: all", "supported values: neverCompletes", 0},
		{"lint", "jobsim.io/run-time: 40m", "did you mean jobsim.dev/run-time?", 0},
		{"lint", "jobsim/accept: fewRetries", "did you mean jobsim.dev/accept?", 0},
		{"lint", "example.com/run-time: 40m, jobsim.dev/accept: fewRetries", "", 0},
		{"whatif", "jobsim.dev/accept: [fewRetries]", "Job a: metadata.annotations.jobsim.dev/accept must be a string, not a list; separate its items with commas", cmdutil.ExitUsage},
	} {
		clitest.InDirectory(t, strings.Replace(jobWithImage("app"), "name: a", "name: a, annotations: {"+c.annotation+"}", 1))
		status, _, stderr := clitest.Invoke(c.command, "in.yaml")
		assert.Equal(t, c.status, status, c.annotation)
		assert.Contains(t, stderr, c.want)
		assert.Equal(t, c.want != "", strings.Contains(stderr, "annotation"), stderr)
	}
}

func TestRunNotesAnInvalidImageThatItRuns(t *testing.T) {
	for image, isNoted := range map[string]bool{"myImage": true, "app:": false, "“app”": false, "app:1": false, "app:${TAG}": false} {
		_, _, stderr := clitest.RunProgram(t, nil, jobWithImage(image))
		assert.Equal(t, isNoted, strings.Contains(stderr, "The simulation assumes a valid image."), stderr)
	}
}

func TestImagesUnderAKustomization(t *testing.T) {
	clitest.NeedProgram(t, "kustomize")
	const others = "---\n{apiVersion: v1, kind: ServiceAccount, metadata: {name: default}}\n" +
		"---\n{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, " +
		"spec: {template: {spec: {imagePullSecrets: [{name: login}], containers: [{image: shop/myApp}]}}}}"
	patch := func(kind, path string) string {
		return "patches: [{target: {kind: " + kind + "}, patch: '[{op: add, path: " + path + ", value: [{name: login}]}]'}]"
	}
	const image, secret = "invalid-image", "missing-pull-secret"
	for fields, silenced := range map[string]string{
		"images: [{name: other, newName: app}]":              "",
		"images: [{name: shop/myApp, newName: shop/app}]":    image,
		patch("Job", "/spec/template/spec/imagePullSecrets"): secret,
		patch("ServiceAccount", "/imagePullSecrets"):         secret,
	} {
		clitest.InRepository(t, map[string]string{
			"base/job.yaml":           jobWithImage("shop/myApp:1") + others,
			"base/kustomization.yaml": "resources: [job.yaml]",
			"prod/kustomization.yaml": "resources: [../base]\n" + fields,
		})
		_, stdout, _ := clitest.Invoke("lint", "-R", ".")
		for _, rule := range []string{image, secret} {
			assert.Equal(t, rule != silenced, strings.Contains(stdout, rule), "%s with %s", rule, fields)
		}
	}
}
