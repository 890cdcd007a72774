# A finished Job and its pods stay until they are deleted.
#
# This lets you read the Job's status and the pods' logs afterwards. To remove a
# Job, delete it or set ttlSecondsAfterFinished
# (kubernetes.io/docs/concepts/workloads/controllers/job, "Clean up finished jobs
# automatically"). A finished pod uses no CPU or memory on its node. Only its API
# object and its logs remain.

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

# A week later, the Job and both pods still exist, including the pod that failed.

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

# Deleting the Job with kubectl also deletes its pods and their logs.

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

# In Kubernetes 1.2, from 2016, finished pods seemed to vanish, because "kubectl
# get pods" hid them unless you passed -a. It did not hide finished Jobs. The next
# cluster imitates that release.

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
