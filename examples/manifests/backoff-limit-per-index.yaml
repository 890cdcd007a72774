# Each index has its own retry limit. The test suite continues although one part
# always fails, and the Job's status lists that part at the end.
#
# Index 1 gets a second pod ten seconds after its first pod fails. That pod fails
# too, so the Job ends with the reason FailedIndexes.
apiVersion: batch/v1
kind: Job
metadata:
  name: test-suite
spec:
  completions: 6
  parallelism: 3
  completionMode: Indexed
  backoffLimitPerIndex: 1
  maxFailedIndexes: 4
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: part
        image: busybox:1.37
        command: ["sh", "-c", "run-tests --part $JOB_COMPLETION_INDEX"]
