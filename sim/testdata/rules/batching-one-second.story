# The Job controller batches pod changes for one second.
#
# When a pod changes, the controller schedules a sync of its Job for one second
# later, unless a sync is already due sooner. That sync handles all changes in the
# meantime (enqueueSyncJobBatched, SyncJobBatchPeriod). Changes to the Job's
# status are batched in the same way. A new Job or a change to its spec triggers a
# sync immediately.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run:
    attempts:
    - {attempts: 1, run: succeed after 5s}
    - {attempts: 2, run: succeed after 5300ms}
    - {attempts: 3, run: succeed after 5900ms}
    - {attempts: 4, run: succeed after 6100ms}
    - {attempts: 5-, run: succeed after 10s}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: batch}
spec:
  completions: 8
  parallelism: 4
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/batch created

# Three pods finish at 5s, 5.3s and 5.9s. One sync at 6s counts all three, and
# creates three more pods. The fourth pod finishes at 6.1s. It is handled at 7s,
# because the changes at 6s have already scheduled a sync for then.

run 8s
----
8s: now

why job/batch
----
0s: spec.parallelism: 0 pods are active, 4 are desired: creating 4
6s: spec.parallelism: 1 pod is active, 4 are desired: creating 3
6s: tracking finalizers: 3 succeeded and 0 failed pods are counted: the totals are 3 succeeded and 0 failed
7s: spec.parallelism: 3 pods are active, 4 are desired: creating 1
7s: tracking finalizers: pod batch-ts2zf counts as succeeded: the totals are 4 succeeded and 0 failed

pods
----
batch-9ngtp: created at 0s, Completed
batch-n4m7q: created at 0s, Completed
batch-dzp94: created at 0s, Completed
batch-ts2zf: created at 0s, Completed
batch-nq4h7: created at 6s, Running
batch-hb4kw: created at 6s, Running
batch-ldmpv: created at 6s, Running
batch-dxzx6: created at 7s, Running

# The controller handles a change to the spec immediately, here at 8.25s.

run 250ms
----
8.25s: now

edit job/batch
spec: {parallelism: 1}
----
job.batch/batch edited

run 0s
----
8.25s: now

why job/batch from=8s
----
8.25s: spec.parallelism: 4 pods are active, 1 is desired: deleting 3
