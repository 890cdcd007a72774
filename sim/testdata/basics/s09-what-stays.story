# What is left when all is over.
#
# A Job that has finished stays, and so do its pods, so that one can look: at the
# numbers, at the logs, at why it failed. Only the user removes a Job, or
# ttlSecondsAfterFinished (kubernetes.io/docs/concepts/workloads/controllers/job,
# "Clean up finished jobs automatically"). The pods are no load: they hold no
# processor and no memory, only a row in the store and a log on the node.

do fail after 2s saying "no such table: orders", succeed after 2s saying "42 rows"

apply
apiVersion: batch/v1
kind: Job
metadata: {name: count}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: postgres:18}]
----
job.batch/count created

run
----
14s: now

# A week later it is all still there, the failed try too.

run 168h
----
168h0m14s: now

kubectl get jobs,pods
----
----
NAME              STATUS     COMPLETIONS   DURATION   AGE
job.batch/count   Complete   1/1           14s        7d

NAME              READY   STATUS      RESTARTS   AGE
pod/count-gz52t   0/1     Error       0          7d
pod/count-v7zxx   0/1     Completed   0          7d
----
----

kubectl logs count-gz52t
----
no such table: orders

kubectl logs count-v7zxx
----
42 rows

# Deleting the Job takes the pods, and with them the logs.

kubectl delete job count
----
job.batch "count" deleted from default namespace

run 1m
----
168h1m14s: now

kubectl get jobs,pods
----
No resources found in default namespace.

kubectl logs count-v7zxx
----
error: error from server (NotFound): pods "count-v7zxx" not found in namespace "default"

# In 2016 the same pods seemed to vanish when they had ended: kubectl get pods of
# release 1.2 hid them. They were there; -a showed them. (Jobs were never
# hidden.)

cluster release=1.2

do fail after 2s saying "no such table: orders", succeed after 2s saying "42 rows"

apply
apiVersion: batch/v1
kind: Job
metadata: {name: count}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: postgres:18}]
----
job.batch/count created

run 1m
----
1m0s: now

kubectl get jobs
----
NAME      DESIRED   SUCCESSFUL   AGE
count     1         1            1m

kubectl get pods
----
NAME      READY     STATUS    RESTARTS   AGE

kubectl get pods -a
----
NAME          READY     STATUS      RESTARTS   AGE
count-gz52t   0/1       Error       0          1m
count-v7zxx   0/1       Completed   0          58s
