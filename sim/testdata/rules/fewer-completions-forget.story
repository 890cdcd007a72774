# An Indexed Job that is made smaller forgets what lies beyond its end.
#
# status.succeeded of an Indexed Job is the number of its completed indexes, and those from
# completions on are none. So the count goes down, which otherwise it never does
# (RejectDecreasingSucceededCounter).

do succeed after 2s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: parts}
spec:
  completionMode: Indexed
  completions: 4
  parallelism: 1
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/parts created

run 7s
----
7s: now

show job/parts status.completedIndexes status.succeeded
----
status.completedIndexes: 0-2
status.succeeded: 3

edit job/parts
spec: {completions: 2, parallelism: 2}
----
job.batch/parts edited

run 1s
----
8s: now

show job/parts status.completedIndexes status.succeeded
----
status.completedIndexes: 0,1
status.succeeded: 2

kubectl get jobs
----
NAME    STATUS     COMPLETIONS   DURATION   AGE
parts   Complete   2/2           8s         8s
