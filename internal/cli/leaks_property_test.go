package cli_test

import (
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/slow"
)

// In an input, the mark § stands for markedValue. No part of that value occurs in an ordinary report.
const markedValue = "zq9xw7kj4vq8"

func plant(text string) string { return strings.ReplaceAll(text, "§", markedValue) }

// tracesOfValue returns the pieces of markedValue in the output. They may be plain, encoded or in another case.
func tracesOfValue(output string) (traces []string) {
	output = strings.ToLower(output)
	for i := 0; i+6 <= len(markedValue); i++ { // some piece is aligned with the groups of any longer base64 text
		piece := []byte(markedValue[i : i+6])
		asNumbers := strings.Trim(fmt.Sprint(piece), "[]")
		for _, form := range []string{string(piece[:5]), string(piece[1:]), base64.StdEncoding.EncodeToString(piece), hex.EncodeToString(piece), asNumbers} {
			if strings.Contains(output, strings.ToLower(form)) {
				traces = append(traces, form)
			}
		}
	}
	return traces
}

// reportCommands lists each format of the reports about manifests.
var reportCommands = []string{
	"lint", "lint -o json", "lint -o sarif", "lint -o github",
	"whatif --only drain", "whatif --only drain -o json", "whatif --only drain -o sarif", "whatif --only drain -o github",
}

// reportOf runs a command, checks that it prints no trace of markedValue, and returns all that it prints.
func reportOf(t *testing.T, command string, args ...string) string {
	args = append(strings.Fields(command), args...)
	for i := range args {
		args[i] = plant(args[i])
	}
	_, stdout, stderr := clitest.Invoke(args...)
	assert.Empty(t, tracesOfValue(stdout+stderr), "%q printed:\n%s%s", args, stdout, stderr)
	return stdout + stderr
}

func inPlantedRepository(t *testing.T, files ...map[string]string) {
	planted := map[string]string{}
	for _, more := range files {
		for name, text := range more {
			planted[name] = plant(text)
		}
	}
	clitest.InRepository(t, planted)
}

const jobWithSecrets = `apiVersion: batch/v1
kind: Job
metadata:
  name: report
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: main
        image: "bot:§@example.com/app:1"
        command: [sh, -c, "mysqldump -p§ shop || true"]
        args:
        - --password=§
        env:
        - name: PASSWORD
          value: §
`

// helmArgFile holds the value of --helm-arg, so that a slip can change it like any file.
const helmArgFile = "argument.txt"

// secretHolders holds valid inputs that have markedValue in each place that can hold a secret.
var secretHolders = map[string]struct {
	program string
	args    []string
	files   map[string]string
}{
	"manifest": {files: map[string]string{"job.yaml": jobWithSecrets}},
	"chart": {
		program: "helm",
		args:    []string{"--helm-values=prod.txt"},
		files: map[string]string{
			helmArgFile:          "--set=token=§",
			"Chart.yaml":         shopChartFile,
			"prod.txt":           "db:\n  password: §\n  hosts:\n  - db:§\n  login: \"{{ print `§` }}\"\n",
			"values.schema.json": `{"properties": {"db": {"properties": {"password": {"pattern": "^[a-z0-9]+$"}}}}}`,
			"templates/job.yaml": `{{ if not .Values.db.hosts }}{{ fail (print "no host for " (toJson .Values | b64enc)) }}{{ end }}
{{ range .Values.db.hosts }}{{ end }}
{{ if ne (len .Values.db) 3 }}{{ fail (toYaml .Values | upper) }}{{ end }}
` + strings.NewReplacer("-p§", "-p{{ .Values.token }}", "=§", "={{ tpl .Values.db.login . }}", "§", "{{ .Values.db.password }}").Replace(jobWithSecrets),
		},
	},
	"overlay": {
		program: "kustomize",
		args:    []string{"--kustomize"},
		files: map[string]string{
			"job.yaml":   jobWithSecrets,
			"patch.yaml": jobWithSecrets,
			"db.env":     "PASSWORD=§\n",
			"kustomization.yaml": `resources:
- job.yaml
patches:
- path: patch.yaml
- target: {kind: Job}
  patch: |
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: §
secretGenerator:
- name: db
  envs:
  - db.env
  literals:
  - TOKEN=§
transformers:
- |
  apiVersion: builtin
  kind: PatchTransformer
  metadata: {name: a}
  target: {kind: Job}
  patch: '- {op: add, path: /spec/template/spec/containers/0/args/-, value: §}'
`,
		},
	},
}

// slips holds pairs of a correct text and a mistake that someone makes in its place.
var slips = [][2]string{
	{"- ", "  "}, {"- ", ""}, {"- ", "-"}, {": ", " "}, {": ", ":"}, {": ", ": - "}, {":\n", "\n"}, {"  ", ""}, {"  ", "\t"}, {"  ", "   "},
	{`"`, ""}, {"[", ""}, {"]", ""}, {"}", ""}, {"|", ""}, {"=", ": "}, {"=", ""}, {"`", ""},
	{"§", "*§"}, {"§", "[§]"}, {"§", "{a: §}"}, {"§", "!!int §"}, {"§", "§: a"}, {"§", "'§"}, {"§", "§\xff"}, {"§", "§ #"}, {"§", "§!"},
	{"§", "a,§"}, {"--set", "--set-json"},
	{"literals", "files"}, {"envs", "files"}, {"patch:", "path:"}, {"op: add", "op: test"}, {"builtin", "v1"}, {"hosts", "host"},
}

// withSlip returns the files with one random slip, which is on or next to a line with a secret.
func withSlip(random *rand.Rand, files map[string]string) map[string]string {
	names := slices.Sorted(maps.Keys(files))
	for {
		name, slip := names[random.IntN(len(names))], slips[random.IntN(len(slips))]
		lines := strings.SplitAfter(files[name], "\n")
		i := random.IntN(len(lines))
		if strings.Contains(strings.Join(lines[i:min(i+3, len(lines))], ""), "§") && strings.Contains(lines[i], slip[0]) {
			lines[i] = strings.Replace(lines[i], slip[0], slip[1], 1)
			broken := maps.Clone(files)
			broken[name] = strings.Join(lines, "")
			return broken
		}
	}
}

func TestNoSlipRevealsASecret(t *testing.T) {
	for name, input := range secretHolders {
		t.Run(name, func(t *testing.T) {
			if input.program != "" {
				clitest.NeedProgram(t, input.program)
			}
			report := func(command string, files map[string]string) string {
				inPlantedRepository(t, files)
				args := slices.Clone(input.args)
				if arg, ok := files[helmArgFile]; ok {
					args = append(args, "--helm-arg="+arg)
				}
				return reportOf(t, command+" -R .", args...)
			}
			intact := report("lint", input.files)
			require.Contains(t, intact, "1 Job checked")
			require.NotContains(t, intact, "not-checked", "the input must be valid without a slip")

			random := rand.New(rand.NewPCG(1, 2))
			for i := range int(slow.Sample(16, 32)) { // each case starts a program, so there are only a few
				files := withSlip(random, input.files)
				report(reportCommands[i%len(reportCommands)], files)
				require.False(t, t.Failed(), "the input was %q", files)
			}
		})
	}
}

func TestTracesOfValueAreFound(t *testing.T) {
	for _, output := range []string{
		markedValue[3:8], strings.ToUpper(markedValue), hex.EncodeToString([]byte(markedValue)), fmt.Sprint([]byte("P=" + markedValue)),
		base64.StdEncoding.EncodeToString([]byte("root:" + markedValue)),
	} {
		assert.NotEmpty(t, tracesOfValue(output), output)
	}
}
