apiVersion: batch/v1
kind: Job
metadata: {name: j}
spec:
  backoffLimit: 0
  podFailurePolicy:
    rules: [{action: Ignore, onExitCodes: {operator: In, values: [75]}}]
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: "busybox:1"}]
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: {do: succeed after 1h, onTerm: {after: 5s, exitCode: 75}}}
