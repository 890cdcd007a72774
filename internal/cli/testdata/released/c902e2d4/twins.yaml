apiVersion: batch/v1
kind: Job
metadata: {name: seed}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: seed}
spec: {schedule: "10 * * * *", concurrencyPolicy: Forbid, jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}}}
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {job: seed, run: succeed after 2m}
- {job: seed-*, run: succeed after 9m}
