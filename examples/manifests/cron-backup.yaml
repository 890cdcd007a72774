# A nightly backup at 02:30 New York time, which the clocks skip once a year. Two
# backups must not run at once, and a backup that is more than an hour late is
# skipped.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: backup
spec:
  schedule: "30 2 * * *"
  timeZone: America/New_York
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 3600
  successfulJobsHistoryLimit: 7
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: 172800
      template:
        spec:
          restartPolicy: Never
          containers:
          - name: backup
            image: example.com/backup:2.1
