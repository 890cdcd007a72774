# An early success. The Job succeeds as soon as its leader, index 0, has succeeded.
# The other pods are then deleted, and count neither as succeeded nor as failed.
apiVersion: batch/v1
kind: Job
metadata:
  name: simulation
spec:
  completions: 5
  parallelism: 5
  completionMode: Indexed
  successPolicy:
    rules:
    - succeededIndexes: "0"
      succeededCount: 1
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: worker
        image: busybox:1.37
        command: ["sh", "-c", "simulate --rank $JOB_COMPLETION_INDEX"]
