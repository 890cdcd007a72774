# When a crash loop is forgotten.
#
# kubernetes/kubernetes#57291: a program that works for minutes and then ends is
# restarted with an ever longer wait, as if it crashed at once. People expect a
# good run to clear the back-off. It does, but only a long one: the kubelet
# forgets what was when more than 600 s lie between its last restart and the end
# of the run (kubelet.go, HasExpiredFunc of crashLoopBackOff; client-go,
# flowcontrol.Backoff). A real kubelet also sweeps out records older than
# 600 s, every two seconds (HandlePodCleanups), and so may forget a crash loop
# during a long wait; see rules/a-crash-loop-back-off-expires.story.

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

# Three short runs: 10 s and 20 s of back-off. Then a run of 500 s, which is not
# long enough: the next wait is 40 s. Then a run of 601 s: it is restarted at
# once, and the wait after that is 10 s again.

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
