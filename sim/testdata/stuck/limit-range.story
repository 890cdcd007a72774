# The LimitRange's default limit is below the container's request, which makes the pod invalid.

cluster names=numbered

do succeed after 30m

apply
apiVersion: v1
kind: LimitRange
metadata: {name: defaults}
spec:
  limits:
  - {type: Container, default: {memory: 512Mi}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: big
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: main
        image: registry.example/app:1
        resources: {requests: {memory: 2Gi}}
----
limitrange/defaults created
job.batch/big created

run
----
stopped at 1m3s: nothing is left to happen but the same retries (seed 0); still going on:
  job default/big: 0 active, 0 succeeded, 0 failed

result
----
Job big has not finished after 1m3s.
The API server refuses to create its pods: Pod "big-x0007" is invalid: spec.containers[0].resources.requests: Invalid value: "2Gi": must be less than or equal to memory limit of 512Mi.
