package cmdinput_test

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

func TestTimedJobNameCanBeSelected(t *testing.T) {
	needHelm(t)
	timed := blockingCronJob(`sync-{{ now | date "20060102-150405" }}`, "")
	inChart(t, map[string]string{"templates/sync.yaml": when(`ne (now | date "20060102") "20260101"`, timed)})
	_, stdout, _ := clitest.Invoke("whatif", ".", "--helm", "--job", "sync-20260101-000000", "--only", "hang")
	assert.Contains(t, stdout, "default/sync-20260101-000000")
}

func TestTimedJobKeepsItsFingerprint(t *testing.T) {
	needHelm(t)
	inChart(t, map[string]string{
		"templates/x.yaml": blockingCronJob(`a-{{ now | unixEpoch }}`, "") + blockingCronJob(`b-{{- now | date "200601021504" }}`, ""),
	})
	var logs []string
	for _, zone := range []string{"Asia/Tokyo", "America/Denver"} {
		t.Setenv("TZ", zone)
		_, stdout, _ := clitest.Invoke("lint", ".", "--helm", "-o", "sarif")
		logs = append(logs, stdout)
	}
	assert.Contains(t, logs[0], "a-1767225600")
	assert.Contains(t, logs[0], "b-202601010000")
	assert.Equal(t, logs[0], logs[1])
}

func TestFixedTimeChangesNothingElse(t *testing.T) {
	needHelm(t)
	const stamp, random = "{{ now | unixEpoch }}", "{{ randAlpha 20 | lower }}"
	job := func(name, more string) string {
		return "---\napiVersion: batch/v1\nkind: Job\nmetadata:\n  name: " + name + "\n  " + more + "\nspec: {" + clitest.PayPod + "}\n"
	}
	for name, c := range map[string]struct {
		template, command, want, unwanted string
		status                            int
	}{
		"a timed name is no fixed name": {command: "lint", unwanted: "immutable-job"},
		"a random annotation":           {template: job("a", "annotations: {a: "+random+"}"), command: "lint", want: "immutable-job"},
		"capital letters":               {template: job("a-{{ randAlpha 40 }}", ""), command: "whatif", want: "RFC 1123", status: 2},
		"two random names":              {template: job(random, "") + job(random, ""), command: "whatif --only oom", want: "3 Jobs"},
		"only the date":                 {template: blockingCronJob(`a-{{ now | date "20060102" }}`, ""), command: "lint", unwanted: "a-20260101"},
		"an unknown Job":                {command: "whatif --job timed-1", want: "timed-1767225600", status: 2},
		"a stamp that cannot be fixed": {
			template: "{{ $t := now | unixEpoch }}\n" + job("a-{{ $t }}", ""),
			command:  "whatif --job timed-1767225600", want: "there is no Job", status: 2,
		},
		"a timed Secret": {
			template: "apiVersion: v1\nkind: Secret\nmetadata:\n  name: s-" + stamp + "\nstringData: {a: b}\n" +
				blockingCronJob("a", "env: [{name: A, valueFrom: {secretKeyRef: {name: s-"+stamp+", key: typo}}}]"),
			command: "lint", status: 1, want: "missing-key",
		},
	} {
		inChart(t, map[string]string{
			"templates/on.yaml": job("timed-"+stamp, ""), "templates/x.yaml": c.template, "cluster.yaml": clitest.ClusterDocument("names: numbered"),
		})
		status, stdout, stderr := invoke(c.command + " . --helm")
		assert.Equal(t, c.status, status, "%s: %s%s", name, stdout, stderr)
		assert.Contains(t, stdout+stderr, c.want, name)
		if c.unwanted != "" {
			assert.NotContains(t, stdout, c.unwanted, name)
		}
	}
}

func TestTimeStampInsideAString(t *testing.T) {
	needHelm(t)
	const epoch, date = "{{ now | unixEpoch }}", `{{ now | date "20060102150405" }}`
	for stamp, fixed := range map[string]string{epoch: "1767225600", date: "20260101000000"} {
		quoted := strconv.Quote(stamp)
		for name, c := range map[string]struct{ argument, values, schema string }{
			"double quotes in the values": {argument: ".Values.at", values: "at: " + quoted},
			"single quotes in the values": {argument: ".Values.at", values: "at: '" + stamp + "'"},
			"a string in a template":      {argument: quoted},
			"a raw string in a template":  {argument: "`" + stamp + "`"},
			"a schema":                    {argument: "`" + stamp + "`", schema: `"description": ` + quoted},
		} {
			inChart(t, map[string]string{
				"values.yaml":        c.values,
				"values.schema.json": "{" + c.schema + "}",
				"templates/on.yaml": "apiVersion: v1\nkind: Secret\nmetadata:\n  name: s-" + stamp + "\nstringData: {a: b}\n" +
					blockingCronJob("a", "env: [{name: A, valueFrom: {secretKeyRef: {name: s-{{ tpl "+c.argument+" . }}, key: typo}}}]"),
			})
			status, stdout, stderr := invoke("lint . --helm --fail-on not-checked")
			assert.Equal(t, 1, status, "%s: %s%s", name, stdout, stderr)
			assert.NotContains(t, stdout, "not-checked", name)
			assert.Contains(t, stdout, "missing-key", name)
			assert.Contains(t, stdout, "s-"+fixed, name)
		}
	}
}

func TestChartThatNeedsTheRealTimeRenders(t *testing.T) {
	needHelm(t)
	inChart(t, map[string]string{
		"values.yaml":        "at: '{{ now | unixEpoch }}'",
		"values.schema.json": `{"properties": {"at": {"pattern": "now"}}}`,
		"templates/on.yaml":  blockingCronJob("a-{{ now | unixEpoch }}", ""),
	})
	status, stdout, _ := invoke("lint . --helm --fail-on not-checked --ignore invalid-image")
	assert.Zero(t, status, stdout)
	assert.Contains(t, stdout, "forbid-no-deadline")
}
