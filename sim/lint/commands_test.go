package lint_test

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/sim/lint"
)

func TestBrokenCommand(t *testing.T) {
	const (
		certain = "error broken-command containers[0].command"
		likely  = "note broken-command containers[0].command"
		inArgs  = "note broken-command containers[0].args"
		secret  = ", env: [{name: S, valueFrom: {secretKeyRef: {name: s, key: k}}}]"
	)
	for fields, want := range map[string]string{
		`command: ["/bin/sh -c", "echo hi"]`:                         certain,
		`command: ["bash -ec 'echo hi'"]`:                            certain,
		`command: ["python app.py"]`:                                 certain,
		`command: ["psql db -c select"]`:                             certain,
		`command: [sh, "-c echo hi"]`:                                certain,
		`command: [/usr/bin/env, bash, -c, "echo 'hi"]`:              certain,
		`command: [bash, -c, 'if [[ -f "$A" ]]; then echo ${B:-b}']`: certain,
		`command: [sh, -c]`:                                          certain,
		`command: [bash, -o, pipefail, -ec]`:                         certain,
		`command: [sh, -c, "$(S)"], env: [{name: S, value: "fi"}]`:   certain,
		`command: [sh, -ec], args: ["for x in a; do"]`:               "error broken-command containers[0].args",

		`args: [sh, -c, "if true; then"]`:                  inArgs,
		`command: [sh, -c, "cat <<EOF\nhi"]`:               likely,
		`command: [sh, -c, "exec ./app\nfi"]`:              likely,
		`command: [sh, -c, "$(S) then echo; fi"]` + secret: likely,
		`command: [sh, -c], args: [./a, ./b]`:              inArgs,
		`command: [sh, ./a, "&&", ./b]`:                    likely,
		`command: [sh, "echo hi; ls"]`:                     likely,
		`command: [bash, -e], args: ["./a b"]`:             inArgs,
		`command: [pg_dump, db, ">", /b/x]`:                likely,
		`command: [pg_dump, db, "|", gzip]`:                likely,
		`command: [./a, "2>/dev/null"]`:                    likely,
		`command: [./a, "2>&1"]`:                           likely,
		`command: ["/opt/my app - v2/run"]`:                likely,
		`command: ["/app/report daily"]`:                   likely,

		`args: ["sh -c", "echo hi"]`:                             "",
		`command: [sh, -c, "{{ .Values.open }}; echo hi; done"]`: "",
		`command: [sh, "{{ .Values.file }}"]`:                    "",
		`command: [sh, ./a, "b c"]`:                              "",
		`command: [sh]`:                                          "",
		`command: [tr, "|", ","]`:                                "",
		`command: [psql, -F, "|", db]`:                           "",
		`command: [grep, ">", /a.fasta]`:                         "",
		`args: ["a b"]`:                                          "",
		`command: [sh, -c, './a "$@"', --, b]`:                   "",
		`command: [sh, -c, './a $${1}', a, b]`:                   "",
		`command: [sh, -c, 'for x; do ./a $x; done', a, b]`:      "",
		`command: [sh, -c, './a', sh]`:                           "",
		`command: [sh, -c, '$(S)', a, b]` + secret:               "",
		`command: [sh, -c, 'if $(S) ./a; fi'], env: [{name: S, value: "true; then"}]`: "",
		`command: [sh, -c, './a $$(date) $$((1+1))']`:                                 "",
		`command: [sh, -c, 'a=(1 2); ./a <(./b)']`:                                    "",
		`command: [sh, -c, './a {{ include "b" (dict) }}']`:                           "",
		`command: [sh, -c, 'for ${NAME} in a; do ./a; done']`:                         "",
		`command: ["{{ .Values.program }}"]`:                                          "",
		`command: [ssh, host, a, "&&", b]`:                                            "",
		`command: [cmd, /c, a, "&&", b]`:                                              "",
		`command: ['C:\Program Files\a.exe']`:                                         "",
		`command: [find, ., -exec, rm, "{}", ";"]`:                                    "",
	} {
		assert.Equal(t, want, brief(t, lint.Checker{}, jobText("", "containers: [{name: main, image: app, "+fields+"}]")), fields)
	}
}

func TestUnevenStep(t *testing.T) {
	for schedule, want := range map[string]string{
		"*/35 * * * *":    "with */35, the gaps are 35 and 25 minutes",
		"3-59/7 * * * *":  "with 3-59/7, the gaps are 7 and 4 minutes",
		"0 1/5 * * *":     "with 1/5, the gaps are 5 and 4 hours",
		"0 */48 * * *":    "*/48 matches only hour 0 of the day",
		"*/90 3 * * *":    "*/90 matches only minute 0 of the hour",
		"*/35 3 * * *":    "",
		"*/60 */24 * * *": "",
		"5/20 * */7 * *":  "",
		"0 8-18/5 * * *":  "",
		"@every 35m":      "",
	} {
		found, err := lint.Check(t.Context(), read(t, cronText("schedule: '"+schedule+"'", "", app)), nil)
		require.NoError(t, err)
		got := ""
		for _, f := range found {
			got += f.Arithmetic
		}
		assert.Equal(t, want, got, schedule)
	}
}

func TestBackgroundWork(t *testing.T) {
	for script, want := range map[string]string{
		"./a &\n./b &\n":                       `"./b"`,
		"nohup ./a >log 2>&1 & echo started":   `"nohup" on line 1`,
		"./a & pid=$!; disown; exit 0":         `"./a"`,
		"./a && ./b &":                         `"./a"`,
		"for x in 1 2; do ./a $x & done":       `"./a"`,
		"ls | while read f; do ./a $f & done":  `"./a"`,
		"if test -f x; then (./a &); fi":       `"./a"`,
		"cd x && { ./a & }":                    `"./a"`,
		"trap 'kill $!; wait' TERM; ./a &":     `"./a"`,
		"trap 'rm -f x' EXIT; ./a &":           `"./a"`,
		"./a & ./b & wait":                     "",
		"./a & wait $!; echo done":             "",
		"./tunnel & ./a":                       "",
		"./tunnel & x=$(./a); echo $x":         "",
		"./a; sleep 5 &":                       "",
		"trap wait EXIT; ./a &":                "",
		"while true; do sleep 9; ./a & done":   "",
		"for x in 1 2; do ./a $x & done; wait": "",
		"./a 'x &'":                            "",
	} {
		expect(t, lint.BackgroundWork, want, jobText("", mainWith("command: [sh, -c, "+strconv.Quote(script)+"]")))
	}
}

func TestPlaceholderInAngleBrackets(t *testing.T) {
	for script, want := range map[string]string{
		"./a --token <TOKEN>":              "",
		"./a <your-token> <other one> | b": "",
		"for x in <LIST> b; do ./a; done":  "",
		"cat <<EOF>file\nif\nEOF":          "",
		"./a <TOKEN>; fi":                  "syntax error",
		"sort <IN >":                       "syntax error",
		"./a --token <no value>":           "syntax error",
		"./a --token <nil>":                "syntax error",
	} {
		expect(t, lint.BrokenCommand, want, jobText("", mainWith("command: [sh, -c, "+strconv.Quote(script)+"]")))
	}
}
