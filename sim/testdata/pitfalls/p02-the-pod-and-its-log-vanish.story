# With OnFailure the pod and its log are gone when the limit is reached.
#
# kubernetes/kubernetes#74848: a Job fails, and there is no pod to look at. People
# expect the pod that failed to stay. But with OnFailure no pod has failed: the
# one pod is active to the end, its container restarting, and a Job that fails
# deletes its active pods (deleteActivePods), and their logs with them. The pods
# of Never have failed by themselves before that, and stay.
#
# Who wants to read the log of a Job that has failed uses Never, or has the logs
# collected elsewhere.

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

# As long as it restarts, the log of the run before is there.

run 20s
----
20s: now

kubectl logs -l job-name=onfailure --previous
----
cannot reach the database (run 2 of onfailure-5bdzk)

# At the limit it is not.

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

# The events are what is left of the pod.

kubectl events --for job/onfailure
----
LAST SEEN   TYPE      REASON                 OBJECT          MESSAGE
46s         Normal    SuccessfulCreate       Job/onfailure   Created pod: onfailure-5bdzk
25s         Normal    SuccessfulDelete       Job/onfailure   Deleted pod: onfailure-5bdzk
24s         Warning   BackoffLimitExceeded   Job/onfailure   Job has reached the specified backoff limit
