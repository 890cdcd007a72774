apiVersion: batch/v1
kind: Job
metadata: {name: a}
spec: {activeDeadlineSeconds: 60, template: {spec: {restartPolicy: Never, containers: [{command: [sh, -c, "trap 'exit 75' TERM; sleep 5; sleep 600 & wait"], name: main, image: app}]}}}
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: {do: succeed after 10m}}
