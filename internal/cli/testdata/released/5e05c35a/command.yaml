apiVersion: batch/v1
kind: Job
metadata: {name: command}
spec:
  backoffLimit: 1
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox, command: [sh, -c, "sleep 30; exit 1"]}]
