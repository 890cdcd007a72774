apiVersion: batch/v1
kind: Job
metadata: {name: j}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: app}, {name: upload, image: uploader}]
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {run: "30% preempted after 1m, succeed after 10m"}
