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
- {run: {chance: 0.5, then: {containers: {fetch: succeed after 2m, main: succeed after 9m}}, else: succeed after 6m}}
