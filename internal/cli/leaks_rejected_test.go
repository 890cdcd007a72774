package cli_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/jobsim/jobsim/internal/cli/clitest"
)

// This file tests that an error about rejected text hides a password, and still shows the mistake.

// jobWithLines returns a Job in block style. The lines follow the image of its container, on line 11.
func jobWithLines(lines ...string) string {
	return `apiVersion: batch/v1
kind: Job
metadata: {name: a}
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: main
        image: app
        ` + strings.Join(lines, "\n        ") + "\n"
}

func jobWithVariable(fields string) string { return jobWithLines("env: [{name: P, " + fields + "}]") }

func cronJobAt(schedule string) string {
	return fmt.Sprintf("{apiVersion: batch/v1, kind: CronJob, metadata: {name: a}, spec: {schedule: %q, jobTemplate: {spec: {%s}}}}\n", schedule, clitest.PayPod)
}

func TestErrorsShowTheMistakeButNoPassword(t *testing.T) {
	const (
		container  = `"spec.template.spec.containers[0]`
		afterValue = `unknown field after ` + container + `.env[0].value"; `
		quoteIt    = "between braces, a comma ends a value"
		notShown   = "its name is not shown"
	)
	for name, test := range map[string]struct{ input, want string }{
		"a comma in a value":         {jobWithVariable("value: a,hunter2"), afterValue + quoteIt},
		"a comma in a list of pairs": {jobWithVariable("value: host=db,password=hunter2"), afterValue + quoteIt},
		"a comma before an =":        {jobWithVariable("value: a,hunter2=b"), afterValue + quoteIt},
		"a comma before a colon":     {jobWithVariable("value: a,hunter2: b"), afterValue + quoteIt},
		"a comma and a space":        {jobWithVariable("value: a, hunter2"), afterValue + notShown},
		"a comma after quotes":       {jobWithVariable(`value: "a",hunter2`), afterValue + notShown},
		"a value without its key":    {jobWithVariable("hunter2"), `.env[0].name"; ` + notShown},
		"only a value":               {jobWithLines("env: [{hunter2}]"), `unknown field in ` + container + `.env[0]"`},
		"a comma in an image":        {jobWithContainer("a", "image: bot:a,hunter2@example.com/app"), `.image"; ` + quoteIt},
		"an argument after brackets": {jobWithContainer("a", "command: [mysql], hunter2"), `.command"; ` + notShown},
		"a line that left a script":  {jobWithLines("args:", "- |", "  cd /", `mysql -phunter2 -e "a: b"`), container + `.mysql ..."`},
		"an option that left it":     {jobWithLines("args:", "- |", `  mysql \`, `-phunter2 -e "a: b"`), container + `.-p..."`},

		"a command as the run time": {
			strings.Replace(jobWithLines(), "{name: a}", "{name: a, annotations: {jobsim.dev/run-time: mysql -phunter2}}", 1), `Invalid value: "mysql ..."`,
		},

		"stray text between braces":     {jobWithContainer("a", "image: app, EOF"), container + `.EOF"`},
		"stray text on its own line":    {jobWithContainer("a", "image: app,\n EOF"), container + `.EOF"`},
		"a key with null":               {jobWithVariable("default: null"), `.env[0].default"`},
		"an invented key":               {jobWithVariable("value: a, default: b"), `.env[0].default"`},
		"an invented key after a comma": {jobWithContainer("a", "image: app,environment: b"), container + `.environment"`},
		"a misspelled key":              {clitest.PayJob("backofLimit,"), `"spec.backofLimit"; did you mean backoffLimit?`},
		"a key with a space":            {jobWithVariable("value from: a"), `.env[0].value from"`},
		"children without indentation":  {jobWithLines("environment:", "DB_HOST: db"), container + `.environment"`},

		"a line of a crontab":      {cronJobAt("0 3 * * * mysqldump -phunter2 shop"), `"0 3 * * * mysqldump ...": expected exactly 5 fields, found 8: [0 3 * * * mysqldump ...]`},
		"a command after a day":    {cronJobAt("0 3 * * Mon login hunter2"), `"0 3 * * Mon login ..."`},
		"a command in five words":  {cronJobAt("0 3 * * P=hunter2"), `"0 3 * * P=...": must have only times`},
		"a command after @every":   {cronJobAt("@every 1h login hunter2"), `"@every 1h login ..."`},
		"too few fields":           {cronJobAt("15 2 * *"), `"15 2 * *"`},
		"a space between weekdays": {cronJobAt("0 9 * * Mon, Wed"), `"0 9 * * Mon, Wed"`},
		"a misspelled weekday":     {cronJobAt("0 9 * Jan Mnoday"), `"0 9 * Jan Mnoday"`},
		"another notation":         {cronJobAt("cron(0 9 ? * MON-FRI *)"), `"cron(0 9 ? * MON-FRI *)"`},
		"a zone in the schedule":   {cronJobAt("CRON_TZ=Europe/Berlin 0 9 * * *"), `"CRON_TZ=Europe/Berlin 0 9 * * *"`},

		"a value in a header's name": {
			jobWithLines(`livenessProbe: {httpGet: {port: 80, httpHeaders: [{name: "Authorization: Bearer hunter2"}]}}`), `"Authorization:..."`,
		},
		"arguments that joined a field": {jobWithLines("imagePullPolicy: Always", "  - hunter2"), `"Always ..."`},
		"a command after an image":      {jobWithContainer("a", "image: mysql:8 mysqldump -phunter2"), `"mysql:8 ..."`},
		"an image that was not filled":  {jobWithContainer("a", `image: "app:<no value>"`), `"app:<no value>"`},
		"a command after such an image": {jobWithContainer("a", `image: "app:<no value> login hunter2"`), `"app:<no value> ..."`},
		"a long number":                 {jobWithLines("workingDir: 20252025"), "is a string: write it in quotes\n"},
		"an invalid name":               {jobWithContainer("Sync_All", "image: app"), `"Sync_All"`},
		"an offset as a time zone":      {clitest.PayCronJob("timeZone: UTC+2,", ""), `"UTC+2"`},
		"a path that leaves a volume":   {jobWithLines(`volumeMounts: [{name: v, mountPath: /v, subPath: my files/../a}]`), `"my files/../a"`},
		"a field path":                  {jobWithVariable(`valueFrom: {fieldRef: {fieldPath: 'metadata.labels["app"]'}}`), `metadata.labels[\"app\"]`},
	} {
		t.Run(name, func(t *testing.T) {
			clitest.InDirectory(t, test.input)
			for _, command := range []string{"lint", "whatif --only drain"} {
				_, output := outcomeOf(command + " in.yaml")
				assert.Contains(t, output, test.want, command)
				assert.NotContains(t, output, plantedSecret, command)
				assert.Equal(t, strings.Contains(test.want, quoteIt), strings.Contains(output, quoteIt), output)
			}
		})
	}
}

func TestPiecesOfOneValueGetOneError(t *testing.T) {
	_, _, stderr := clitest.OnFile(t, jobWithLines("env: [{name: A, value: a,b,c, d}, {name: B, value: a,b}]"), "run")
	assert.Equal(t, 2, strings.Count(stderr, "in.yaml:11: "), stderr)
}

func TestMissingKeyListsNoPassword(t *testing.T) {
	for data, want := range map[string]string{
		"{password:hunter2}":            "has only 1 key without a value;",
		"{user: a, token: b,hunter2}":   "has only user, token, 1 key without a value;",
		"{user: a,token: b}":            "has only user, token;",
		"\n  DB_USER:\n  DB_PASWORD:":   "has only DB_USER, DB_PASWORD;",
		"\n  login -phunter2 --note: a": "has only login ...;",
	} {
		secret := "---\napiVersion: v1\nkind: Secret\nmetadata: {name: db}\nstringData: " + data + "\n"
		clitest.InDirectory(t, jobWithVariable("valueFrom: {secretKeyRef: {name: db, key: DB_PASSWORD}}")+secret)
		assert.Contains(t, assertKeepsSecret(t, "lint in.yaml"), want)
		assertKeepsSecret(t, "whatif in.yaml --only drain -o json")
	}
}

// Stories record the errors of kubectl word for word.
func TestOnlyTheSimulatedKubectlQuotesRejectedTextWhole(t *testing.T) {
	for _, manifest := range []string{
		cronJobAt("0 3 * * * login hunter2"),
		jobWithVariable("value: a,hunter2"),
		jobWithLines("login hunter2: a"),
	} {
		_, _, stderr := clitest.OnFile(t, manifest, "run")
		assert.NotContains(t, stderr, plantedSecret)

		_, stdout, stderr := clitest.ShellWith("kubectl apply -f in.yaml\n")
		assert.Contains(t, stdout+stderr, plantedSecret)
	}
}
