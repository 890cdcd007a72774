apiVersion: batch/v1
kind: Job
metadata: {name: a}
spec: {backoffLimit: 0, template: {spec: {activeDeadlineSeconds: 600, terminationGracePeriodSeconds: 1800, restartPolicy: Never, containers: [{name: main, image: app}]}}}
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: {do: succeed after 1h, onTerm: {after: 20m, exitCode: 1}}}
