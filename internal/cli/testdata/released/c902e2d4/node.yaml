apiVersion: batch/v1
kind: Job
metadata: {name: a}
spec: {template: {spec: {nodeSelector: {kubernetes.io/hostname: nas}, restartPolicy: Never, containers: [{name: main, image: app}]}}}
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: 3% fail after 10s else succeed after 20s..3m}
