apiVersion: batch/v1
kind: CronJob
metadata:
  name: backup
  annotations:
    jobsim.dev/run-time: 40m
    jobsim.dev/accept: fewRetries
spec:
  schedule: "0 3 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: backup:1}]
