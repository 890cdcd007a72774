# With restartPolicy OnFailure, backoffLimit counts container restarts.
#
# A failed container restarts in its pod, so the pod does not fail. backoffLimit
# originally counted only failed pods, and such containers restarted forever
# despite the limit (kubernetes/kubernetes#54870).
#
# Today, with OnFailure, the Job controller adds up the restarts of all
# containers, including init containers, in the Job's Running and Pending pods.
# The Job fails as soon as the sum reaches the limit (pastBackoffLimitOnFailure).
# With Never, a limit of 3 allows three full retries. With OnFailure, the Job
# fails when the third retry starts (kubernetes/kubernetes#95433).

do fail after 5s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: restarts}
spec:
  backoffLimit: 3
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/restarts created

# The container starts at 0s. It restarts at 5s without a back-off, at 20s after a
# 10s back-off, and at 45s after a 20s back-off. One second after this third
# restart, the controller deletes the pod, which cuts the fourth run short.

run events
----
0s: SuccessfulCreate job/restarts: Created pod: restarts-8nhsv
0s: Scheduled pod/restarts-8nhsv: Successfully assigned default/restarts-8nhsv to node-1
0s: Pulling pod/restarts-8nhsv: Pulling image "busybox:1.36"
0s: Pulled pod/restarts-8nhsv: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/restarts-8nhsv: Container created (x4 until 45s)
0s: Started pod/restarts-8nhsv: Container started (x4 until 45s)
5s: Pulled pod/restarts-8nhsv: Container image "busybox:1.36" already present on machine and can be accessed by the pod (x3 until 45s)
10s: BackOff pod/restarts-8nhsv: Back-off restarting failed container main in pod restarts-8nhsv_default(7b341b7c-8d1d-4c0c-8bb9-7494d701873a) (x2 until 25s)
46s: SuccessfulDelete job/restarts: Deleted pod: restarts-8nhsv
46s: Killing pod/restarts-8nhsv: Stopping container main
47s: BackoffLimitExceeded job/restarts: Job has reached the specified backoff limit
47s: now

why job/restarts
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
46s: spec.backoffLimit: 3 restarts of containers in unfinished pods: the limit of 3 is reached
46s: FailureTarget: the Job fails: deleting 1 active pod
46s: tracking finalizers: pod restarts-8nhsv counts as failed: the totals are 0 succeeded and 1 failed
46s: FailureTarget: the Job will fail after 1 terminating pod has ended

show job/restarts status.failed status.succeeded
----
status.failed: 1
status.succeeded: none

# The sum covers all of the Job's active pods. In a new cluster, three parallel
# pods each restart once, at 5s. That also reaches the limit of 3, although no
# container has restarted twice.

cluster

do fail after 5s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: together}
spec:
  backoffLimit: 3
  parallelism: 3
  completions: 3
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/together created

run 5s
----
5s: now

kubectl get pods
----
NAME             READY   STATUS    RESTARTS     AGE
together-27b7s   1/1     Running   1 (0s ago)   5s
together-b74z6   1/1     Running   1 (0s ago)   5s
together-jjflb   1/1     Running   1 (0s ago)   5s

run
----
7s: now

why job/together
----
0s: spec.parallelism: 0 pods are active, 3 are desired: creating 3
6s: spec.backoffLimit: 3 restarts of containers in unfinished pods: the limit of 3 is reached
6s: FailureTarget: the Job fails: deleting 3 active pods
6s: tracking finalizers: 0 succeeded and 3 failed pods are counted: the totals are 0 succeeded and 3 failed
6s: FailureTarget: the Job will fail after 3 terminating pods have ended

kubectl get jobs,pods
----
NAME                 STATUS   COMPLETIONS   DURATION   AGE
job.batch/together   Failed   0/3           7s         7s
