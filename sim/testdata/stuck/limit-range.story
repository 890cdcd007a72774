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

run
----

result
----
