apiVersion: batch/v1
kind: Job
metadata: {name: a}
spec: {activeDeadlineSeconds: 3600, template: {spec: {restartPolicy: OnFailure, containers: [{name: main, image: app}]}}}
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: "fail x4 after 30s, succeed after 30m"}
