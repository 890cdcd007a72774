apiVersion: batch/v1
kind: Job
metadata: {name: nap}
spec:
  activeDeadlineSeconds: 60
  template:
    spec:
      restartPolicy: Never
      initContainers:
      - {name: proxy, image: busybox, restartPolicy: Always, command: [sleep, infinity]}
      containers:
      - {name: main, image: busybox, command: [sh, -c, "echo start; sleep 300"]}
