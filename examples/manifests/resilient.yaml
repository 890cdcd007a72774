# A Job that passes: jobsim whatif resilient.yaml --require ends,completes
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
