# With backoffLimitPerIndex, a failing index does not stop the other indexes.
#
# Each index has its own failure count and its own back-off
# (kubernetes/website#49982). An index that exceeds the limit fails permanently,
# and the other indexes keep running. When all indexes have finished, the Job
# fails with the reason FailedIndexes, and lists the failed ones in
# status.failedIndexes. Here index 1 always fails.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- job: suite
  run:
    indexes:
      1: fail after 2s
      "*": succeed after 2s
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: suite}
spec:
  completionMode: Indexed
  completions: 4
  parallelism: 2
  backoffLimitPerIndex: 1
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/suite created

until done events
----
0s: SuccessfulCreate job/suite: Created pod: suite-0-hvcmk
0s: SuccessfulCreate job/suite: Created pod: suite-1-plnw6
0s: Scheduled pod/suite-0-hvcmk: Successfully assigned default/suite-0-hvcmk to node-1
0s: Scheduled pod/suite-1-plnw6: Successfully assigned default/suite-1-plnw6 to node-1
0s: Pulling pod/suite-0-hvcmk: Pulling image "busybox:1.36"
0s: Pulled pod/suite-0-hvcmk: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/suite-0-hvcmk: Container created
0s: Started pod/suite-0-hvcmk: Container started
0s: Pulling pod/suite-1-plnw6: Pulling image "busybox:1.36"
0s: Pulled pod/suite-1-plnw6: Successfully pulled image "busybox:1.36" in 0s (0s including waiting). Image size: 0 bytes.
0s: Created pod/suite-1-plnw6: Container created
0s: Started pod/suite-1-plnw6: Container started
2s: SuccessfulCreate job/suite: Created pod: suite-2-g84hq
2s: Scheduled pod/suite-2-g84hq: Successfully assigned default/suite-2-g84hq to node-1
2s: Pulled pod/suite-2-g84hq: Container image "busybox:1.36" already present on machine and can be accessed by the pod
2s: Created pod/suite-2-g84hq: Container created
2s: Started pod/suite-2-g84hq: Container started
4s: SuccessfulCreate job/suite: Created pod: suite-3-rkbbh
4s: Scheduled pod/suite-3-rkbbh: Successfully assigned default/suite-3-rkbbh to node-1
4s: Pulled pod/suite-3-rkbbh: Container image "busybox:1.36" already present on machine and can be accessed by the pod
4s: Created pod/suite-3-rkbbh: Container created
4s: Started pod/suite-3-rkbbh: Container started
12s: SuccessfulCreate job/suite: Created pod: suite-1-r82bg
12s: Scheduled pod/suite-1-r82bg: Successfully assigned default/suite-1-r82bg to node-1
12s: Pulled pod/suite-1-r82bg: Container image "busybox:1.36" already present on machine and can be accessed by the pod
12s: Created pod/suite-1-r82bg: Container created
12s: Started pod/suite-1-r82bg: Container started
14s: FailedIndexes job/suite: Job has failed indexes
14s: now

# The second pod of index 1 was created at 12s, 10s after the first pod failed.
# During that back-off, index 1 still took up one of the two places that
# parallelism allows, so indexes 2 and 3 ran one after the other.

pods job/suite
----
suite-0-hvcmk: created at 0s, Completed
suite-1-plnw6: created at 0s, Error
suite-2-g84hq: created at 2s, Completed
suite-3-rkbbh: created at 4s, Completed
suite-1-r82bg: created at 12s, Error

why job/suite
----
0s: spec.parallelism: 0 pods are active, 2 are desired: creating 2
2s: pod failure back-off: index 1 has had 1 failure: its next pod is created 10s after the last failure
2s: spec.parallelism: 0 pods are active, 2 are desired: creating 1
2s: tracking finalizers: pod suite-0-hvcmk counts as succeeded: the totals are 1 succeeded and 0 failed
4s: spec.parallelism: 0 pods are active, 2 are desired: creating 1
4s: tracking finalizers: pod suite-2-g84hq counts as succeeded: the totals are 2 succeeded and 0 failed
6s: tracking finalizers: pod suite-3-rkbbh counts as succeeded: the totals are 3 succeeded and 0 failed
12s: spec.completions: 0 pods are active, 1 is desired: creating 1
13s: tracking finalizers: pod suite-1-plnw6 counts as failed: the totals are 3 succeeded and 1 failed
14s: spec.backoffLimitPerIndex: index 1 has failed permanently, with more failures than the limit of 1
14s: spec.backoffLimitPerIndex: all 4 indexes have ended, and 1 of them failed
14s: tracking finalizers: pod suite-1-r82bg counts as failed: the totals are 3 succeeded and 2 failed

show job/suite status.completedIndexes status.failedIndexes status.succeeded status.failed
----
status.completedIndexes: 0,2,3
status.failedIndexes: 1
status.succeeded: 3
status.failed: 2

# If backoffLimitPerIndex is set, backoffLimit defaults to 2147483647.

kubectl describe job suite
----
Name:               suite
Namespace:          default
Selector:           batch.kubernetes.io/controller-uid=5e5593b1-f4ff-41a6-909b-c2339e62621f
Labels:             batch.kubernetes.io/controller-uid=5e5593b1-f4ff-41a6-909b-c2339e62621f
                    batch.kubernetes.io/job-name=suite
                    controller-uid=5e5593b1-f4ff-41a6-909b-c2339e62621f
                    job-name=suite
Annotations:        <none>
Parallelism:        2
Completions:        4
Completion Mode:    Indexed
Suspend:            false
Backoff Limit:      2147483647
Start Time:         Thu, 01 Jan 2026 00:00:00 +0000
Pods Statuses:      0 Active (0 Ready) / 3 Succeeded / 2 Failed
Completed Indexes:  0,2,3
Pod Template:
  Labels:  batch.kubernetes.io/controller-uid=5e5593b1-f4ff-41a6-909b-c2339e62621f
           batch.kubernetes.io/job-name=suite
           controller-uid=5e5593b1-f4ff-41a6-909b-c2339e62621f
           job-name=suite
  Containers:
   main:
    Image:         busybox:1.36
    Port:          <none>
    Host Port:     <none>
    Environment:   <none>
    Mounts:        <none>
  Volumes:         <none>
  Node-Selectors:  <none>
  Tolerations:     <none>
Events:
  Type     Reason            Age   From            Message
  ----     ------            ----  ----            -------
  Normal   SuccessfulCreate  14s   job-controller  Created pod: suite-0-hvcmk
  Normal   SuccessfulCreate  14s   job-controller  Created pod: suite-1-plnw6
  Normal   SuccessfulCreate  12s   job-controller  Created pod: suite-2-g84hq
  Normal   SuccessfulCreate  10s   job-controller  Created pod: suite-3-rkbbh
  Normal   SuccessfulCreate  2s    job-controller  Created pod: suite-1-r82bg
  Warning  FailedIndexes     0s    job-controller  Job has failed indexes
