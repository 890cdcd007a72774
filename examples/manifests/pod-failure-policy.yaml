# The policy tells failures apart. Exit code 42 means a bug, so the Job fails at
# once. A disrupted pod is replaced, and does not count as a failure. All other
# failures count toward the limit.
#
# After two failures that count, the Job fails with the reason PodFailurePolicy,
# well before its limit of 6.
#
# With any podFailurePolicy, a deleted pod that exits with 0 counts as a success,
# so unfinished work must not exit with 0.
apiVersion: batch/v1
kind: Job
metadata:
  name: careful
spec:
  completions: 8
  parallelism: 2
  backoffLimit: 6
  podFailurePolicy:
    rules:
    - action: FailJob
      onExitCodes:
        containerName: main
        operator: In
        values: [42]
    - action: Ignore
      onPodConditions:
      - type: DisruptionTarget
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: main
        image: busybox:1.37
        command: ["sh", "-c", "process-next-item"]
