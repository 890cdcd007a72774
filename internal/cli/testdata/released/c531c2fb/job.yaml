apiVersion: batch/v1
kind: Job
metadata: {name: report}
spec:
  completions: 3
  backoffLimit: 3
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: "app:1"}]
