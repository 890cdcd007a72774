# Three pods that avoid each other have two nodes. The third starts too late for the deadline.

cluster names=numbered

do succeed after 10m

apply
apiVersion: batch/v1
kind: Job
metadata:
  name: spread
spec:
  completions: 3
  parallelism: 3
  activeDeadlineSeconds: 900
  template:
    metadata: {labels: {app: spread}}
    spec:
      restartPolicy: Never
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: spread}}}
      containers:
      - name: main
        image: registry.example/app:1
---
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
nodes: [{name: a}, {name: b}]
----

run 5m
----

pods wide
----

run
----

result
----

expect status=Failed reason=DeadlineExceeded succeeded=2
----
