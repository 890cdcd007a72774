apiVersion: batch/v1
kind: Job
metadata: {name: pay}
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 3600
  template:
    spec:
      restartPolicy: Never
      initContainers: [{name: setup, image: pay:1}]
      containers: [{name: main, image: pay:1}]
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules: [{run: succeed after 2m}]
