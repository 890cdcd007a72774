package cli_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// digestWith returns a CronJob whose runs take ten minutes, with further fields in its spec, its Job and its container.
func digestWith(cron, job, container string) string {
	return "apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: digest, annotations: {jobsim.dev/run-time: 10m}}\n" +
		"spec: {" + cron + " schedule: '0 2 * * *', concurrencyPolicy: Forbid, jobTemplate: {spec: {" + job +
		" template: {spec: {restartPolicy: Never, containers: [{" + container + " name: main, image: 'digest:1'}]}}}}}\n"
}

func TestAFileThatIsKeptOutOfGitChangesNoVerdict(t *testing.T) {
	clitest.NeedProgram(t, "kustomize")
	const (
		login       = "secretGenerator: [{name: login, envs: [secrets.env]}]\n"
		loginInBase = "resources: [job.yaml]\nsecretGenerator: [{name: login, literals: [USER=a]}]"
		deadline    = "activeDeadlineSeconds: 3600,"
		hook        = "{apiVersion: batch/v1, kind: Job, metadata: {name: migrate, " + preSync + "}, spec: {template: {spec: {serviceAccountName: migrate, " +
			"restartPolicy: Never, containers: [{name: main, image: 'app:1'}]}}}}\n---\n{apiVersion: v1, kind: ServiceAccount, metadata: {name: migrate}}"
	)
	patch := func(path, value string) string {
		return "patches: [{target: {kind: CronJob}, patch: '- {op: add, path: /spec/" + path + ", value: " + value + "}'}]\n"
	}
	repairs, resumes := patch("jobTemplate/spec/activeDeadlineSeconds", "3600"), patch("suspend", "false")
	sound, short := digestWith("", deadline, ""), digestWith("", "activeDeadlineSeconds: 30,", "")
	needsToken := digestWith("", deadline, "env: [{name: T, valueFrom: {secretKeyRef: {name: login, key: TOKEN}}}],")
	for name, c := range map[string]struct {
		base, overlay string
		files         files
		keptOut       files  // the default is prod/secrets.env
		want          string // the statuses of lint and the gate
	}{
		"a CronJob that blocks is resumed": {base: digestWith("suspend: true,", "", ""), overlay: login + resumes, want: "01"},
		"a sound CronJob is resumed":       {base: digestWith("suspend: true,", deadline, ""), overlay: login + resumes, want: "00"},
		"a deadline is shortened":          {base: sound, overlay: login + strings.Replace(repairs, "3600", "30", 1), want: "11"},
		"a deadline is repaired":           {base: short, overlay: login + repairs, want: "00"},
		"a fault stays":                    {base: short, overlay: login, want: "11"},
		"an image is broken":               {base: sound, overlay: login + "images: [{name: digest, newName: Shop/Digest}]", want: "11"},
		"a broken hook":                    {base: hook, overlay: login + "commonAnnotations: {team: shop}", want: "11"},
		"an invalid Job":                   {base: strings.Replace(sound, "restartPolicy: Never,", "", 1), overlay: login + resumes, want: "22"},
		"a small quota": {
			base: digestWith("", deadline, "resources: {requests: {cpu: 2}},"), overlay: "namespace: shop\nbases: [quota.yaml]\n" + login,
			files: files{"prod/quota.yaml": clitest.QuotaDocument("shop", "requests.cpu: 1")}, want: "11",
		},
		"a repair beside a budget": {base: short, overlay: "bases: [budget.yaml]\n" + login + repairs, want: "00", files: files{
			"prod/budget.yaml": "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, spec: {minAvailable: 1, selector: {matchLabels: {app: web}}}}",
		}},
		"a repair beside a resource": {base: short, overlay: "bases: [secret.yaml]\n" + repairs, keptOut: files{"prod/secret.yaml": secretDB}, want: "00"},
		"a repair beside whole files": {
			base: short, overlay: "secretGenerator: [{name: tls, type: kubernetes.io/tls, files: [tls.crt=certs/a.pem, tls.key=certs/b]}]\n" + repairs,
			keptOut: files{"prod/certs/a.pem": "a", "prod/certs/b": "b"}, want: "00",
		},
		"a repair beside a plugin's file": {
			base: short, overlay: "generators: ['{apiVersion: builtin, kind: SecretGenerator, metadata: {name: login}, envs: [secrets.env]}']\n" + repairs, want: "00",
		},
		"a key of the file": {base: needsToken, overlay: "secretGenerator: [{name: login, literals: [USER=a], envs: [secrets.env]}]", want: "00"},
		"a key that is merged": {
			base: needsToken, overlay: "secretGenerator: [{name: login, behavior: merge, envs: [secrets.env]}]",
			files: files{"base/kustomization.yaml": loginInBase}, want: "00",
		},
		"a Secret that is replaced": {
			base: needsToken, overlay: "secretGenerator: [{name: login, behavior: replace, envs: [secrets.env]}]",
			files: files{"base/kustomization.yaml": loginInBase}, want: "00",
		},
		"a key of a component": {
			base: needsToken, overlay: "components: [../login]",
			files: files{"login/kustomization.yaml": component + login}, keptOut: files{"login/secrets.env": "TOKEN=a"}, want: "00",
		},
		"a value that replaces a default": {
			base: sound, keptOut: files{"prod/times.env": "AT=0 5 * * *"}, want: "00",
			files: files{"base/kustomization.yaml": "resources: [job.yaml]\nconfigMapGenerator: [{name: times, literals: [AT=unset]}]"},
			overlay: "configMapGenerator: [{name: times, behavior: merge, envs: [times.env]}]\n" +
				"replacements: [{source: {kind: ConfigMap, name: times, fieldPath: data.AT}, targets: [{select: {kind: CronJob}, fieldPaths: [spec.schedule]}]}]",
		},
		"a script": {
			base: strings.Replace(digestWith("", deadline, "command: [sh, /s/run.sh], volumeMounts: [{name: s, mountPath: /s}],"),
				"containers:", "volumes: [{name: s, configMap: {name: s, items: [{key: run.sh, path: run.sh}]}}], containers:", 1),
			overlay: "configMapGenerator: [{name: s, literals: [a=b], files: [run.sh]}]", keptOut: files{"prod/run.sh": "true"}, want: "00",
		},
		"a private patch": {
			base: sound, overlay: "patches: [{path: own.yaml}]", want: "00",
			keptOut: files{"prod/own.yaml": "{apiVersion: batch/v1, kind: CronJob, metadata: {name: digest, labels: {a: b}}}"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			input := files{"base/job.yaml": c.base, "base/kustomization.yaml": "resources: [job.yaml]", "prod/kustomization.yaml": plainOverlay + c.overlay}
			maps.Copy(input, c.files)
			if c.keptOut == nil {
				c.keptOut = files{"prod/secrets.env": "TOKEN=a"}
			}
			for _, more := range []files{nil, c.keptOut} {
				maps.Copy(input, more)
				clitest.InRepository(t, input)
				lintStatus, lintOutput := outcomeOf(lintAll)
				gateStatus, gateOutput := outcomeOf("whatif -R . --fail-on critical --only pull,hang")
				assert.Equal(t, c.want, fmt.Sprintf("%d%d", lintStatus, gateStatus), lintOutput+gateOutput)
				assert.Equal(t, more == nil, strings.Contains(unwrap(lintOutput+gateOutput), " missing"), lintOutput+gateOutput)
			}
		})
	}
}

func TestAPatchForADeploymentHidesNoInvalidJob(t *testing.T) {
	withAndWithoutKustomize(t, func(t *testing.T, _ bool) {
		sound := digestWith("", "activeDeadlineSeconds: 3600,", "")
		for manifest, want := range map[string]int{sound: 0, strings.Replace(sound, "restartPolicy: Never,", "", 1): 2} {
			clitest.InRepository(t, files{
				"base/job.yaml": manifest, "base/kustomization.yaml": "resources: [job.yaml]",
				"prod/kustomization.yaml": plainOverlay + "secretGenerator: [{name: login, envs: [secrets.env]}]\n" +
					"patches: [{target: {kind: Deployment}, patch: '- {op: add, path: /spec/replicas, value: 2}'}]",
			})
			status, output := outcomeOf(lintAll)
			assert.Equal(t, want, status, output)
		}
	})
}
