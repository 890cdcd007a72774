# backoffLimit applies separately to failed pods and to container restarts.
#
# The controller always compares the limit with the number of failed pods. With
# OnFailure, it also compares the limit with the restarts in Running and Pending
# pods. It does not add the two numbers (syncJob). If an OnFailure pod fails, for
# example by eviction, it counts as one failed pod, and its restarts no longer
# count.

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

# The first pod restarts at 5s and 20s, and is then evicted. Two restarts and one
# failed pod do not trigger the limit of 3. The Job fails only at the third
# restart of the replacement pod.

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
