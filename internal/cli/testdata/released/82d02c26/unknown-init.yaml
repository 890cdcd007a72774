apiVersion: batch/v1
kind: Job
metadata: {name: j}
spec:
  template:
    spec:
      restartPolicy: Never
      initContainers: [{name: fetch, image: tools}]
      containers: [{name: main, image: "busybox:1"}]
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: 5% fail after 1m else succeed after 10m}
