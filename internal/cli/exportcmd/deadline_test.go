package exportcmd_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/jobsim/jobsim/internal/cli/clitest"
	"github.com/jobsim/jobsim/internal/dev/slow"
)

const (
	withInit    = "initContainers: [{name: setup, image: app}],"
	withSidecar = "initContainers: [{name: setup, image: app, restartPolicy: Always, startupProbe: {tcpSocket: {port: 80}, failureThreshold: 999}}],"
	withVolume  = "volumes: [{name: db, secret: {secretName: db}}],"
	withMount   = "volumeMounts: [{name: db, mountPath: /db}],"
	withKey     = "envFrom: [{secretRef: {name: db}}],"
	twoNodes    = "nodes: [{name: a}, {name: b}], "
	notShown    = "The input does not show how the time was spent."
)

func secretAt(at string) string {
	return "missing: [secret/db], steps: [{at: " + at + ", create: secret/db}]"
}

func nodeAt(at string) string {
	return "nodes: [{name: a, unschedulable: true}], steps: [{at: " + at + ", uncordonNode: a}]"
}

func quotaAt(at string) string {
	return "quotas: [{name: team, pods: 0}], steps: [{at: " + at + ", removeQuota: team}]"
}

// An exportCase is a Job, the way in which it is exported, and the right diagnosis.
type exportCase struct {
	job          troubledJob
	until, kinds string // the defaults are 40m and jobs,pods,events
	drop         string // a regular expression for the objects that the export lacks
	want, not    string // regular expressions
	cause        string // its kind, pod and container
}

func (c exportCase) check(t *testing.T) {
	export := exportOf(t, c.job.manifest(), cmp.Or(c.kinds, "jobs,pods,events"), "--until", cmp.Or(c.until, "40m"))
	if c.drop != "" {
		export = withoutItems(t, export, regexp.MustCompile(c.drop))
	}
	_, report, stderr := clitest.OnFile(t, export, "diagnose", "--all")
	assert.Regexp(t, "(?s)"+c.want, report, stderr)
	if c.not != "" {
		assert.NotRegexp(t, c.not, report)
	}
	_, output, _ := clitest.OnFile(t, export, "diagnose", "-o", "json")
	cause := onlyCause(t, output)
	assert.Equal(t, c.cause, strings.TrimSpace(fmt.Sprintln(cause.Kind, cause.Pod, cause.Container)), report)
}

func withoutItems(t *testing.T, export string, drop *regexp.Regexp) string {
	var list struct {
		Kind  string            `json:"kind"`
		Items []json.RawMessage `json:"items"`
	}
	require.NoError(t, json.Unmarshal([]byte(export), &list))
	list.Items = slices.DeleteFunc(list.Items, func(item json.RawMessage) bool { return drop.Match(item) })
	text, err := json.Marshal(list)
	require.NoError(t, err)
	return string(text)
}

// Each Job has a deadline of ten minutes, unless it or its pods set another.
func TestDiagnoseSaysWhatUsedUpADeadline(t *testing.T) {
	const (
		running    = "Running j-00001 main"
		image      = "ImagePull j-00001 main"
		twoIndexes = "completionMode: Indexed, completions: 2, parallelism: 2,"
	)
	slowPull := troubledJob{cluster: "latency: {pull: 9m}"}
	podDeadline := troubledJob{spec: "backoffLimit: 0,", pod: "activeDeadlineSeconds: 600,", cluster: slowPull.cluster}
	slowSidecar := troubledJob{pod: withSidecar, init: "{do: hang, onProbe: {answersAfter: 8m}}"}
	expired := troubledJob{spec: "activeDeadlineSeconds: 14400,", cluster: "eventTTL: 1h, " + nodeAt("150m")}
	for name, c := range map[string]exportCase{
		"a slow pull": {
			job:   slowPull,
			want:  `waited 9m for an image .*spent waiting for an image \(9m\) and running containers \(1m\)\.`,
			cause: image,
		},
		"a slow pull in a deleted Job": {
			job: slowPull, kinds: "events",
			want:  `waited 9m for an image .*cover its last 10m\. The time was spent waiting for an image \(9m\)`,
			cause: image,
		},
		"a slow pull without events": {
			job: slowPull, kinds: "jobs,pods",
			want: notShown,
		},
		"a slow pull in a pod that is still stopping": {
			job: troubledJob{do: "{do: hang, onTerm: {ignore: true}}", cluster: slowPull.cluster}, until: "610s",
			want:  `waited 9m for an image`,
			cause: image,
		},
		"a slow pull in many pods": {
			job:   troubledJob{spec: "parallelism: 30,", cluster: slowPull.cluster},
			want:  `waited 9m for an image .*does not show \(9m\)`,
			cause: image,
		},
		"a slow pull before a success": {
			job:  troubledJob{do: "succeed", cluster: slowPull.cluster},
			want: `completed`, not: `waited|spent`,
		},
		"a pull for half of the time": {
			job:   troubledJob{cluster: "latency: {pull: 5m, start: 1s}"},
			want:  `waited 5m for an image`,
			cause: running,
		},
		"a short pull": {
			job:  troubledJob{cluster: "latency: {pull: 59s}"},
			want: `spent running containers \(9m1s\)`, not: `waited`,
			cause: running,
		},
		"an endless pull": {
			job:  troubledJob{cluster: "latency: {pull: 11m}"},
			want: `The whole time was spent waiting for an image`, not: `do not tell|running`,
			cause: image,
		},
		"a missing image": {
			job:  troubledJob{do: "imageCannotBePulled"},
			want: `events end with Failed: Failed to pull image "app"`, not: `waited`,
			cause: "ImagePull j-00001",
		},
		"a missing image beside a helper": {
			job:   troubledJob{spec: "activeDeadlineSeconds: 60,", do: "imageCannotBePulled", helper: "hang"},
			want:  `Failed to pull image.*running containers`,
			cause: "ImagePull j-00001",
		},
		"a missing image beside a helper whose end is unknown": {
			job: troubledJob{do: "imageCannotBePulled", helper: "hang"}, drop: "Killing",
			want:  notShown,
			cause: "ImagePull j-00001",
		},
		"a missing image beside a helper whose events have expired": {
			job: troubledJob{do: "imageCannotBePulled", helper: "hang"}, drop: `\{helper\}|"Scheduled"|"SuccessfulCreate"`,
			want:  notShown,
			cause: "ImagePull j-00001",
		},
		"a missing command beside a helper": {
			job:   troubledJob{do: "commandNotFound start", helper: "hang"},
			want:  `command start not found`,
			cause: "CommandNotFound j-00001 main",
		},
		"a missing command that is retried": {
			job:  troubledJob{spec: "backoffLimit: 99,", policy: "OnFailure", do: "commandNotFound start"},
			want: `command start not found`, not: `waited`,
			cause: "CommandNotFound j-00001 main",
		},
		"a pull at each restart": {
			job:  troubledJob{policy: "OnFailure", container: "imagePullPolicy: Always,", do: "fail after 4m", cluster: "latency: {pull: 2s}"},
			want: `spent running and restarting containers`, not: `waited`,
			cause: "CrashLoop j-00001 main",
		},
		"a late volume": {
			job:   troubledJob{pod: withVolume, container: withMount, cluster: secretAt("8m")},
			want:  `waited 8m13s in ContainerCreating for a volume .FailedMount: .*"db" not found`,
			cause: "FailedMount j-00001",
		},
		"a late key": {
			job:   troubledJob{spec: "activeDeadlineSeconds: 180,", container: withKey, cluster: secretAt("2m")},
			want:  `waited 2m.* to start container main .*"db" not found`,
			cause: "CannotStart j-00001 main",
		},
		"a late node": {
			job:  troubledJob{cluster: nodeAt("9m")},
			want: `waited 9m for a node`, not: `(?s)waited.*waited`,
			cause: "Unschedulable j-00001",
		},
		"a late quota": {
			job:   troubledJob{cluster: quotaAt("8m")},
			want:  `For 8m3s, the API server refused .*exceeded quota.*describe resourcequota`,
			cause: "FailedCreate",
		},
		"a late quota, with only warnings": {
			job: troubledJob{cluster: quotaAt("8m")}, drop: `"Normal"`,
			want: `For at least 7m3s, the API server refused .*without a pod \(7m3s\) and in ways that the input does not show \(2m57s\)`, not: `For the last`,
			cause: "FailedCreate",
		},
		"an early quota, with only warnings": {
			job: troubledJob{cluster: quotaAt("3m")}, drop: `"Normal"`,
			want: `For at least 2m3s, .*spent in ways that the input does not show`,
		},
		"a brief quota before a short deadline, with only warnings": {
			job: troubledJob{spec: "activeDeadlineSeconds: 60,", cluster: quotaAt("5s")}, drop: `"Normal"`,
			want: `does not show`, not: `For the last`,
		},
		"a quota that admits too few pods, with only warnings": {
			job: troubledJob{spec: "parallelism: 4, completions: 8,", do: "succeed after 2m", cluster: "quotas: [{name: q, pods: 1}]"}, drop: `"Normal"`,
			want:  `For the last 1m57s, the API server refused .*describe resourcequota`,
			cause: "FailedCreate",
		},
		"a quota that refuses to replace a pod whose events have expired": {
			job: troubledJob{spec: "activeDeadlineSeconds: 14400,", cluster: `eventTTL: 1h, quotas: [{name: q, pods: 1}],
  steps: [{at: 2m, setQuota: q, pods: 0}, {at: 150m, evict: job/j}]`}, until: "241m",
			want:  `For the last 1h25m47s, the API server refused .*describe resourcequota`,
			cause: "FailedCreate",
		},
		"an early quota before failures": {
			job:   troubledJob{do: "fail", cluster: quotaAt("4m")},
			want:  `For 4m3s, the API server refused`,
			cause: "Exited j-00001 main",
		},
		"three waits": {
			job:   troubledJob{pod: withVolume, container: withMount, cluster: "latency: {schedule: 4m, pull: 9m}, " + secretAt("5m30s")},
			want:  `waited 4m for a node.* for an image.* for a volume`,
			cause: "Unschedulable j-00001",
		},
		"a slow init container": {
			job:   troubledJob{pod: withInit, init: "succeed after 9m"},
			want:  `waited 9m for init container setup\..*running containers \(1m\)`,
			cause: "Initializing j-00001 setup",
		},
		"a quick init container": {
			job:  troubledJob{pod: withInit, init: "succeed after 5s"},
			want: `running containers \(9m55s\)`, not: `setup`,
			cause: running,
		},
		"an init container that hangs": {
			job:   troubledJob{pod: withInit, init: "hang"},
			want:  `The whole time was spent running init containers`,
			cause: "Running j-00001 setup",
		},
		"an init container that fails slowly": {
			job:   troubledJob{pod: withInit, init: "fail after 4m"},
			want:  `spent running init containers`,
			cause: "Exited j-00001 setup",
		},
		"an init container that fails and then hangs": {
			job:   troubledJob{pod: withInit, init: "'fail after 5s, hang'"},
			want:  `waited 9m50s for init container setup`,
			cause: "Initializing j-00002 setup",
		},
		"an init container that recovers": {
			job:   troubledJob{policy: "OnFailure", pod: withInit, init: "'fail, succeed'"},
			want:  `spent running containers`,
			cause: running,
		},
		"a slow sidecar": {
			job:   slowSidecar,
			want:  `waited 8m for the startup probe of sidecar setup`,
			cause: "SidecarProbe j-00001 setup",
		},
		"a slow sidecar in a deleted Job": {
			job: slowSidecar, kinds: "events",
			want:  `waited 8m for the startup probe of sidecar setup`,
			cause: "SidecarProbe j-00001 setup",
		},
		"a sidecar that its probe stops": {
			job:   troubledJob{pod: strings.Replace(withSidecar, "999", "12", 1), init: slowSidecar.init},
			want:  `failed its startup probe`,
			cause: "ProbeFailed j-00001 setup",
		},
		"expired events": {
			job: expired, until: "241m",
			want: notShown, not: `waited`,
			cause: running,
		},
		"expired events of a deleted Job": {
			job: expired, until: "241m", kinds: "events",
			want: notShown, not: `cover`,
		},
		"a wait before a suspension": {
			job: troubledJob{cluster: "nodes: [{name: a, unschedulable: true}], steps: [{at: 9m, suspend: job/j}, {at: 10m, uncordonNode: a}, {at: 11m, resume: job/j}]"}, kinds: "events",
			want: `last 10m. The whole time was spent running containers`, not: `waited`,
			cause: "Running j-00002 main",
		},
		"an early failure": {
			job:   troubledJob{do: "'exit 3 after 9s, hang'"},
			want:  `running containers \(9m50s\) and in back-off between pods \(10s\).*involvedObject.name=j-00002`,
			cause: "Running j-00002 main",
		},
		"an early restart": {
			job:   troubledJob{policy: "OnFailure", do: "'exit 3 after 9s, hang'"},
			want:  `spent running containers`,
			cause: running,
		},
		"a late failure": {
			job:   troubledJob{do: "'exit 3 after 6m, hang'"},
			want:  `exited with code 3`,
			cause: "Exited j-00001 main",
		},
		"a failed pod that is gone": {
			job: troubledJob{do: "'exit 3 after 6m, hang'"}, kinds: "jobs,events",
			want:  `does not show \(6m10s\) and running containers \(3m50s\)`,
			cause: "Running j-00002 main",
		},
		"pods that keep failing": {
			job:   troubledJob{do: "oomKilled after 2m"},
			want:  `spent running containers`,
			cause: "OOMKilled j-00001 main",
		},
		"pods that keep failing after an init container": {
			job:   troubledJob{pod: withInit, init: "succeed after 2m", do: "exit 3"},
			want:  `waited 2m for init container setup`,
			cause: "Exited j-00001 main",
		},
		"an index that keeps failing beside a long run": {
			job:   troubledJob{spec: twoIndexes, do: "{indexes: {'0': hang, '1': exit 3 after 1m}}"},
			want:  `exited with code 3`,
			cause: "Exited j-1-00001 main",
		},
		"an index that keeps crashing beside a long run": {
			job:   troubledJob{spec: twoIndexes, policy: "OnFailure", do: "{indexes: {'0': hang, '1': exit 3 after 3m}}"},
			want:  `was started 4 times`,
			cause: "CrashLoop j-1-00001 main",
		},
		"a drain before a long run": {
			job:   troubledJob{cluster: twoNodes + "steps: [{at: 1m, drainNode: a}]"},
			want:  `spent running containers`,
			cause: "Deleted j-00001",
		},
		"a lost node after a slow pull": {
			job: troubledJob{cluster: "latency: {pull: 6m}, steps: [{at: 8m, loseNode: node-1}]"}, until: "11m",
			want:  `waited 6m for an image`,
			cause: "NodeLost j-00001",
		},
		"an early failure before a run that is still stopping": {
			job: troubledJob{do: "{attempts: [{attempts: 1, run: fail}, {attempts: 2-, run: {do: hang, onTerm: {ignore: true}}}]}"}, until: "610s",
			want:  `spent running containers`,
			cause: "Running j-00002",
		},
		"early failures before a long run and an eviction": {
			job: troubledJob{spec: twoIndexes, do: "'fail, hang'", cluster: twoNodes + "steps: [{at: 8m, shutdownNode: a}]"}, until: "11m",
			want:  `exited with code 1.*shut down`,
			cause: "Running j-1-00002 main",
		},
		"a status that shows only the last runs": {
			job:  troubledJob{spec: "completions: 2,", policy: "OnFailure", do: "'fail after 2m x3, succeed after 1m, hang'"},
			want: `does not show \(4m10s\)`, not: "starting",
			cause: "Exited j-00001 main",
		},
		"an ignored pod that left no trace": {
			job: troubledJob{
				spec:    "podFailurePolicy: {rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}]},",
				cluster: "steps: [{at: 7m, evict: job/j}]",
			}, drop: "j-00001",
			want:  `spent in ways that the input does not show \(7m`,
			cause: "Running j-00002 main",
		},
		"a suspended pod does not stand for a pod that left no trace": {
			job: troubledJob{do: "fail after 7m", cluster: "steps: [{at: 1m, suspend: job/j}, {at: 2m, resume: job/j}]"}, drop: "j-00002",
			want:  `spent in ways that the input does not show \(7m`,
			cause: "Running j-00003 main",
		},
		"a wait after a failed pod that is gone": {
			job: troubledJob{do: "fail after 1m", cluster: "steps: [{at: 30s, cordonNode: node-1}]"}, kinds: "jobs,events",
			want:  `spent waiting for a node \(8m50s\)`,
			cause: "Unschedulable j-00002",
		},
		"refusals that cease long before the pod is created": {
			job: troubledJob{cluster: quotaAt("8m")}, drop: "combined from similar",
			want:  `For at least 3m3s, the API server refused`,
			cause: running,
		},
		"one event for the refusals before and after a long run": {
			job: troubledJob{spec: "completions: 3, activeDeadlineSeconds: 900,", do: "succeed after 7m", cluster: `quotas: [{name: q, pods: 0}],
  steps: [{at: 5m, setQuota: q, pods: 1}, {at: 6m, setQuota: q, pods: 0}, {at: 13m, removeQuota: q}]`},
			want:  `For 5m3s, the API server refused`,
			cause: "Running j-00002 main",
		},
		"an init container after a sidecar": {
			job:   troubledJob{pod: strings.Replace(withInit, "[", "[{name: proxy, image: app, restartPolicy: Always}, ", 1), init: "succeed after 9m"},
			want:  `waited 9m for init container setup`,
			cause: "Initializing j-00001 setup",
		},
		"a pod's deadline, with only warnings": {
			job:  troubledJob{spec: podDeadline.spec, pod: podDeadline.pod + withVolume, container: withMount, cluster: slowPull.cluster + ", " + secretAt("5s")},
			drop: `"Normal"`,
			want: `its own activeDeadlineSeconds`, not: "waited",
			cause: "PodDeadline j-00001",
		},
		"a pod that is evicted during a wait": {
			job:   troubledJob{pod: withVolume, container: withMount + "resources: {limits: {ephemeral-storage: 1Gi}},", cluster: "missing: [secret/db], steps: [{at: 6m, evict: job/j, ownLimit: true}]"},
			want:  `spent waiting for a volume \(9m59s\)`,
			cause: "FailedMount j-00001",
		},
		"a pod's deadline during a pull": {
			job:   troubledJob{spec: podDeadline.spec, pod: podDeadline.pod, cluster: "latency: {pull: 11m}"},
			want:  `waited 10m for an image`,
			cause: "PodDeadline j-00001",
		},
		"a long run that ends before the deadline": {
			job: troubledJob{spec: "activeDeadlineSeconds: 600,", pod: "activeDeadlineSeconds: 400,", cluster: "steps: [{at: 1m, cordonNode: node-1}]"}, kinds: "jobs,events",
			want:  `spent running containers \(6m40s\)`,
			cause: "Unschedulable j-00002",
		},
		"a pod's deadline": {
			job:   podDeadline,
			want:  `its own activeDeadlineSeconds.*waited 9m for an image`,
			cause: "PodDeadline j-00001",
		},
		"the deadline of a pod that is gone": {
			job: podDeadline, kinds: "jobs,events",
			want:  `waited 9m for an image`,
			cause: "PodDeadline j-00001",
		},
		"a pod's deadline does not count the wait for a node": {
			job:  troubledJob{spec: podDeadline.spec, pod: podDeadline.pod, cluster: "latency: {schedule: 9m}"},
			want: `its own activeDeadlineSeconds`, not: `waited`,
			cause: "PodDeadline j-00001",
		},
	} {
		if !strings.Contains(c.job.spec+c.job.pod, "activeDeadlineSeconds") {
			c.job.spec += "activeDeadlineSeconds: 600,"
		}
		t.Run(name, c.check)
	}
}

func TestDiagnoseNamesANodeThatVanished(t *testing.T) {
	after := func(step, do string) troubledJob {
		return troubledJob{spec: "backoffLimit: 0,", do: do, cluster: twoNodes + "steps: [{at: 8m, loseNode: a}, {at: 10m, " + step + ": a}]"}
	}
	const lost = "its events end with NodeNotReady"
	removed, recovered := after("removeNode", "hang"), after("recoverNode", "exit 3 after 20m")
	for name, c := range map[string]exportCase{
		"removed":                        {job: removed, want: lost, cause: "NodeLostDeleted j-00001"},
		"removed, and the Job is gone":   {job: removed, kinds: "events", want: lost, cause: "NodeLostDeleted j-00001"},
		"recovered":                      {job: recovered, want: "code 3", not: lost, cause: "Exited j-00001 main"},
		"recovered, and the pod is gone": {job: recovered, kinds: "jobs,events", want: "cause may be missing", not: lost},
		"recovered before a success": {
			job: after("recoverNode", "succeed after 20m"), kinds: "jobs,events", drop: `"kind": "Node"|Cancelling`,
			want: "completed", not: lost,
		},
	} {
		t.Run(name, c.check)
	}
}

func TestDiagnoseDividesADeadlineAsRunDoes(t *testing.T) {
	for seed := range slow.Sample(30, 600) {
		r := rand.New(rand.NewPCG(seed, 0))
		deadline := time.Duration(120+r.IntN(1500)) * time.Second
		manifest := randomLateJob(r, deadline).manifest()
		_, simulated, _ := clitest.OnFile(t, manifest, "run", "--show", "result")
		export := exportOf(t, manifest, "jobs,pods,events")
		_, diagnosed, _ := clitest.OnFile(t, export, "diagnose")
		assert.Equal(t, largest(sharesIn(t, simulated, deadline)), largest(sharesIn(t, diagnosed, deadline)), manifest+simulated+diagnosed)

		drop := []string{`"Normal"`, `"Warning"`, `"Started"`, `"Killing"`, `"SuccessfulCreate"`, `"containerStatuses"`}[r.IntN(6)]
		_, partial, _ := clitest.OnFile(t, withoutItems(t, export, regexp.MustCompile(drop)), "diagnose")
		for _, report := range []string{diagnosed, partial} {
			var sum time.Duration
			for _, share := range sharesIn(t, report, deadline) {
				sum += share
			}
			assert.Equal(t, deadline, sum, manifest+report)
		}
	}
}

// randomLateJob returns a Job that waits, and then cannot finish by its deadline.
func randomLateJob(r *rand.Rand, deadline time.Duration) troubledJob {
	percent := []time.Duration{2, 20, 70, 90, 150}[r.IntN(5)]
	wait := (deadline * percent / 100).Truncate(time.Second).String()
	jobs := []troubledJob{
		{cluster: "latency: {pull: " + wait + "}"},
		{cluster: nodeAt(wait)},
		{cluster: quotaAt(wait)},
		{pod: withVolume, container: withMount, cluster: secretAt(wait)},
		{pod: withInit, init: "succeed after " + wait},
	}
	j := jobs[r.IntN(len(jobs))]
	j.spec = fmt.Sprintf("activeDeadlineSeconds: %.0f, parallelism: %d, backoffLimit: 99,", deadline.Seconds(), 1+r.IntN(2))
	j.policy = []string{"Never", "OnFailure"}[r.IntN(2)]
	j.do = []string{"hang", "'exit 3 after 9s, hang'", "exit 3 after " + (deadline / 2).String()}[r.IntN(3)]
	return j
}

// sharesIn returns the time that a report gives to each activity. It merges the activities that only diagnose tells apart.
func sharesIn(t *testing.T, report string, deadline time.Duration) map[string]time.Duration {
	report = strings.NewReplacer("running init containers", "running containers", "waiting for an image", "starting containers",
		"running and restarting containers that failed", "running containers", notShown, "The whole time was spent unseen.").Replace(report)
	if m := regexp.MustCompile(`The whole time was spent (.*)\.`).FindStringSubmatch(report); m != nil {
		return map[string]time.Duration{m[1]: deadline}
	}
	sentence := regexp.MustCompile(`The time was spent .*`).FindString(report)
	require.NotEmpty(t, sentence, report)
	shares := map[string]time.Duration{}
	for _, m := range regexp.MustCompile(`(?:spent|,|and) ([^(]+) \((\S+)\)`).FindAllStringSubmatch(sentence, -1) {
		share, err := time.ParseDuration(m[2])
		require.NoError(t, err)
		shares[m[1]] += share
	}
	return shares
}

func largest(shares map[string]time.Duration) string {
	return slices.MaxFunc(slices.Sorted(maps.Keys(shares)), func(a, b string) int { return cmp.Compare(shares[a], shares[b]) })
}
