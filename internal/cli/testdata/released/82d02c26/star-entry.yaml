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
- {run: {containers: {main: succeed after 11m, "*": succeed after 6m}}}
