package lint_test

import (
	"strings"
	"testing"

	"github.com/jobsim/jobsim/sim/lint"
)

func running(image string) string { return "containers: [{name: main, image: '" + image + "'}]" }

func TestInvalidImage(t *testing.T) {
	const tag, form, unset = "add the tag", "write it as", "give the template a string"
	for want, images := range map[string][]string{
		tag: {"example.com/app:", "example.com:5000/app:"},
		form: {
			"/app:1", "example.com//app", "ghcr.io/MyTeam/app", "https://example.com/app", "app:1:2", "app:1.2e+06",
			"app:1-SNAPSHOT+3", "app:feature/a", "app@sha256:", "app@",
			"u:p@ss@example.com/a:1", "u:pa$$@example.com/a", "https://u:SECRET@localhost:5000/a", "me@example.com:p#w@example.com/a",
		},
		"add the image's name": {":latest", ":"},
		unset:                  {"app:<nil>", "app:<no value>", "app:%!s(float64=1.2)"},
		"": {
			"app", "example.com:5000/a/b:V1", "app@sha256:" + strings.Repeat("a", 64),
			"${REGISTRY}/app:", "app:{{ .tag }}", "app:$1", "<image>", "{image}", "[image]", "((image))", "%image%", "#image#", "***/app",
			"__image__", "@image@", "example.com/...", "_", "ko://example.com/cmd/App", "//app:image",
			"IMAGE", "gcr.io/MY_PROJECT/app:1", "app@DIGEST", "app@sha256:replace-me",
			"app:@tag@", "@registry@/app:@tag@", "example.com:5000/@org@team/app", "@prefix@example.com/app", "ko://example.com/a@v1.2/cmd",
		},
	} {
		for _, image := range images {
			expect(t, lint.InvalidImage, want, jobText("", running(image)))
		}
	}
	expect(t, lint.InvalidImage, "container first never starts", jobText("", "initContainers: [{name: first, image: 'a:'}], "+running("$IMAGE")))
}

func TestMissingPullSecret(t *testing.T) {
	const login, add = "imagePullSecrets: [{name: login}], ", "add login to"
	private := running("example.com/shop:1")
	account := func(name, fields string) string {
		return "{apiVersion: v1, kind: ServiceAccount, " + fields + "metadata: {name: " + name + "}}"
	}
	for _, c := range []struct{ job, workload, account, want string }{
		{private, login + private, "", add},
		{running("example.com/shop:2"), login + private, "", add},
		{login + private, login + private, "", ""},
		{"imagePullSecrets: $SECRETS, " + private, login + private, "", ""},
		{private, private, "", ""},
		{private, "imagePullSecrets: [{name: ''}], " + private, "", ""},
		{running("example.com/tool:1"), login + private, "", ""},
		{strings.Replace(private, "main,", "main, imagePullPolicy: Never,", 1), login + private, "", ""},
		{private, login + private, account("default", login), ""},
		{private, login + private, account("other", login), add},
		{"serviceAccountName: a, " + private, login + private, "", ""},
		{"serviceAccount: a, " + private, login + private, "", ""},
		{"serviceAccountName: a, " + private, login + private, account("a", login), ""},
		{"serviceAccountName: a, " + private, login + private, account("a", ""), add},
	} {
		expect(t, lint.MissingPullSecret, c.want, jobText("", c.job), deployment("", "", c.workload), c.account)
	}
	for namespace, want := range map[string]string{"prod": "", "dev": add} {
		daemons := strings.Replace(deployment("", "", login+private), "Deployment", "DaemonSet", 1)
		expect(t, lint.MissingPullSecret, want, annotatedJob("a, namespace: prod", "", "", private), daemons, account("default, namespace: "+namespace, login))
	}
	for _, public := range []string{"postgres:17", "registry.k8s.io/kubectl", "public.ecr.aws/a/b", "mcr.microsoft.com/a"} {
		expect(t, lint.MissingPullSecret, "", jobText("", running(public)), deployment("", "", login+running(public)))
	}
}
