package inventory

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/input/document"
	"github.com/jobsim/jobsim/internal/text/legible"
	"github.com/jobsim/jobsim/pod"
)

type files = map[string]string

// read returns the inventory of the files, and its Job named migrate.
func read(t *testing.T, input files) (inv *Inventory, migrate *Object) {
	inv = new(Inventory)
	contents := map[string][]byte{}
	for name, text := range input {
		contents[filepath.Clean(name)] = []byte(text)
	}
	for _, name := range slices.Sorted(maps.Keys(contents)) {
		if IsKustomization(name) {
			inv.AddKustomization(name, contents)
			continue
		}
		for v, err := range document.Read(contents[name]) {
			require.Nil(t, err, name)
			if strings.HasSuffix(name, "patch.yaml") {
				continue
			}
			if o := inv.Add(name, v); o.Name == "migrate" {
				migrate = o
			}
		}
	}
	return inv, migrate
}

// verdicts lists what the inventory says about the Job migrate, which needs the key password of the Secret db.
func verdicts(o *Object) string {
	var found []string
	add := func(word string, applies bool) {
		if applies {
			found = append(found, word)
		}
	}
	spec := &pod.Spec{Containers: []pod.Container{{Env: []pod.EnvVar{{
		ValueFrom: &pod.EnvVarSource{SecretKeyRef: &pod.KeySelector{Name: "db", Key: "password"}},
	}}}}}
	for _, use := range o.KeyUses("shop", spec, func(peer *Object) bool { return peer.Name != "later" }) {
		add("key-missing", use.MissingIn != nil)
		add("key-unknown", use.IsUnknown)
		add("key-possible", use.MissingIn == nil && !use.IsUnknown)
	}
	add("changed", o.MayBeChanged())
	add("run-time", o.MayGetOtherRunTime(map[string]string{"app": "shop"}))
	add("annotations", o.MayGetOtherAnnotations())
	add("flux", o.IsAppliedByFlux())
	add("argo", o.IsAppliedByArgoCD())
	return strings.Join(found, " ")
}

func TestRules(t *testing.T) {
	const (
		migrate = "{apiVersion: batch/v1, kind: Job, metadata: {name: migrate, namespace: shop}}"
		lists   = "resources: [job.yaml, secret.yaml]\n"
		all     = "changed run-time annotations"
	)
	secret := func(metadata, keys string) string {
		return "{apiVersion: v1, kind: Secret, metadata: {" + metadata + "}, stringData: {" + keys + "}}"
	}
	runs := func(name, command string) string {
		return "{apiVersion: batch/v1, kind: Job, metadata: {name: " + name + "}, spec: {template: {spec: {containers: [{args: ['" + command + "']}]}}}}"
	}
	flux := func(spec string) string {
		return "{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {name: apps}, spec: {" + spec + "}}"
	}
	const writesKey = "kubectl create secret generic db --from-literal=password=x"
	for name, test := range map[string]struct {
		files     files // added to app/job.yaml, and to app/secret.yaml, which lacks the key
		isPartial bool
		want      string
	}{
		"a missing key":            {want: "key-missing"},
		"the key":                  {files: files{"app/secret.yaml": secret("name: db", "password: x")}, want: "key-possible"},
		"an empty Secret":          {files: files{"app/secret.yaml": secret("name: db", "")}, want: "key-possible"},
		"a placeholder for a key":  {files: files{"app/secret.yaml": secret("name: db", "<KEY>: x")}, want: "key-possible"},
		"the same namespace":       {files: files{"app/secret.yaml": secret("name: db, namespace: shop", "user: x")}, want: "key-missing"},
		"another namespace":        {files: files{"app/secret.yaml": secret("name: db, namespace: billing", "user: x")}},
		"another Secret":           {files: files{"app/secret.yaml": secret("name: cache", "user: x")}},
		"another folder":           {files: files{"app/secret.yaml": "", "other/secret.yaml": secret("name: db", "user: x")}},
		"alternatives in a folder": {files: files{"app/secret2.yaml": secret("name: db", "user: y")}},
		"a partial rendering":      {isPartial: true, want: "key-unknown"},
		"an ExternalSecret merges keys": {
			files: files{"app/more.yaml": "{apiVersion: external-secrets.io/v1, kind: ExternalSecret, metadata: {name: db}, spec: {target: {creationPolicy: Merge}}}"},
			want:  "key-possible",
		},

		"a Job writes the key":        {files: files{"app/more.yaml": runs("setup", writesKey)}, want: "key-possible"},
		"a later Job writes the key":  {files: files{"app/more.yaml": runs("later", writesKey)}, want: "key-missing"},
		"the Job itself writes it":    {files: files{"app/job.yaml": runs("migrate", writesKey)}, want: "key-missing"},
		"its second command does":     {files: files{"app/more.yaml": runs("setup", "kubectl patch cm db -p $KEYS; "+writesKey)}, want: "key-possible"},
		"a Job writes unknown keys":   {files: files{"app/more.yaml": runs("setup", "kubectl patch secret $NAME -p $KEYS")}, want: "key-possible"},
		"a Job writes another key":    {files: files{"app/more.yaml": runs("setup", "kubectl create secret generic db --from-literal=host=x")}, want: "key-missing"},
		"a Job writes a ConfigMap":    {files: files{"app/more.yaml": runs("setup", "kubectl create cm db --from-literal=password=x")}, want: "key-missing"},
		"a Job writes another Secret": {files: files{"app/more.yaml": runs("setup", strings.Replace(writesKey, "db", "cache", 1))}, want: "key-missing"},

		"a kustomization only lists":  {files: files{"app/kustomization.yaml": lists + "namespace: shop"}, want: "key-missing"},
		"it does not list the Secret": {files: files{"app/kustomization.yaml": "resources: [job.yaml]"}},
		"it changes images":           {files: files{"app/kustomization.yaml": lists + "images: [{name: app}]"}, want: "key-unknown changed"},
		"it sets annotations":         {files: files{"app/kustomization.yaml": lists + "commonAnnotations: {a: b}"}, want: "key-unknown " + all},
		"it has a generator plugin":   {files: files{"app/kustomization.yaml": lists + "generators: [more.yaml]"}, want: "key-unknown changed annotations"},
		"it has a capitalized field":  {files: files{"app/kustomization.yaml": lists + "Patches: []"}, want: "key-unknown changed annotations"},
		"it generates the Secret":     {files: files{"app/kustomization.yaml": lists + "secretGenerator: [{name: db}]"}, want: "key-possible changed"},
		"it annotates a generated twin": {
			files: files{"app/kustomization.yaml": lists + "configMapGenerator: [{name: migrate, options: {annotations: {a: b}}}]"},
			want:  "key-unknown changed annotations",
		},
		"it has a field that begins with a": {files: files{"app/kustomization.yaml": lists + "apiVersion: v1"}, want: "key-missing"},
		"it patches the Secret":             {files: files{"app/kustomization.yaml": lists + "patches: [{patch: x, target: {kind: Secret}}]"}, want: "key-possible changed"},
		"it patches the Job":                {files: files{"app/kustomization.yaml": lists + "patches: [{path: patch.yaml}]", "app/patch.yaml": migrate}, want: "key-unknown " + all},
		"it patches by a label of the Job": {
			files: files{"app/kustomization.yaml": lists + "patches: [{patch: x, target: {labelSelector: app=shop}}]"},
			want:  "key-unknown " + all,
		},
		"it patches another Job": {
			files: files{"app/kustomization.yaml": lists + "patches: [{patch: x, target: {kind: Job, name: backup, labelSelector: app=shop}}]"},
			want:  "key-unknown changed",
		},
		"its patch file is absent": {
			files: files{"app/kustomization.yaml": lists + "patches: [{path: gone.yaml, target: {kind: Service}}]"},
			want:  "key-unknown changed annotations",
		},
		"its patch names no object": {
			files: files{"app/kustomization.yaml": lists + "patches: [{path: patch.yaml}]", "app/patch.yaml": "a: b"},
			want:  "key-unknown changed annotations",
		},
		"an overlay of an overlay": {
			files: files{"app/kustomization.yaml": lists, "eu/kustomization.yaml": "bases: [../app]", "prod/kustomization.yaml": "{resources: [../eu], replacements: []}"},
			want:  "key-unknown " + all,
		},
		"a component": {
			files: files{"app/kustomization.yaml": lists + "components: [../slow]", "slow/kustomization.yaml": "transformers: [x.yaml]"},
			want:  "key-unknown " + all,
		},
		"an unknown component": {files: files{"app/kustomization.yaml": lists + "components: [../gone]"}, want: "key-unknown changed annotations"},

		"Flux":                   {files: files{"flux.yaml": flux("path: ./app")}, want: "key-missing flux"},
		"Flux is suspended":      {files: files{"flux.yaml": flux("path: ./app, suspend: true")}, want: "key-missing"},
		"Flux has another path":  {files: files{"flux.yaml": flux("path: ./other, components: [x], patches: [{patch: x, target: {kind: Job}}]")}, want: "key-missing"},
		"Flux patches the Job":   {files: files{"flux.yaml": flux("path: ./app, patches: [{patch: x, target: {kind: Job}}]")}, want: "key-missing " + all + " flux"},
		"Flux finds a subfolder": {files: files{"flux.yaml": flux("path: ./app"), "app/job.yaml": "", "app/jobs/job.yaml": migrate}, want: "flux"},
		"Flux adds no component": {
			files: files{"flux.yaml": flux("path: ./app"), "app/kustomization.yaml": lists + "images: []"},
			want:  "key-unknown changed flux",
		},
		"Flux adds a component": {
			files: files{"flux.yaml": flux("path: ./app, components: [x]"), "app/kustomization.yaml": lists + "images: []"},
			want:  "key-unknown changed annotations flux",
		},
		"Argo CD": {
			files: files{"argo.yaml": "{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: shop}, spec: {source: {path: app}}}"},
			want:  "key-missing argo",
		},
	} {
		t.Run(name, func(t *testing.T) {
			input := files{"app/job.yaml": migrate, "app/secret.yaml": secret("name: db", "user: x")}
			maps.Copy(input, test.files)
			inv, job := read(t, input)
			inv.IsPartial = test.isPartial
			assert.Equal(t, test.want, verdicts(job))
		})
	}
}

func TestWhichObjectsMatter(t *testing.T) {
	object := func(apiVersion, kind, metadata, spec string) string {
		return "{apiVersion: " + apiVersion + ", kind: " + kind + ", metadata: {" + metadata + "}, spec: {" + spec + "}}\n---\n"
	}
	const apart = "template: {spec: {affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone}]}}}}"
	inv, job := read(t, files{"all.yaml": object("batch/v1", "Job", "name: migrate", "") +
		object("v1", "Service", "name: shop", "selector: {app: shop}") +
		object("v1", "Service", "name: billing", "selector: {app: billing}") +
		object("v1", "Service", "name: external", "") +
		object("policy/v1", "PodDisruptionBudget", "name: budget", "") +
		object("apps/v1", "Deployment", "name: web", "template: {}") +
		object("apps/v1", "Deployment", "name: apart", apart) +
		object("v1", "ServiceAccount", "name: runner, namespace: shop", "") +
		object("v1", "ServiceAccount", "name: runner, namespace: billing", "") +
		object("v1", "Secret", "name: runner, namespace: shop", "") +
		object("v1", "ServiceAccount", "name: other, namespace: shop", "") +
		object("v1", "ResourceQuota", "name: quota", "") +
		object("v1", "ResourceQuota", "name: filled", "") +
		object("v1", "LimitRange", "name: limits", ""),
	})
	for _, o := range inv.objects {
		o.IsUnfilled = o.Name != "filled"
	}
	namesOf := func(objects []*Object) string {
		return strings.Join(legible.Each(objects, func(o *Object) string { return o.Name }), " ")
	}
	assert.Equal(t, "shop billing external budget web apart runner runner runner other", namesOf(job.Peers()))
	assert.Equal(t, "shop budget apart", namesOf(job.PeersThatMaySelect(map[string]string{"app": "shop"})))
	assert.Equal(t, "budget quota limits", namesOf(inv.UnfilledPolicies()))
	assert.Equal(t, "runner", namesOf(inv.ServiceAccounts("shop", "runner")))
}

func TestOnlyFluxIgnoresHooks(t *testing.T) {
	const (
		hook = "{apiVersion: batch/v1, kind: Job, metadata: {name: migrate, annotations: {helm.sh/hook: pre-install}}}"
		flux = "{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {name: apps}, spec: {path: ./app}}"
		argo = "{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: shop}, spec: {source: {path: app}}}"
	)
	for name, test := range map[string]struct {
		tools              string
		isChart, keepsHook bool
	}{
		"Flux":             {tools: flux},
		"no tool":          {keepsHook: true},
		"Flux and Argo CD": {tools: flux + "\n---\n" + argo, keepsHook: true},
		"Flux and a chart": {tools: flux, isChart: true, keepsHook: true},
	} {
		inv, job := read(t, files{"app/job.yaml": hook, "tools.yaml": test.tools})
		if test.isChart {
			inv.AddTemplate(job.File, "app")
		}
		inv.DropHooksUnderFlux()
		assert.Equal(t, test.keepsHook, job.Annotations != nil, name)
	}
}
