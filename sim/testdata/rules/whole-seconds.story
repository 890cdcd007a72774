# Times in objects are whole seconds.
#
# The API keeps times to the second (metav1.Time): what happens at 5.9 s has
# happened at 5 s. What is computed from such times comes sooner than one would
# think. Here a pod fails at 5.9 s. The controller looks at 6.9 s, takes 5 s for the
# end of the pod, and replaces it at 15 s: 9.1 s after it ended.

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

# A run of 700 ms begins and ends in the same second.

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

# The sync that completed the Job was at 16 s: a second after the pod began, when
# it had ended.

show job/early status.startTime status.completionTime
----
status.startTime: 2026-01-01T00:00:00Z
status.completionTime: 2026-01-01T00:00:16Z
