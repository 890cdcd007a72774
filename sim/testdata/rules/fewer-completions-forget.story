# Scaling down an Indexed Job can lower status.succeeded.
#
# In an Indexed Job, status.succeeded is the number of completed indexes below
# spec.completions. Here indexes 0 to 2 have succeeded when completions is lowered
# to 2, so the count drops from 3 to 2. Normally, the API server rejects a
# decrease of this counter (RejectDecreasingSucceededCounter).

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
