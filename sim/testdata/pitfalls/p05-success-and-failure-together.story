# A success and a failure in the same moment.
#
# kubernetes/kubernetes#56853: with parallelism above 1 the controller often finds
# a pod that succeeded and one that failed in the same sync. Does the success
# clear the back-off? Today the times decide, not the syncs: the failures
# that count are those that ended later than the latest success
# (newBackoffRecord). Times are whole seconds, as the API stores them.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- job: tie
  run: {attempts: [{attempts: 1, run: fail after 10900ms}, {attempts: 2-, run: succeed after 10200ms}]}
- job: later
  run: {attempts: [{attempts: 1, run: fail after 11s}, {attempts: 2-, run: succeed after 10200ms}]}
----

# In the Job tie the second pod succeeds at 10.2 s and the first fails at 10.9 s.
# Both are "10 s" in the API: the failure is not later, and the third pod comes
# at once. In the Job later the first fails at 11 s, which is later by a second,
# and the third pod has to wait until 21 s.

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

# The limit is another matter: it counts every failure, whatever succeeded
# beside it, and it is looked at before the completions are (syncJob). A work
# queue is complete when one pod has succeeded and none is active any more. Here
# the one worker succeeds and the other fails in the same second; with a limit of
# 0 the Job has failed.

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
