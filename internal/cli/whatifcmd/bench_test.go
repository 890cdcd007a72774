package whatifcmd_test

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/cputime"
)

// BenchmarkWhatifOfSchedules reports the processor time for a CronJob, as a multiple of the time for an
// hourly CronJob with the same run time.
func BenchmarkWhatifOfSchedules(b *testing.B) {
	for _, c := range []struct{ name, schedule, policy, flags string }{
		{"monthly", "@monthly", "Forbid", ""},
		{"an hour every minute", "* * * * *", "Allow", "--do=succeed after 1h"},
	} {
		b.Run(c.name, func(b *testing.B) {
			withSchedule := func(schedule string) string {
				return strings.Replace(clitest.PayCronJob("concurrencyPolicy: "+c.policy+", ", ""), "*/5 * * * *", schedule, 1)
			}
			b.ReportMetric(costRatio(b, withSchedule(c.schedule), withSchedule("@hourly"), cmp.Or(c.flags, "--all")), "times-hourly")
		})
	}
}

// BenchmarkWhatifOfEqualPods reports the processor time for a Job of 100 equal pods, as a multiple of the
// time for a Job of one pod.
func BenchmarkWhatifOfEqualPods(b *testing.B) {
	wide := clitest.PayJob("completionMode: Indexed, completions: 100, parallelism: 100, ")
	b.ReportMetric(costRatio(b, wide, clitest.PayJob(""), "--all"), "times-one-pod")
}

// costRatio returns the processor time of whatif for the manifest, divided by the time for the reference.
func costRatio(b *testing.B, manifest, reference, flag string) float64 {
	b.Chdir(b.TempDir())
	var used [2]time.Duration
	for b.Loop() {
		for i, text := range []string{manifest, reference} {
			require.NoError(b, os.WriteFile("in.yaml", []byte(text), 0o600))
			before := cputime.Used()
			status, _, stderr := clitest.Invoke("whatif", "in.yaml", "--all", flag)
			require.Zero(b, status, stderr)
			used[i] += cputime.Used() - before
		}
	}
	return float64(used[0]) / float64(used[1])
}

// BenchmarkWhatif reports the processor time of whatif for a one-pod Job, as a multiple of run's.
func BenchmarkWhatif(b *testing.B) {
	b.Chdir(b.TempDir())
	require.NoError(b, os.WriteFile("in.yaml", []byte(clitest.PayJob("")), 0o600))
	used := map[string]time.Duration{}
	for b.Loop() {
		for command, times := range map[string]int{"run": 50, "whatif": 1} {
			before := cputime.Used()
			for range times {
				if status, _, stderr := clitest.Invoke(command, "in.yaml"); status != 0 {
					b.Fatal(fmt.Sprint(status, stderr))
				}
			}
			used[command] += (cputime.Used() - before) / time.Duration(times)
		}
	}
	b.ReportMetric(float64(used["whatif"])/float64(used["run"]), "runs/whatif")
}

// BenchmarkWhatifOfTwins reports the processor time for 100 Jobs that differ only in names and images,
// as a multiple of the time for one.
func BenchmarkWhatifOfTwins(b *testing.B) {
	b.Chdir(b.TempDir())
	var many strings.Builder
	for i := range 100 {
		many.WriteString(strings.NewReplacer("pay", fmt.Sprint("pay-", i), "image: x", fmt.Sprint("image: x", i)).Replace(clitest.PayJob("")) + "---\n")
	}
	require.NoError(b, os.WriteFile("one.yaml", []byte(clitest.PayJob("")), 0o600))
	require.NoError(b, os.WriteFile("many.yaml", []byte(many.String()), 0o600))
	used := map[string]time.Duration{}
	for b.Loop() {
		for _, file := range []string{"one.yaml", "many.yaml"} {
			before := cputime.Used()
			status, _, stderr := clitest.Invoke("whatif", file)
			require.Zero(b, status, stderr)
			used[file] += cputime.Used() - before
		}
	}
	b.ReportMetric(float64(used["many.yaml"])/float64(used["one.yaml"]), "times-one-Job")
}

// BenchmarkWhatifOfAScript reports the processor time for a Job with a script, as a multiple of the time for the
// same Job without a command.
func BenchmarkWhatifOfAScript(b *testing.B) {
	for _, c := range []struct{ name, fields string }{
		{"one pod", "backoffLimit: 0, "},
		{"120 indexes", "backoffLimit: 0, completionMode: Indexed, completions: 120, parallelism: 50, "},
	} {
		b.Run(c.name, func(b *testing.B) {
			withScript := realisticJob("tiles", c.fields, tilesScript)
			b.ReportMetric(costRatio(b, withScript, realisticJob("tiles", c.fields, ""), "--budget=48"), "times-no-script")
		})
	}
}

// BenchmarkRealisticJobs reports the processor time of the gates and of the full report.
func BenchmarkRealisticJobs(b *testing.B) {
	wide := realisticJob("tiles", "backoffLimit: 0, completionMode: Indexed, completions: 120, parallelism: 50, ", tilesScript)
	minutely := strings.NewReplacer("@hourly", "* * * * *", "{name: poll}", "{name: poll, annotations: {jobsim.dev/run-time: 75m}}").
		Replace(realisticCronJob("poll", "schedule: '@hourly', ", "", tilesScript))
	onNodes := realisticCronJob("audit", "schedule: '0 5 1 12 *', concurrencyPolicy: Forbid, ", "", tilesScript) + "---\n" +
		realisticCronJob("poll", "schedule: '*/5 * * * *', ", "activeDeadlineSeconds: 200, ", tilesScript) +
		clitest.ClusterDocument("nodes: [{name: a}, {name: b}, {name: c}]")
	huge := realisticJob("tiles", "completionMode: Indexed, completions: 100000, parallelism: 100, ", tilesScript)
	for _, c := range []struct {
		name, input, flag string
		status            int
	}{
		{"critical gate on listed nodes", onNodes, "--fail-on=critical", 1},
		{"critical gate on 32 that share nodes", cronJobsOnNodes(32), "--fail-on=critical", 0},
		{"report on 16 that share nodes", cronJobsOnNodes(16), "--output=text", 0},
		{"critical gate on 100000 indexes", huge, "--fail-on=critical", 0},
		{"critical gate on 200", differentJobs(200), "--fail-on=critical", 1},
		{"serious gate on 10", differentJobs(10), "--fail-on=serious", 1},
		{"report on one pod", realisticJob("tiles", "backoffLimit: 0, ", tilesScript), "--output=text", 0},
		{"report on 120 indexes", wide, "--output=text", 0},
		{"critical gate on 120 indexes", wide, "--fail-on=critical", 0},
		{"report on 75m every minute", minutely, "--output=text", 0},
	} {
		b.Run(c.name, func(b *testing.B) {
			clitest.InRepository(b, map[string]string{"in.yaml": c.input})
			before := cputime.Used()
			for b.Loop() {
				status, _, stderr := clitest.Invoke("whatif", "in.yaml", c.flag)
				require.Equal(b, c.status, status, stderr)
			}
			b.ReportMetric((cputime.Used()-before).Seconds()/float64(b.N), "cpu-s/op")
		})
	}
}

// BenchmarkGateOnSharedCluster reports the processor time of the gate for each CronJob. It must not grow with their number.
func BenchmarkGateOnSharedCluster(b *testing.B) {
	const class = "---\n{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: batch}, value: 100}\n"
	for _, c := range []struct {
		name  string
		input func(n int) string
	}{
		{"plain", cronJobsOnNodes},
		{"roomy quota", func(n int) string {
			return cronJobsOnNodes(n) + clitest.QuotaDocument("default", fmt.Sprintf("requests.cpu: %d, count/jobs.batch: %d", 4*n, 10*n))
		}},
		{"priority class", func(n int) string {
			return strings.ReplaceAll(cronJobsOnNodes(n), "restartPolicy", "priorityClassName: batch, restartPolicy") + class
		}},
		{"crowded nodes", func(n int) string { return strings.ReplaceAll(cronJobsOnNodes(n), "cpu: 8", "cpu: 4") }},
		{"tight quota without nodes", func(n int) string {
			cronJobs := cronJobsOnNodes(n)
			return cronJobs[:strings.LastIndex(cronJobs, "---")] + clitest.QuotaDocument("default", fmt.Sprint("requests.cpu: ", n*9/10))
		}},
		{"roomy quota without nodes", func(n int) string {
			cronJobs := cronJobsOnNodes(n)
			return cronJobs[:strings.LastIndex(cronJobs, "---")] + clitest.QuotaDocument("default", fmt.Sprint("requests.cpu: ", n))
		}},
		{"a tight quota for every five", func(n int) (text string) {
			for i := range n / 5 {
				team := strings.ReplaceAll(underQuota("pods: 2", fiveHourly("")...), "metadata: {name: ",
					fmt.Sprintf("metadata: {namespace: team%d, name: ", i))
				text += "---\n" + strings.Replace(team, ", namespace: default", "", 1)
			}
			return text
		}},
	} {
		for _, n := range []int{10, 40, 160} {
			b.Run(fmt.Sprint(c.name, "/", n), func(b *testing.B) {
				clitest.InRepository(b, map[string]string{"in.yaml": c.input(n)})
				before := cputime.Used()
				for b.Loop() {
					status, stdout, stderr := clitest.Invoke("whatif", "in.yaml", "--fail-on=critical")
					require.Zero(b, status, stdout+stderr)
				}
				b.ReportMetric(1000*(cputime.Used()-before).Seconds()/float64(b.N*n), "cpu-ms/CronJob")
			})
		}
	}
}

// cronJobsOnNodes returns n sound CronJobs, and a Cluster document with a node for every four of them.
func cronJobsOnNodes(n int) string {
	schedules := []string{"*/5 * * * *", "*/15 * * * *", "@hourly", "30 */2 * * *", "@daily", "0 4 * * *", "@weekly", "@monthly"}
	var tenants []tenant
	var nodes []string
	for i := range n {
		seconds := 60 * (1 + i%8*10)
		tenants = append(tenants, tenant{
			name: fmt.Sprint("c", i), schedule: schedules[i%8], runTime: fmt.Sprint(seconds, "s"), cpu: 1,
			cron: forbids, job: fmt.Sprintf("backoffLimit: 2, activeDeadlineSeconds: %d, ", 5*seconds),
		})
		if i%4 == 0 {
			nodes = append(nodes, fmt.Sprintf("{name: n%d, cpu: 8}", i))
		}
	}
	return sharedCluster("nodes: ["+strings.Join(nodes, ", ")+"]", tenants...)
}

// differentJobs returns the manifests of n realistic Jobs and CronJobs, no two of which can share a report. One in
// five is Indexed, with 100 or more completions.
func differentJobs(n int) string {
	schedules := []string{"*/5 * * * *", "@hourly", "@daily", "@weekly", ""}
	policies := []string{"Allow", "Forbid", "Replace"}
	var manifests []string
	for i := range n {
		name := fmt.Sprint("tiles-", i)
		script := strings.ReplaceAll(tilesScript, "monthly", name)
		fields := fmt.Sprintf("backoffLimit: %d, ttlSecondsAfterFinished: %d, ", i%7, 3600+i)
		if i%2 == 0 {
			fields += "activeDeadlineSeconds: 1800, "
		}
		schedule := schedules[i%len(schedules)]
		if schedule == "" {
			fields += fmt.Sprintf("completionMode: Indexed, completions: %d, parallelism: 20, ", 100+i%50)
			manifests = append(manifests, realisticJob(name, fields, script))
			continue
		}
		cronFields := fmt.Sprintf("schedule: '%s', concurrencyPolicy: %s, ", schedule, policies[i%len(policies)])
		manifests = append(manifests, realisticCronJob(name, cronFields, fields, script))
	}
	return strings.Join(manifests, "---\n")
}

// realisticJob returns a Job with further fields in its spec. Each field must end with a comma.
func realisticJob(name, fields, script string) string {
	return fmt.Sprintf("apiVersion: batch/v1\nkind: Job\nmetadata: {name: %s}\nspec: {%s%s}\n", name, fields, realisticTemplate(script))
}

// realisticCronJob is like realisticJob for a CronJob. cronFields must have the schedule.
func realisticCronJob(name, cronFields, fields, script string) string {
	return fmt.Sprintf("apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: %s}\nspec: {%sjobTemplate: {spec: {%s%s}}}\n",
		name, cronFields, fields, realisticTemplate(script))
}

// realisticTemplate returns a pod template with a dozen variables, resources and volumes. If the script is
// empty, its container has no command.
func realisticTemplate(script string) string {
	command := ""
	if script != "" {
		command = fmt.Sprintf("command: [bash, -c, %q], ", script)
	}
	env := "{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}, {name: TOKEN, valueFrom: {secretKeyRef: {name: maps, key: token}}}"
	for i := range 10 {
		env += fmt.Sprintf(", {name: SETTING_%d, value: value-%d}", i, i)
	}
	return `template: {metadata: {labels: {app: tiles, team: maps}}, spec: {restartPolicy: Never,
  volumes: [{name: scratch, emptyDir: {}}, {name: styles, configMap: {name: styles}}],
  containers: [{name: main, image: "example.com/tiles:1", ` + command + `env: [` + env + `],
    resources: {requests: {cpu: "2", memory: 8Gi}, limits: {memory: 8Gi}},
    volumeMounts: [{name: scratch, mountPath: /scratch}, {name: styles, mountPath: /etc/styles}]}]}}`
}

// tilesScript is a script of 16 lines that runs programs which jobsim does not know.
var tilesScript = func() string {
	const layer = `echo "Rendering the layer LAYER"
fetch-layer --source "https://maps.example.com/layers/LAYER" --tile "${JOB_COMPLETION_INDEX:-0}" --output /scratch/input/LAYER.pbf
render-tile --input /scratch/input/LAYER.pbf --output /scratch/output/LAYER.png --zoom 14 --style /etc/styles/LAYER.json
`
	script := "set -euo pipefail\necho \"Starting $POD for the monthly map\"\nmkdir -p /scratch/input /scratch/output\n"
	for _, name := range []string{"roads", "rivers", "buildings", "forests"} {
		script += strings.ReplaceAll(layer, "LAYER", name)
	}
	return script + "upload-tiles /scratch/output s3://tiles/monthly/\n"
}()
