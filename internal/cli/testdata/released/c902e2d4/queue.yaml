apiVersion: batch/v1
kind: CronJob
metadata: {name: a}
spec: {schedule: "10 * * * *", concurrencyPolicy: Forbid, jobTemplate: {spec: {parallelism: 1, template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: b}
spec: {schedule: "10 * * * *", concurrencyPolicy: Forbid, jobTemplate: {spec: {parallelism: 1, template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}}}
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: {workQueue: {items: 10, item: succeed after 1m}}}
