apiVersion: batch/v1
kind: Job
metadata: {name: j}
spec:
  template:
    spec:
      restartPolicy: Never
      initContainers: [{name: fetch, image: tools}]
      containers: [{name: main, image: app}]
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: 30% fail after 1m else succeed after 5m}
