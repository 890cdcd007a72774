package playground

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func cronJobWith(name, spec string) string {
	return "---\napiVersion: batch/v1\nkind: CronJob\nmetadata: {name: " + name + "}\nspec:\n  " + spec +
		"\n  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: busybox}]}}}}\n"
}

func TestSuggestUntil(t *testing.T) {
	for spec, want := range map[string]string{
		`schedule: "* * * * *"`:                         "10m59s",
		`schedule: 0-59 * * * ?`:                        "10m59s",
		"schedule: >-\n    */5 * * * *":                 "54m59s",
		`schedule: "@every 1m"`:                         "10m59s",
		`schedule: "* 9 * * *"`:                         "9h9m59s",
		"schedule: '* 9 * * *'\n  timeZone: Asia/Dubai": "5h9m59s",
		`schedule: "*/30 * * * *"`:                      "",
		`schedule: "* * * * 1"`:                         "", // the run waits for the first Job
		`schedule: "@weekly" # schedule: "* * * * *"`:   "",
		"schedule: '* * * * *'\n  suspend: true":        "",
		`schedule: "0 0 31 2 *"`:                        "",
		`schedule: "* * *"`:                             "",
	} {
		assert.Equal(t, want, suggestUntil(read(cronJobWith("a", spec))), spec)
	}
	assert.Empty(t, suggestUntil(read(piJob)))
	assert.Equal(t, "10m59s", suggestUntil(read(cronJobWith("a", `schedule: "* * * * *"`)+cronJobWith("b", `schedule: "*/5 * * * *"`))))
}

func TestUntilEndsOnlyTheSingleRun(t *testing.T) {
	filled := Request{Manifest: cronJobWith("a", `schedule: "* * * * *"`), Do: "succeed after 1h", FillsUntil: true}
	run := Simulate(t.Context(), filled)
	assert.Empty(t, run.Error)
	assert.Contains(t, run.Explanation, "10 Jobs")
	assert.Contains(t, run.Notes, `"Stop after" is 10m59s`)

	shared := Request{Manifest: filled.Manifest, Do: filled.Do, Until: run.Until}
	assert.Equal(t, run, Simulate(t.Context(), shared))
	for _, r := range []Request{filled, shared} {
		r.Study = "odds"
		odds := Simulate(t.Context(), r)
		require.NotNil(t, odds.Complete, odds.Error)
		assert.Equal(t, 1.0, *odds.Complete)
		r.Case = odds.Rows[0].Case
		assert.Equal(t, outcomeComplete, Simulate(t.Context(), r).Outcome)
	}

	typed := Request{Manifest: filled.Manifest, Do: filled.Do, Until: "5m"}
	assert.Empty(t, Simulate(t.Context(), typed).Notes)
	typed.Study = "odds"
	assert.Equal(t, 1.0, *Simulate(t.Context(), typed).Complete)
}
