# A poll that starts every minute. If it takes longer than a minute, the next poll
# replaces it.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: poll
spec:
  schedule: "* * * * *"
  concurrencyPolicy: Replace
  jobTemplate:
    spec:
      backoffLimit: 0
      template:
        spec:
          restartPolicy: Never
          containers:
          - name: poll
            image: example.com/poll:1.0
