package lint_test

import (
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/sim/lint"
)

func TestMissingKey(t *testing.T) {
	const (
		mounts = "volumeMounts: [{name: v, mountPath: /v}]"
		items  = "items: [{key: dbname, path: f}]"
		lacks  = `has no key "dbname"`
		merge  = "\n---\n{apiVersion: external-secrets.io/v1, kind: ExternalSecret, metadata: {name: s}, spec: {target: {creationPolicy: Merge}}}"
	)
	with := func(kind, data string) string {
		return "{apiVersion: v1, kind: " + kind + ", metadata: {name: s}, " + data + "}"
	}
	env := func(ref string) string { return mainWith("env: [{name: A, valueFrom: {" + ref + "}}]") }
	configMap, secret := with("ConfigMap", "data: {db-name: x}"), with("Secret", "data: {user: eA==}")
	annotated := func(annotation string) string {
		return strings.Replace(secret, "name: s", "name: s, annotations: {"+annotation+"}", 1)
	}
	ciphertext := strings.Repeat("hK3+/", 8)
	fromSecret := env("secretKeyRef: {name: s, key: dbname}")
	for _, c := range []struct{ pod, other, want string }{
		{env("configMapKeyRef: {name: s, key: dbname}"), configMap, "write db-name"},
		{env("configMapKeyRef: {name: s, key: dbname, optional: true}"), configMap, ""},
		{env("configMapKeyRef: {name: s, key: $KEY}"), configMap, ""},
		{env("configMapKeyRef: {name: s, key: dbname}"), with("ConfigMap", "data: {a: b}, binaryData: {dbname: eA==}"), ""},
		{fromSecret, secret, lacks},
		{fromSecret, configMap, ""},
		{fromSecret, with("Secret", "data: {a: eA==}, stringData: {dbname: x}"), ""},
		{fromSecret, with("Secret", "data: {$KEY: eA==}"), ""},
		{fromSecret, with("Secret", "type: Opaque"), ""},
		{fromSecret, with("Secret", "data: {user: eA==, "+ciphertext+": ''}"), ""},
		{fromSecret, with("Secret", "data: {"+ciphertext+": PQ==}"), ""},
		{fromSecret, with("Secret", "stringData: {"+ciphertext+": '='}"), ""},
		{fromSecret, with("Secret", "data: {"+ciphertext+": eA==}"), lacks},
		{fromSecret, with("Secret", "data: {"+ciphertext[1:]+": ''}"), lacks},
		{fromSecret, with("Secret", "data: {THE_PASSWORD_OF_THE_READ_ONLY_USER_OF_THE_DATABASE: ''}"), lacks},
		{fromSecret, secret + merge, ""},
		{fromSecret, annotated("secret-generator.v1.mittwald.de/autogenerate: dbname"), ""},
		{fromSecret, annotated("kubernetes.io/service-account.name: a"), ""},
		{fromSecret, annotated("replicator.v1.mittwald.de/replicate-from: a"), ""},
		{fromSecret, annotated("reflector.v1.k8s.emberstack.com/reflects: a"), ""},
		{fromSecret, annotated("service.beta.openshift.io/inject-cabundle: a"), ""},
		{fromSecret, annotated("example.com/owner: a"), lacks},
		{"volumes: [{name: v, configMap: {name: s, " + items + "}}], " + mainWith(mounts), configMap, lacks},
		{"volumes: [{name: v, configMap: {name: s, " + items + "}}], " + app, configMap, ""},
		{"volumes: [{name: v, secret: {secretName: s, " + items + "}}], " + mainWith(mounts), secret, lacks},
		{"volumes: [{name: v, secret: {secretName: s, optional: true, " + items + "}}], " + mainWith(mounts), secret, ""},
		{"volumes: [{name: v, projected: {sources: [{secret: {name: s, " + items + "}}]}}], " + mainWith(mounts), secret, lacks},
	} {
		expect(t, lint.MissingKey, c.want, jobText("", c.pod), c.other)
	}
}

func TestKeyThatKubectlWrites(t *testing.T) {
	const (
		secret = "{apiVersion: v1, kind: Secret, metadata: {name: s}, data: {user: eA==}}"
		env    = "env: [{name: A, valueFrom: {secretKeyRef: {name: s, key: token}}}]"
		patch  = "kubectl patch secret s --patch-file f"
		lacks  = `has no key "token"`
	)
	runs := func(script string) string { return "command: [sh, -c, " + strconv.Quote(script) + "]" }
	reader := jobText("", mainWith(env))
	for script, want := range map[string]string{
		"./make && " + patch: "",
		"kubectl -n a patch --type merge secrets/s \\\n -p $BODY":                                     "",
		`kubectl patch secret "$NAME" --patch-file f`:                                                 "",
		`kubectl patch secret s -p "{\"data\":{\"token\":\"$T\"}}"`:                                   "",
		`kubectl patch secret s -p "{\"data\":{\"$KEY\":\"$T\"}}"`:                                    "",
		"kubectl create secret generic s --from-file f --dry-run=client -o yaml | kubectl apply -f -": "",
		`kubectl patch secret s -p '{"stringData": {"other": "x"}}'`:                                  lacks,
		"kubectl get secret s && kubectl patch secret s-old -p $BODY":                                 lacks,
		"kubectl patch configmap s --patch-file f":                                                    lacks,
		"./patch secret s": lacks,
	} {
		expect(t, lint.MissingKey, want, secret, reader, annotatedJob("seed", "", "", mainWith(runs(script))))
	}

	inInit := "initContainers: [{name: seed, image: app, " + runs(patch) + "}], "
	inVolume := "volumes: [{name: v, secret: {secretName: s, items: [{key: token, path: f}]}}], " + mainWith("volumeMounts: [{name: v, mountPath: /v}]")
	expect(t, lint.MissingKey, lacks, secret, jobText("", mainWith(env+", "+runs(patch))))
	expect(t, lint.MissingKey, "", secret, jobText("", inInit+mainWith(env)))
	expect(t, lint.MissingKey, lacks, secret, jobText("", inInit+inVolume))
	expect(t, lint.MissingKey, "", secret, reader, deployment("", "", inInit+app))
	expect(t, lint.MissingKey, "", secret, reader, cronText("schedule: '@daily'", "", mainWith(runs(patch))))

	hook := func(name, annotations, container string) string {
		return annotatedJob(name, annotations, "", mainWith(container))
	}
	expect(t, lint.MissingKey, "", secret, hook("a", post, env), hook("seed", pre+succeeded, runs(patch)))
	expect(t, lint.MissingKey, lacks, secret, hook("a", post, env), hook("seed", post+weight("1"), runs(patch)))
}

func TestNotExecutable(t *testing.T) {
	const (
		scripts = "configMap: {name: s}"
		inV     = ", volumeMounts: [{name: v, mountPath: /v/}]"
		direct  = "command: [/v/run]" + inV
		cannot  = "cannot run /v/run"
	)
	for _, c := range []struct{ volume, container, want string }{
		{scripts, direct, "mode 0644"},
		{"secret: {secretName: s, defaultMode: 0440}", direct, "mode 0440"},
		{"projected: {sources: [{configMap: {name: s}}]}", direct, cannot},
		{"configMap: {name: s, defaultMode: 0555}", direct, ""},
		{"configMap: {name: s, items: [{key: k, path: run, mode: 0555}]}", direct, ""},
		{"configMap: {name: s, defaultMode: 0555, items: [{key: k, path: run, mode: 0444}]}", direct, "the item's mode"},
		{"configMap: {name: s, defaultMode: $MODE}", direct, ""},
		{"projected: {sources: [{secret: {name: t}}, {configMap: {name: s, items: [{key: k, path: run, mode: 0555}]}}]}", direct, ""},
		{"emptyDir: {}", direct, ""},
		{scripts, "command: [/run.sh], volumeMounts: [{name: v, mountPath: /run.sh, subPath: run}]", "cannot run /run.sh"},
		{scripts, "command: [/v2/run]" + inV, ""},
		{scripts, "command: [/v/bin/run], volumeMounts: [{name: v, mountPath: /v}, {name: other, mountPath: /v/bin}]", ""},
		{scripts, "command: [./run], workingDir: /v" + inV, cannot},
		{scripts, "command: [sh, /v/run]" + inV, ""},
		{scripts, "args: [/v/run]" + inV, ""},
		{scripts, "command: [sh, -c, 'for a in b; do c; done; exec /v/run x']" + inV, cannot},
		{scripts, "command: [sh, -c, 'cd /v && ./run']" + inV, cannot},
		{scripts, "command: [sh, -c, 'cd $DIR; ./run'], workingDir: /v" + inV, ""},
		{scripts, "command: [sh, -c, 'test -x /v/run && /v/run']" + inV, ""},
		{scripts, "command: [sh, -c, '. /v/run']" + inV, ""},
	} {
		expect(t, lint.NotExecutable, c.want, jobText("", "volumes: [{name: other, emptyDir: {}}, {name: v, "+c.volume+"}], "+mainWith(c.container)))
	}
}

func TestSidecarWithoutExecuteBit(t *testing.T) {
	for command, want := range map[string]string{
		"[/v/run]":         "error not-executable volumes[0].configMap",
		"[sh, -c, /v/run]": "note not-executable initContainers[0].command",
	} {
		sidecar := "initContainers: [{name: s, image: app, restartPolicy: Always, command: " + command + ", volumeMounts: [{name: v, mountPath: /v}]}], "
		assert.Equal(t, want, brief(t, lint.Checker{}, jobText("", "volumes: [{name: v, configMap: {name: s}}], "+sidecar+app)))
	}
}
