apiVersion: batch/v1
kind: Job
metadata: {name: a}
spec: {template: {spec: {initContainers: [{name: dump, image: db}], restartPolicy: Never, containers: [{name: main, image: app}]}}}
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: {containers: {dump: succeed after 1m, mian: fail}}}
