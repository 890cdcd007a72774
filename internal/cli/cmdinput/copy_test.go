package cmdinput_test

import (
	"maps"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/host"
)

// These tests check the temporary copy that Kustomize gets of an overlay.

const trainJob = "{apiVersion: batch/v1, kind: Job, metadata: {name: train}, spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: 'app:1'}]}}}}"

// withTemporaryFolder gives the program an empty folder for its temporary files. The folder must be empty again at the end.
func withTemporaryFolder(t *testing.T) string {
	folder := t.TempDir()
	t.Setenv("TMPDIR", folder)
	t.Setenv("TMP", folder)
	t.Cleanup(func() {
		left, _ := filepath.Glob(filepath.Join(folder, "jobsim-overlay*"))
		assert.Empty(t, left)
	})
	return folder
}

// For each pair of keys, two parsers disagree about the value of a field. FIELD stands for the field with a forbidden value,
// and HARMLESS for the field with an allowed value.
var disputedKeys = []string{
	"FIELD\n<<: {HARMLESS}", "<<: {HARMLESS}\nFIELD", "<<: {FIELD}", "<<: [{FIELD}, {HARMLESS}]", "!!merge x: {FIELD}",
	"!!binary PDw=: {FIELD}", "FIELD\n! \"<<\": {HARMLESS}", "\"<<\": {FIELD}", "FIELD\nHARMLESS",
}

func TestNoKeyHidesAReferenceOfAPlugin(t *testing.T) {
	clitest.NeedProgram(t, "kustomize")
	address, requests := countingServer(t)
	const copiesToken = "\nreplacements: [{source: {kind: ConfigMap, fieldPath: data.token}, targets: [{select: {kind: Job}, fieldPaths: [spec.template.spec.restartPolicy]}]}]"
	const (
		generator   = "apiVersion: builtin\nkind: ConfigMapGenerator\nmetadata: {name: a}\n"
		transformer = "apiVersion: builtin\nkind: PatchTransformer\nmetadata: {name: a}\ntarget: {kind: Job}\n"
	)
	clitest.InRepository(t, tree{
		"repo/.git/HEAD": "", "repo/job.yaml": trainJob, "repo/token.txt": "Never", "outside/token.txt": "hunter2",
		"repo/fine.yaml": "- {op: add, path: /spec/backoffLimit, value: 2}",
	})
	outside, err := filepath.Abs("outside/token.txt")
	require.NoError(t, err)
	t.Chdir("repo")
	for _, c := range []struct{ list, settings, forbidden, harmless, more string }{
		{list: "generators", settings: generator, forbidden: "files: [token=../outside/token.txt]", harmless: "files: [token=token.txt]", more: copiesToken},
		{list: "generators", settings: generator, forbidden: "files: ['token=" + outside + "']", harmless: "files: [token=token.txt]", more: copiesToken},
		{list: "transformers", settings: transformer, forbidden: "path: '" + address + "/a'", harmless: "path: fine.yaml"},
	} {
		outputsFor := func(keys string) (outputs []string) {
			settings := c.settings + strings.NewReplacer("FIELD", c.forbidden, "HARMLESS", c.harmless).Replace(keys)
			require.NoError(t, clitest.Save("plugin.yaml", settings))
			for command, entry := range map[string]string{"lint .": "plugin.yaml", "whatif . --only pull": strconv.Quote(settings)} {
				require.NoError(t, clitest.Save("kustomization.yaml", "resources: [job.yaml]\n"+c.list+": ["+entry+"]"+c.more))
				_, stdout, stderr := invoke(command)
				outputs = append(outputs, stdout+stderr)
			}
			return outputs
		}
		for _, keys := range append(disputedKeys, "FIELD") {
			for _, output := range outputsFor(keys) {
				assert.Contains(t, output, "this overlay is not rendered", keys)
				assert.NotContains(t, output, "hunter2", keys)
				assert.Zero(t, requests.Load(), keys)
			}
		}
		for _, output := range outputsFor("<<: {FIELD}\nHARMLESS") {
			assert.NotContains(t, output, "not rendered")
		}
	}
}

func TestAFolderGivesItsNameAsAValue(t *testing.T) {
	clitest.NeedProgram(t, "kustomize")
	for folder, want := range map[string]int{"prod": 0, "prod.eu": 2} {
		clitest.InRepository(t, tree{
			"base/job.yaml": trainJob, "base/kustomization.yaml": "resources: [job.yaml]",
			folder + "/kustomization.yaml": "resources: [../base]\ntransformers: [namespace.yaml]",
			folder + "/namespace.yaml":     "{apiVersion: builtin, kind: ValueAddTransformer, metadata: {name: a}, targets: [{fieldPath: metadata/namespace}]}",
		})
		status, stdout, stderr := invoke("whatif -R . --only pull")
		assert.Equal(t, want, status, stderr)
		assert.Regexp(t, `Job prod/train|"prod.eu": must not contain dots`, stdout+stderr)
	}
}

func TestAnUnreadableFileIsNotTakenForAnEmptyOne(t *testing.T) {
	host.SkipOnWindows(t, "file modes")
	if os.Geteuid() == 0 {
		t.Skip("root can read every file")
	}
	clitest.NeedProgram(t, "kustomize")
	for file, want := range map[string]int{"": 0, "second.yaml": 2, "private.env": 0, "plugin.yml.in": 0} {
		clitest.InRepository(t, tree{
			"base/job.yaml":           strings.Replace(trainJob, "image:", "env: [{name: A, valueFrom: {secretKeyRef: {name: db, key: WORD}}}], image:", 1),
			"base/kustomization.yaml": "resources: [job.yaml]",
			"prod/kustomization.yaml": "resources: [../base, second.yaml]\ntransformers: [plugin.yml.in]\nsecretGenerator: [{name: db, envs: [public.env, private.env]}]",
			"prod/second.yaml":        strings.Replace(trainJob, "train", "second", 1),
			"prod/plugin.yml.in":      "{apiVersion: builtin, kind: PrefixTransformer, metadata: {name: a}, prefix: a-, fieldSpecs: [{path: metadata/name}]}",
			"prod/public.env":         "HOST=db", "prod/private.env": "WORD=a",
		})
		if file != "" {
			require.NoError(t, os.Chmod("prod/"+file, 0))
		}
		status, stdout, stderr := invoke("lint -R .")
		assert.Equal(t, want, status, stdout+stderr)
		assert.NotContains(t, stdout, "missing-key")
		assert.Equal(t, file != "", strings.Contains(stdout+stderr, `names "`+file+`", which this user may not read`), stdout+stderr)
		status, _, _ = invoke("whatif -R . --only pull --kustomize --fail-on critical,not-checked")
		assert.Equal(t, file != "", status != 0, file)
	}
}

func TestAnOverlayThatCannotBeRenderedDoesNotNameTheCopy(t *testing.T) {
	clitest.NeedProgram(t, "kustomize")
	const cycle = "which Kustomize takes for a cycle"
	for name, c := range map[string]struct {
		files tree
		want  string
	}{
		"a resource": {tree{"prod/kustomization.yaml": "resources: [../base, a.yaml]", "prod/a.yaml": "kind: A"}, "resources from 'a.yaml'"},
		"a patch":    {tree{"prod/kustomization.yaml": plainOverlay + "patches: [{path: a.txt}]", "prod/a.txt": "a"}, `[path: "a.txt"]`},
		"an env file": {
			tree{"prod/kustomization.yaml": plainOverlay + "secretGenerator: [{name: a, envs: [a.env]}]", "prod/a.env": "a=\xe9"}, "env source files: [a.env]",
		},
		"an inline patch":  {tree{"prod/kustomization.yaml": plainOverlay + "patchesStrategicMerge: ['a: b']"}, "missing Resource metadata"},
		"an inline plugin": {tree{"prod/kustomization.yaml": plainOverlay + "transformers: ['{apiVersion: builtin, kind: HashTransformer}']"}, "missing metadata.name"},
		"a folder":         {tree{"prod/kustomization.yaml": "components: [../base]"}, "base'"},
		"itself":           {tree{"prod/kustomization.yaml": "resources: [../base, .]"}, "cycle detected"},
		"its parent":       {tree{"prod/kustomization.yaml": "resources: [../base, ..]", "kustomization.yaml": "resources: []"}, cycle},
		"its parent through a third folder": {
			tree{"prod/kustomization.yaml": "resources: [../base, ../a]", "a/kustomization.yaml": "resources: [..]", "kustomization.yaml": "resources: []"}, cycle,
		},
		"too many copies of a file": {
			tree{"prod/kustomization.yaml": plainOverlay + "secretGenerator: [{name: a, envs: [" + strings.Repeat("a,", 129) + "]}]", "prod/a": strings.Repeat("#", 1<<20)},
			"exceed 128 MiB",
		},
	} {
		t.Run(name, func(t *testing.T) {
			inOverlay(t, c.files)
			withTemporaryFolder(t)
			_, stdout, stderr := invoke("lint base/job.yaml prod")
			assert.Contains(t, stderr, c.want)
			assert.NotRegexp(t, `jobsim-overlay|k\d+(\.d|-\d)`, stdout+stderr)
		})
	}
	t.Run("no temporary folder", func(t *testing.T) {
		inOverlay(t, nil)
		require.NoError(t, os.Remove(withTemporaryFolder(t)))
		_, _, stderr := invoke("lint -R .")
		assert.Regexp(t, "its temporary files cannot be written: .*; set TMPDIR", stderr)
		assert.NotContains(t, stderr, "jobsim-overlay")
		assert.NoFileExists(t, "kustomization.yaml")
	})
}

func TestWhereAnOverlayIsRendered(t *testing.T) {
	link := func(t *testing.T, target string) string {
		name := filepath.Join(t.TempDir(), "link")
		host.Symlink(t, target, name)
		return name
	}
	overlay := tree{
		"prod/kustomization.yaml": "resources: [../base, account.yaml]\ntransformers: [plugin.yaml]",
		"prod/plugin.yaml": "{apiVersion: builtin, kind: PatchTransformer, metadata: {name: a}, target: {kind: CronJob}, " +
			"patch: '- {op: add, path: /spec/schedule, value: 0 0 31 2 *}'}",
		"shared/account.yaml": "{apiVersion: v1, kind: ServiceAccount, metadata: {name: a}}",
	}
	for name, prepare := range map[string]func(t *testing.T, here string){
		"with a proxy": func(t *testing.T, _ string) { t.Setenv("HTTPS_PROXY", "http://127.0.0.1:65536") },
		"without HOME": func(t *testing.T, _ string) {
			t.Setenv("HOME", "")
			require.NoError(t, os.Unsetenv("HOME"))
		},
		"in a read-only checkout": func(t *testing.T, here string) {
			for _, folder := range []string{here, filepath.Join(here, "base"), filepath.Join(here, "prod")} {
				require.NoError(t, os.Chmod(folder, 0o500))
				t.Cleanup(func() { _ = os.Chmod(folder, 0o700) })
			}
		},
		"through a link to the checkout": func(t *testing.T, here string) { t.Chdir(link(t, here)) },
		"through a link to TMPDIR":       func(t *testing.T, _ string) { t.Setenv("TMPDIR", link(t, os.TempDir())) },
		"through a link to a file": func(t *testing.T, _ string) {
			require.NoError(t, os.Remove("prod/account.yaml"))
			host.Symlink(t, "../shared/account.yaml", "prod/account.yaml")
		},
		"with kubectl": func(t *testing.T, _ string) {
			address, _ := countingServer(t)
			t.Setenv("KUBERNETES_MASTER", address) // some kubectl programs ask the default server for its version
			t.Setenv("PATH", "")
			clitest.NeedProgram(t, "kubectl")
		},
	} {
		t.Run(name, func(t *testing.T) {
			clitest.NeedProgram(t, "kustomize")
			files := maps.Clone(overlay)
			files["prod/account.yaml"] = files["shared/account.yaml"]
			inOverlay(t, files)
			withTemporaryFolder(t)
			here, err := os.Getwd()
			require.NoError(t, err)
			prepare(t, here)
			_, findings, stderr := clitest.LintJSON(t, "-R . --kustomize")
			assert.Contains(t, findings, "never-fires", stderr)
		})
	}
}
