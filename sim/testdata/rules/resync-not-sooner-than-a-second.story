# The Job controller waits at least one second for a back-off to end.
#
# During a back-off, the controller queues a sync for the end of the back-off, but
# at least one second ahead (enqueueSyncJobWithDelay). This matters if less than a
# second of the back-off remains.
#
# Here the pod fails at 5s, so the back-off ends at 15s. The node is disconnected,
# and does not report the failure until 13.4s. The controller syncs at 14.4s, with
# 600ms of the back-off left. It waits a full second, and creates the replacement
# at 15.4s.

# A capacity of 0 means that a node can hold any number of pods.

cluster nodes=near:0,far:0

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: fail after 5s, succeed after 5s
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: late}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/late created

run 2s
----
2s: now

node lose near

run 11400ms
----
13.4s: now

node recover near

run
----
21.4s: now

why job/late
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
14.4s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
14.4s: tracking finalizers: pod late-5gv4s counts as failed: the totals are 0 succeeded and 1 failed
15.4s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
21.4s: spec.completions: 1 success of 1 required, and no pod is active, so the Job has succeeded
21.4s: tracking finalizers: pod late-hmj7g counts as succeeded: the totals are 1 succeeded and 1 failed

show pod/1 status.containerStatuses
----
status.containerStatuses:
  - image: busybox:1.36
    imageID: ""
    name: main
    ready: false
    restartCount: 0
    started: false
    state:
      terminated:
        exitCode: 1
        finishedAt: "2026-01-01T00:00:05Z"
        reason: Error
        startedAt: "2026-01-01T00:00:00Z"
