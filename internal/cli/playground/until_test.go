package playground

import (
	"strings"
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

func TestARunThatWasCutShortGoesFurther(t *testing.T) {
	hourly := cronJobWith("a", `schedule: "@hourly"`)
	for name, c := range map[string]struct {
		request     Request
		wantFurther *string
		wantThen    string
	}{
		"a Job with a later deadline": {
			request:     Request{Manifest: strings.Replace(piJob, "backoffLimit: 1", "activeDeadlineSeconds: 3600", 1), Do: "hang", Until: "10m"},
			wantFurther: new(""),
			wantThen:    "DeadlineExceeded",
		},
		"a later hang":        {request: Request{Manifest: piJob, Do: "fail after 1h, hang", Until: " 10m "}, wantFurther: new(""), wantThen: "would wait forever"},
		"a part of a day":     {request: Request{Manifest: hourly, Until: "1m"}, wantFurther: new(""), wantThen: "created 23 Jobs"},
		"a day":               {request: Request{Manifest: hourly, Until: "1d"}, wantFurther: new("48h"), wantThen: "created 47 Jobs"},
		"a frequent schedule": {request: Request{Manifest: cronJobWith("a", `schedule: "* * * * *"`), FillsUntil: true}, wantFurther: new("21m58s"), wantThen: "created 21 Jobs"},
		"no limit":            {request: Request{Manifest: hourly}},
		"a finished Job":      {request: Request{Manifest: piJob, Until: "10m"}},
		"a Job with a TTL":    {request: Request{Manifest: strings.Replace(piJob, "backoffLimit: 1", "ttlSecondsAfterFinished: 9999", 1), Until: "10m"}},
		"a suspended CronJob": {request: Request{Manifest: cronJobWith("a", "schedule: '@hourly'\n  suspend: true"), Until: "10m"}},
	} {
		report := Simulate(t.Context(), c.request)
		require.Equal(t, c.wantFurther, report.Further, name)
		assert.Equal(t, c.wantFurther != nil, strings.Contains(report.Explanation, `"Stop after" ended the simulation at`), name)
		if report.Further != nil {
			c.request.Until, c.request.FillsUntil = *report.Further, false
			assert.Contains(t, Simulate(t.Context(), c.request).Explanation, c.wantThen, name)
		}
	}
}
