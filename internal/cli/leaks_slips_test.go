package cli_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/dev/slow"
)

// This file plants slips in one manifest. No program has to start, so it can try many more slips than
// TestNoSlipRevealsASecret does.

// manifestWithSecrets has secrets in block style, between braces, and in scripts.
const manifestWithSecrets = `apiVersion: batch/v1
kind: CronJob
metadata:
  name: dump
  labels:
    team: shop
  annotations:
    example.com/webhook: https://example.com/T01/§
spec:
  schedule: 0 3 * * *
  timeZone: Europe/Berlin
  concurrencyPolicy: Forbid
  jobTemplate:
    metadata:
      labels:
        team: shop
      annotations:
        example.com/database: postgres://app:§@db/shop
    spec:
      backoffLimit: 2
      template:
        metadata:
          labels:
            team: shop
          annotations:
            example.com/checks: '{"postgres": {"password": "§"}}'
        spec:
          restartPolicy: Never
          serviceAccountName: dump
          initContainers:
          - {name: wait, image: app, env: [{name: A, value: §}], args: [-p§]}
          containers:
          - name: main
            command:
            - mysqldump
            - -p§
            image: mysql:8
            args:
            - |
              mysql -p§ -e "select 'a: b'"
              curl -f https://example.com \
              -u§ -H "Authorization: Bearer §"
              TOKEN=§ ./upload
            imagePullPolicy: Always
            env:
            - name: B
              value: §
            - {name: C, value: §}
            - name: D
              valueFrom: {secretKeyRef: {name: db, key: absent}}
            resources:
              limits:
                memory: 1Gi
            volumeMounts:
            - name: data
              mountPath: /data
              subPath: dumps
            livenessProbe:
              httpGet:
                port: 80
                httpHeaders:
                - name: Authorization
                  value: Bearer §
                - {name: Cookie, value: §}
          volumes:
          - name: data
---
apiVersion: v1
kind: Secret
metadata: {name: db}
data: {first: §, second: §}
stringData:
  third: §
`

// A lineSlip replaces a match of pattern in one line.
type lineSlip struct{ pattern, with string }

// pastedCommands holds commands whose secret follows the program's name.
var pastedCommands = []string{"mysqldump -p§ shop", "PGPASSWORD=§ pg_dump", "psql postgres://app:§@db/shop", "login --token §"}

// slipsByKind returns the slips that are tried on each line.
func slipsByKind() map[string][]lineSlip {
	kinds := map[string][]lineSlip{
		"commas": {
			{`§`, "a,§"}, {`§`, "a,§,§"}, {`§`, "a,b, §"}, {`§`, "a,§=b"}, {`§`, "host=db,password=§"}, {`§`, "a,§ b"},
			{`value: §`, "value: a, §"}, {`value: §`, "value: a,§: b"}, {`value: §`, "§"}, {`args: \[(.*)\]`, "args: a, $1"},
		},
		"missing spaces": {{`: `, ":"}, {`: §`, ":§"}, {`: §`, " §"}, {`: §`, "=§"}, {`- `, "-"}, {`, `, ","}},
		"lost indentation": {
			{`^ +`, ""}, {`^ `, ""}, {`^  `, ""}, {`^    `, ""}, {`^ +`, "  "}, {`^`, "  "},
			{`^ +(command|args|env):\n`, ""}, {`^( +)(command|args|env):\n`, "$1  - -p§\n"}, {`- \|`, "-"},
		},
		"annotations among the labels": {{`^ +annotations:\n`, ""}, {`annotations:`, "  annotations:"}, {`annotations:`, "labels:"}},
		"commands in the wrong field":  {{`name: [A-D]\b`, "name: A=§"}, {`name: (Cookie|Authorization)`, `name: "$1: Bearer §"`}},
	}
	for _, command := range pastedCommands {
		kinds["commands in the wrong field"] = append(kinds["commands in the wrong field"],
			lineSlip{`^(     *[\w -]+: )[^{§]+\n`, "${1}" + command + "\n"},
			lineSlip{`^(    [\w -]+: [^{§]+)\n`, "$1 " + command + "\n"}, // reports quote the object's own name whole
			lineSlip{`^(  (schedule|timeZone|concurrencyPolicy): .*)\n`, "$1 " + command + "\n"},
			lineSlip{`0 3 \* \* \*`, `"@every 1h ` + command + `"`},
			lineSlip{`0 3 \* \* \*`, `"@daily ` + command + `"`},
			lineSlip{`\* \* \*`, command},
		)
	}
	return kinds
}

// withEachSlip returns the text once for each line that one of the slips changes.
func withEachSlip(text string, slips []lineSlip) (texts []string) {
	lines := strings.SplitAfter(text, "\n")
	for _, slip := range slips {
		pattern := regexp.MustCompile(slip.pattern)
		for i, line := range lines {
			if changed := pattern.ReplaceAllString(line, slip.with); changed != line {
				texts = append(texts, strings.Join(slices.Concat(lines[:i], []string{changed}, lines[i+1:]), ""))
			}
		}
	}
	return texts
}

func TestNoSlipInAManifestRevealsASecret(t *testing.T) {
	t.Chdir(t.TempDir())
	report := func(t *testing.T, command, text string) string {
		require.NoError(t, os.WriteFile("in.yaml", []byte(plant(text)), 0o600))
		return reportOf(t, command+" in.yaml")
	}
	intact := report(t, "lint", manifestWithSecrets)
	require.Contains(t, intact, "has only first, second, third", "the manifest must be valid without a slip")

	for kind, slips := range slipsByKind() {
		t.Run(kind, func(t *testing.T) {
			texts := withEachSlip(manifestWithSecrets, slips)
			rand.New(rand.NewPCG(1, 2)).Shuffle(len(texts), func(i, j int) { texts[i], texts[j] = texts[j], texts[i] })
			var refused int
			for i, text := range texts[:min(len(texts), int(slow.Sample(40, 1000)))] {
				if strings.Contains(report(t, reportCommands[i%len(reportCommands)], text), "invalid-manifest") {
					refused++
				}
				require.False(t, t.Failed(), "the input was:\n%s", text)
			}
			require.NotZero(t, refused, "some slips must make the manifest invalid")
		})
	}
}

// pictureCommands lists each format of the pictures of an export.
var pictureCommands = []string{"timeline", "timeline -o svg", "timeline -o html"}

func TestNoPictureOfAnExportRevealsASecret(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, command := range pastedCommands {
		for _, export := range []string{
			exportWithExit("FallbackToLogsOnError", fmt.Sprintf("exitCode: 2, reason: Error, message: %q", "+ "+command+"\nrefused\n")),
			exportWithExit("File", fmt.Sprintf("exitCode: 128, reason: StartError, message: %q", `exec: "`+command+`": executable file not found in $PATH`)),
		} {
			require.NoError(t, os.WriteFile("in.yaml", []byte(plant(export)), 0o600))
			for _, picture := range pictureCommands {
				require.Regexp(t, `(exit|code) (2|128)\b`, reportOf(t, picture+" in.yaml"), "the exit code stays")
			}
		}
	}

	require.NoError(t, os.WriteFile("in.yaml", []byte(exportWithExit("File", "exitCode: 3, reason: Error, message: the disk is full")), 0o600))
	require.Contains(t, reportOf(t, "timeline -o svg in.yaml"), "the disk is full", "a container's own message stays")
}
