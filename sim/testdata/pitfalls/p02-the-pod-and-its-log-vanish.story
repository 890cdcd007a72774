# With OnFailure, a Job that reaches backoffLimit deletes its pod and the log.
#
# Users expect a failed Job to leave a pod that they can inspect
# (kubernetes/kubernetes#74848). But with OnFailure, the pod stays active while
# its container restarts, and a failing Job deletes its active pods
# (deleteActivePods). With Never, the pods have already failed, so they remain.
#
# To read the logs of failed runs later, use Never, or collect the logs elsewhere.

do fail after 5s saying "cannot reach the database (run {run} of {pod})"

apply
apiVersion: batch/v1
kind: Job
metadata: {name: onfailure}
spec:
  backoffLimit: 2
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: main, image: busybox:1.36}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: never}
spec:
  backoffLimit: 2
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/onfailure created
job.batch/never created

# While the pod exists, --previous shows the log of the previous run.

run 20s
----
20s: now

kubectl logs -l job-name=onfailure --previous
----
cannot reach the database (run 2 of onfailure-5bdzk)

# After both Jobs have failed, only the Job "never" still has pods and logs.

run
----
46s: now

kubectl get jobs,pods
----
----
NAME                  STATUS   COMPLETIONS   DURATION   AGE
job.batch/never       Failed   0/1           46s        46s
job.batch/onfailure   Failed   0/1           46s        46s

NAME              READY   STATUS   RESTARTS   AGE
pod/never-22p99   0/1     Error    0          6s
pod/never-6bvh9   0/1     Error    0          31s
pod/never-l9cmp   0/1     Error    0          46s
----
----

kubectl logs -l job-name=onfailure
----
No resources found in default namespace.

kubectl logs -l job-name=never
----
cannot reach the database (run 1 of never-22p99)
cannot reach the database (run 1 of never-6bvh9)
cannot reach the database (run 1 of never-l9cmp)

# The Job's events still name the deleted pod.

kubectl events --for job/onfailure
----
LAST SEEN   TYPE      REASON                 OBJECT          MESSAGE
46s         Normal    SuccessfulCreate       Job/onfailure   Created pod: onfailure-5bdzk
25s         Normal    SuccessfulDelete       Job/onfailure   Deleted pod: onfailure-5bdzk
24s         Warning   BackoffLimitExceeded   Job/onfailure   Job has reached the specified backoff limit
