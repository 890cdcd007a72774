# backoffLimit with restartPolicy OnFailure counts restarts.
#
# kubernetes/kubernetes#54870: with OnFailure the failed container is restarted
# in its pod, no pod fails, and so for a long time backoffLimit had nothing to
# count: people saw a container restart for ever although they had set a limit.
#
# Today the job controller adds up the restarts of all containers, init
# containers included, of all pods of the Job that are Running or Pending, and
# the Job fails when the sum reaches the limit (pastBackoffLimitOnFailure). Note
# "reaches": with Never a limit of 3 allows three more attempts after the first,
# and with OnFailure the third restart is the end of it
# (kubernetes/kubernetes#95433).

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

# The container runs from 0 s, at once again from 5 s, from 20 s after 10 s of
# back-off, and from 45 s after 20 s. That is the third restart. The controller is
# notified of it and syncs a second later: the fourth run is cut short.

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

# The sum is over all pods. Three pods at a time that each restart once are
# three restarts too: this Job fails after 6 s, and none of its containers was
# restarted twice.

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
