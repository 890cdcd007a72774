# A run of over ten minutes resets the CrashLoopBackOff delay.
#
# A program that works for several minutes before it exits gets the same growing
# delays as a program that crashes immediately (kubernetes/kubernetes#57291). The
# kubelet resets the delay if the run ends more than 600s after the last restart
# (HasExpiredFunc of crashLoopBackOff in kubelet.go; flowcontrol.Backoff in
# client-go).
#
# Every two seconds, a real kubelet also deletes back-off records that are older
# than 600s (HandlePodCleanups), so a delay can expire while the container waits.
# See ../rules/a-crash-loop-back-off-expires.story.

do fail x3 after 1s, fail after 500s, fail after 601s, fail after 1s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: worker}
spec:
  backoffLimit: 100
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/worker created

# The first three runs are short, and are followed by delays of 0s, 10s and 20s.
# Run 4 takes 500s, which is too short for a reset, so the next delay is 40s. Run
# 5 takes 601s, so the container restarts immediately. After run 6, the delay is
# 10s again.

run 20m
----
20m0s: now

kubectl get pods
----
NAME           READY   STATUS             RESTARTS      AGE
worker-jh9hx   0/1     CrashLoopBackOff   6 (14s ago)   20m

why pod/1
----
2s: CrashLoopBackOff: container main restarts 10s after run 2 ended
13s: CrashLoopBackOff: container main restarts 20s after run 3 ended
8m53s: CrashLoopBackOff: container main restarts 40s after run 4 ended
19m35s: CrashLoopBackOff: container main restarts 10s after run 6 ended
19m46s: CrashLoopBackOff: container main restarts 20s after run 7 ended

show pod/1 status.containerStatuses
----
status.containerStatuses:
  - image: busybox:1.36
    imageID: ""
    lastState:
      terminated:
        exitCode: 1
        finishedAt: "2026-01-01T00:19:46Z"
        reason: Error
        startedAt: "2026-01-01T00:19:45Z"
    name: main
    ready: false
    restartCount: 6
    started: false
    state:
      waiting:
        message: back-off 20s restarting failed container=main pod=worker-jh9hx_default(e7cc76de-63aa-484d-b1ab-41bd8cb3f232)
        reason: CrashLoopBackOff
