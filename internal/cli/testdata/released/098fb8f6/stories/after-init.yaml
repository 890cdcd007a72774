apiVersion: batch/v1
kind: Job
metadata: {name: etl}
spec:
  activeDeadlineSeconds: 600
  template:
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 0
      initContainers:
      - {name: proxy, image: proxy, restartPolicy: Always}
      - {name: setup, image: setup}
      containers:
      - {name: work, image: etl}
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: afterInit fail after 1m, hang
