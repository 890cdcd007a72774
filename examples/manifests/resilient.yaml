# A Job that passes: jobsim whatif resilient.yaml --require ends,completes
#
# With any podFailurePolicy, a deleted pod that exits with 0 counts as a success,
# so unfinished work must not exit with 0.
apiVersion: batch/v1
kind: Job
metadata:
  name: resilient
spec:
  activeDeadlineSeconds: 3600 # ends a hang, or a pull that never succeeds
  backoffLimit: 6 # the retries outlast a short outage of a dependency
  podFailurePolicy: # evictions and preemptions do not count against the limit
    rules:
    - action: Ignore
      onPodConditions:
      - type: DisruptionTarget
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: main
        image: report:1.0
