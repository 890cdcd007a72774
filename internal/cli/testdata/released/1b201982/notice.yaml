apiVersion: batch/v1
kind: Job
metadata: {name: j}
spec:
  backoffLimit: 0
  podFailurePolicy: {rules: [{action: Ignore, onExitCodes: {operator: In, values: [75]}}]}
  template:
    spec:
      restartPolicy: Never
      nodeSelector: {cloud.google.com/gke-spot: "true"}
      containers: [{name: main, image: app}]
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: {sequence: [preempted after 1m, succeed after 10m], onTerm: {after: 20s, exitCode: 75}}}
