apiVersion: batch/v1
kind: Job
metadata:
  name: flaky
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: main
        image: busybox:1.36
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- job: flaky
  run: fail x2, succeed
