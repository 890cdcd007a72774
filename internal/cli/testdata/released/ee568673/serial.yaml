apiVersion: batch/v1
kind: Job
metadata: {name: a}
spec: {completions: 2, backoffLimit: 2, template: {spec: {restartPolicy: OnFailure, containers: [{name: main, image: x}]}}}
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: fail after 5s, 20% fail after 5s else succeed after 1m..2m, 50% fail after 5s else succeed after 1m
