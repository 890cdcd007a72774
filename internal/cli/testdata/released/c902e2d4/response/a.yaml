apiVersion: batch/v1
kind: Job
metadata: {name: a}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: 20% fail after 1m else succeed after 10m}
