apiVersion: batch/v1
kind: CronJob
metadata: {name: sync}
spec:
  schedule: "0 * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: busybox, command: [sleep, infinity]}]
