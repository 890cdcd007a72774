apiVersion: batch/v1
kind: Job
metadata: {name: train}
spec:
  backoffLimit: 20
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: example/app}]
