package clitest

// GoodJob is a valid Job without retries.
const GoodJob = `
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: perl}]
`

// NightlyCronJob runs at 02:30 in New York.
const NightlyCronJob = `
apiVersion: batch/v1
kind: CronJob
metadata: {name: nightly}
spec:
  schedule: "30 2 * * *"
  timeZone: America/New_York
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1"}]
`

// HurriedJob is a Job with a note in line 5.
const HurriedJob = `apiVersion: batch/v1
kind: Job
metadata: {name: short}
spec:
  backoffLimit: 4
  activeDeadlineSeconds: 5
  template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}
`

// CopyJob is a Job without findings, and CopyBase is the same Job without its containers.
const (
	CopyBase = "apiVersion: batch/v1\nkind: Job\nmetadata: {name: copy}\nspec:\n  template:\n    spec:\n      restartPolicy: Never\n"
	CopyJob  = CopyBase + "      containers:\n      - name: main\n        image: app\n"
)

// OddsJob has three retries.
const OddsJob = `
apiVersion: batch/v1
kind: Job
metadata: {name: odds}
spec:
  backoffLimit: 3
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: "busybox:1"}]
`

// PollCronJob runs every five minutes, and keeps its history.
const PollCronJob = `
apiVersion: batch/v1
kind: CronJob
metadata: {name: poll}
spec:
  schedule: "*/5 * * * *"
  concurrencyPolicy: Forbid
  successfulJobsHistoryLimit: 100
  failedJobsHistoryLimit: 100
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "app:1"}]
`

// ClassDocument is a PriorityClass, to append to a manifest.
const ClassDocument = "---\n{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 9}\n"

// FlakyJob is a Job whose container fails half of the time.
const FlakyJob = GoodJob + "---\napiVersion: jobsim.dev/v1alpha1\nkind: Workload\nrules: [{run: 50% succeed after 2s else fail after 3s}]\n"

// PayPod is the pod template of PayJob and PayCronJob.
const PayPod = "template: {spec: {restartPolicy: Never, containers: [{name: main, image: x}]}}"
