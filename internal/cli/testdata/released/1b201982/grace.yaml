apiVersion: batch/v1
kind: Job
metadata: {name: j}
spec:
  backoffLimit: 0
  podReplacementPolicy: Failed
  template:
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 3600
      containers: [{name: main, image: app}]
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: {sequence: [drained after 1m, succeed after 10m], onTerm: {ignore: true}}}
