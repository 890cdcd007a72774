apiVersion: batch/v1
kind: Job
metadata: {name: j}
spec:
  backoffLimit: 0
  podFailurePolicy: {rules: [{action: Ignore, onExitCodes: {operator: In, values: [75]}}]}
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: app, command: [sh, -c, "trap 'exit 75' TERM; sleep 600 & wait"]}]
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: {sequence: [drained after 1m, succeed after 10m]}}
