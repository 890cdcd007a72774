apiVersion: batch/v1
kind: Job
metadata: {name: a}
spec: {template: {spec: {initContainers: [{name: dump, image: db}], restartPolicy: Never, containers: [{name: main, image: app}]}}}
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {container: dump, run: 99.9% succeed after 1m else succeed}
- {run: 20% fail after 1m else succeed after 10m}
