# The API stores the timestamps of Jobs and pods in whole seconds.
#
# Fractions of a second are dropped (metav1.Time), so a delay that counts from a
# stored time can be up to a second shorter than expected. Here a pod fails at
# 5.9s, which is stored as 5s. The controller syncs at 6.9s, and adds the 10s
# back-off to the stored time. It replaces the pod at 15s, only 9.1s after the
# failure.

do fail after 5900ms, succeed after 700ms

apply
apiVersion: batch/v1
kind: Job
metadata: {name: early}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/early created

run
----
16s: now

why job/early
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
6.9s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
6.9s: tracking finalizers: pod early-lwc92 counts as failed: the totals are 0 succeeded and 1 failed
15s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
16s: spec.completions: 1 success of 1 required, and no pod is active, so the Job has succeeded
16s: tracking finalizers: pod early-5whws counts as succeeded: the totals are 1 succeeded and 1 failed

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

# The second pod runs for 700ms, so its stored start and finish times are equal.

show pod/2 status.startTime status.containerStatuses
----
status.startTime: 2026-01-01T00:00:15Z
status.containerStatuses:
  - image: busybox:1.36
    imageID: ""
    name: main
    ready: false
    restartCount: 0
    started: false
    state:
      terminated:
        exitCode: 0
        finishedAt: "2026-01-01T00:00:15Z"
        reason: Completed
        startedAt: "2026-01-01T00:00:15Z"

# Creating the second pod at 15s triggered a sync at 16s. The pod had succeeded by
# then, so that sync completed the Job.

show job/early status.startTime status.completionTime
----
status.startTime: 2026-01-01T00:00:00Z
status.completionTime: 2026-01-01T00:00:16Z
