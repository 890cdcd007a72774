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
job.batch/spread created

run 5m
----
5m0s: now

pods wide
----
spread-00001: created at 0s on a, Running
spread-00002: created at 0s on b, Running
spread-00003: created at 0s on , Pending

run
----
15m1s: now

result
----
Job spread failed after 15m1s: DeadlineExceeded.
Pod spread-00003 waited 10m for a node (0/2 nodes are available: 2 node(s) didn't match pod anti-affinity rules).
The Job reached its activeDeadlineSeconds of 900 with 2 of 3 completions. The whole time was spent running containers.
At the deadline pod spread-00003 was still running container main.
The Job controller deleted the unfinished pod with its logs.

expect status=Failed reason=DeadlineExceeded succeeded=2
----
