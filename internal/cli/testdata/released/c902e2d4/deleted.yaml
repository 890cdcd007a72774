apiVersion: batch/v1
kind: Job
metadata: {name: a}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: app}]}}}
---
{apiVersion: jobsim.dev/v1alpha1, kind: Cluster, steps: [{at: 2m, delete: job/a}]}
