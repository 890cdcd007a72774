# A greeting every five minutes, as in the Kubernetes documentation.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: hello
spec:
  schedule: "*/5 * * * *"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: OnFailure
          containers:
          - name: hello
            image: busybox:1.36
            command: [/bin/sh, -c, date; echo Hello from the Kubernetes cluster]
