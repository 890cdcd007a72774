apiVersion: batch/v1
kind: CronJob
metadata: {name: sync, namespace: default}
spec:
  schedule: "* * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      activeDeadlineSeconds: 120
      template:
        spec:
          restartPolicy: Never
          containers: [{name: main, image: "busybox:1.35", command: [sh, -c, "sleep 3"]}]
