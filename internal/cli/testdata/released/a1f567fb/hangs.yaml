apiVersion: batch/v1
kind: Job
metadata: {name: hangs}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: app}]
