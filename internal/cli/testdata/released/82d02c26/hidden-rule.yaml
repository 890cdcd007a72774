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
- {run: succeed after 11m}
- {container: fetch, run: succeed after 6m}
