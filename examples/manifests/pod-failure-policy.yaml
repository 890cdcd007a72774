# The policy tells failures apart. Exit code 42 means a bug, so the Job fails at
# once. A disrupted pod is replaced, and does not count as a failure. All other
# failures count toward the limit.
#
# After two failures that count, the Job fails with the reason PodFailurePolicy,
# well before its limit of 6.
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
