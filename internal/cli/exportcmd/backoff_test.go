package exportcmd_test

import "testing"

// Each Job's pods fail after two seconds, and its deadline of five minutes passes while it has no pod.
func TestDiagnoseCountsTheLastBackOff(t *testing.T) {
	const exited = "Exited j-00001 main"
	const quota = "quotas: [{name: q, pods: 1}], steps: [{at: 40s, setQuota: q, pods: 0}"
	for name, c := range map[string]exportCase{
		"the deadline ends the back-off": {want: `in back-off between pods \(4m50s\)`, not: "without a pod", cause: exited},
		"the Job is gone":                {kinds: "pods,events", want: `in back-off between pods \(4m50s\)`, cause: exited},
		"each index has its own back-off": {
			job:  troubledJob{spec: "completionMode: Indexed, completions: 2, parallelism: 2, backoffLimitPerIndex: 9,"},
			want: `in back-off between pods \(4m50s\)`, cause: "Exited j-0-00001 main",
		},
		"a quota refuses the replacement": {
			job:  troubledJob{cluster: quota + "]"},
			want: `without a pod \(3m44s\), in back-off between pods \(1m10s\)`, cause: "FailedCreate",
		},
		"the events of the refusals are missing": {
			job: troubledJob{cluster: quota + "]"}, kinds: "jobs,pods",
			want: `without a pod \(3m44s\), in back-off between pods \(1m10s\)`, cause: exited,
		},
		"a refusal shows that the controller has forgotten the back-off": {
			job:  troubledJob{cluster: quota + ", {at: 46s, restartController: job-controller}]"},
			want: `without a pod \(4m14s\), in back-off between pods \(40s\)`, cause: "FailedCreate",
		},
	} {
		c.job.spec += "activeDeadlineSeconds: 300,"
		c.job.do = "exit 1 after 2s"
		t.Run(name, c.check)
	}
}
