# If one pod succeeds and another fails, their order decides the back-off.
#
# With parallelism above 1, the controller often sees a succeeded pod and a failed
# pod in the same sync (kubernetes/kubernetes#56853). It then compares their
# finish times. Only failures that finished after the latest success count toward
# the back-off (newBackoffRecord). The API stores these times in whole seconds.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- job: tie
  run: {attempts: [{attempts: 1, run: fail after 10900ms}, {attempts: 2-, run: succeed after 10200ms}]}
- job: later
  run: {attempts: [{attempts: 1, run: fail after 11s}, {attempts: 2-, run: succeed after 10200ms}]}
----

# In the Job "tie", one pod succeeds at 10.2s and the other fails at 10.9s. Both
# times are stored as 10s, so the replacement is created without a back-off. In
# the Job "later", the failure is at 11s, so the 10s back-off delays the
# replacement until 21s.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: tie}
spec:
  completions: 2
  parallelism: 2
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: later}
spec:
  completions: 2
  parallelism: 2
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/tie created
job.batch/later created

run
----
32.2s: now

why job/tie
----
0s: spec.parallelism: 0 pods are active, 2 are desired: creating 2
11.2s: spec.completions: 0 pods are active, 1 is desired: creating 1
11.2s: tracking finalizers: 1 succeeded and 1 failed pods are counted: the totals are 1 succeeded and 1 failed
22.4s: spec.completions: 2 successes of 2 required, and no pod is active, so the Job has succeeded
22.4s: tracking finalizers: pod tie-6vrh5 counts as succeeded: the totals are 2 succeeded and 1 failed

why job/later
----
0s: spec.parallelism: 0 pods are active, 2 are desired: creating 2
11.2s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
11.2s: tracking finalizers: 1 succeeded and 1 failed pods are counted: the totals are 1 succeeded and 1 failed
21s: spec.completions: 0 pods are active, 1 is desired: creating 1
32.2s: spec.completions: 2 successes of 2 required, and no pod is active, so the Job has succeeded
32.2s: tracking finalizers: pod later-nffpb counts as succeeded: the totals are 2 succeeded and 1 failed

# A success does not reset the count for backoffLimit, and the controller checks
# that limit before it checks for completion (syncJob). The next Job is a work
# queue, which normally completes when one pod has succeeded and no pod is active.
# One worker succeeds and the other fails in the same second. Because backoffLimit
# is 0, the Job fails.

cluster

do fail after 10s, succeed after 10s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: queue}
spec:
  backoffLimit: 0
  parallelism: 2
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/queue created

run
----
11s: now

why job/queue
----
0s: spec.parallelism: 0 pods are active, 2 are desired: creating 2
11s: spec.backoffLimit: 1 pod has failed, more than the limit of 0
11s: tracking finalizers: 1 succeeded and 1 failed pods are counted: the totals are 1 succeeded and 1 failed

show job/queue status.succeeded status.failed
----
status.succeeded: 1
status.failed: 1

kubectl get jobs
----
NAME    STATUS   COMPLETIONS   DURATION   AGE
queue   Failed   1/1 of 2      11s        11s
