apiVersion: batch/v1
kind: Job
metadata: {name: j}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: "busybox:1"}]
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: "fail after 2h checkpoint 1h, succeed after 3h"}
