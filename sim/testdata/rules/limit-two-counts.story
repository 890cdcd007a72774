# With OnFailure there are two counts, and they are not added up.
#
# backoffLimit is compared with two numbers (syncJob): the pods that have failed,
# under either policy; and under OnFailure also the restarts in the pods that are
# there now. A pod of OnFailure can fail too, by eviction for example. Then it is
# one failed pod, and its restarts are forgotten with it, as it is neither Running
# nor Pending any more.

cluster nodes=east,west

do fail after 5s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: both}
spec:
  backoffLimit: 3
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/both created

# Two restarts, at 5 and 20 s. Then the pod is evicted: one failure. Its
# replacement may restart three times again.

run 22s
----
22s: now

kubectl get pods
----
NAME         READY   STATUS    RESTARTS      AGE
both-fkqn5   1/1     Running   2 (12s ago)   22s

evict job/both
----
pod/both-fkqn5 evicted

run
----
1m19s: now

why job/both
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
23s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
23s: tracking finalizers: pod both-fkqn5 counts as failed: the totals are 0 succeeded and 1 failed
32s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
1m18s: spec.backoffLimit: 3 restarts of containers in unfinished pods: the limit of 3 is reached
1m18s: FailureTarget: the Job fails: deleting 1 active pod
1m18s: tracking finalizers: pod both-frw4j counts as failed: the totals are 0 succeeded and 2 failed
1m18s: FailureTarget: the Job will fail after 1 terminating pod has ended

pods
----
both-fkqn5: created at 0s, Error

show job/both status.failed
----
status.failed: 2
