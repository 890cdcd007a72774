apiVersion: batch/v1
kind: Job
metadata: {name: keys}
spec:
  completions: 10
  parallelism: 5
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: main, image: "app:1"}]
