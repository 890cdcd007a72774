apiVersion: batch/v1
kind: Job
metadata: {name: j}
spec:
  backoffLimit: 0
  podFailurePolicy:
    rules: [{action: Ignore, onExitCodes: {operator: In, values: [143]}}]
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: "busybox:1", command: [sh, -c, "trap 'exit 143' TERM; ./work"]}]
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: {do: 30% preempted after 1m else succeed after 10m}}
