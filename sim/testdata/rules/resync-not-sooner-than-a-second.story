# A delayed sync comes no sooner than in a second.
#
# A Job that waits for the delay after a failure asks to be looked at when it is
# over; but never sooner than in one second (enqueueSyncJobWithDelay). One sees
# that only where the controller is notified late of a failure. Here the node is
# cut off when the pod fails, at 5 s, and reports it at 13.4 s. The controller
# looks a second later, at 14.4 s: 600 ms of the delay are left, and it comes back
# after a whole second, at 15.4 s.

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
