apiVersion: batch/v1
kind: CronJob
metadata: {name: report, namespace: shop}
spec:
  schedule: "*/10 * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: report:1}]
---
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules: [{run: succeed after 3m}]
