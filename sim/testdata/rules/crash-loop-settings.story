# A kubelet with a shorter crash loop.
#
# The back-off of restarts is 10 s doubling to 5 minutes. An operator can lower the
# longest wait in the kubelet's configuration, to anything from 1 s
# (crashLoopBackOff.maxContainerRestartPeriod, KEP-4603); the gate
# ReduceDefaultCrashLoopBackOffDecay makes it 1 s doubling to 1 minute
# (newCrashLoopBackOff). The figure of 600 s after which a crash loop is forgotten
# is not changed by either: it was once twice the longest wait, and is a constant
# now (HasExpiredFunc in kubelet.go).

cluster crashloop=10s,1m

do fail x6 after 1s, fail after 300s, fail after 1s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: capped}
spec:
  backoffLimit: 100
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/capped created

# Waits of 10, 20, 40, 60 and 60 s; then a run of 300 s, more than twice the
# longest wait, after which the wait is still 60 s.

run 12m
----
12m0s: now

why pod/1
----
2s: CrashLoopBackOff: container main restarts 10s after run 2 ended
13s: CrashLoopBackOff: container main restarts 20s after run 3 ended
34s: CrashLoopBackOff: container main restarts 40s after run 4 ended
1m15s: CrashLoopBackOff: container main restarts 1m0s after run 5 ended
2m16s: CrashLoopBackOff: container main restarts 1m0s after run 6 ended
8m16s: CrashLoopBackOff: container main restarts 1m0s after run 7 ended
9m17s: CrashLoopBackOff: container main restarts 1m0s after run 8 ended
10m18s: CrashLoopBackOff: container main restarts 1m0s after run 9 ended
11m19s: CrashLoopBackOff: container main restarts 1m0s after run 10 ended

# With the gate: 1, 2, 4, 8, 16, 32, 60, 60 s.

cluster crashloop=1s,1m

do fail after 1s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: quick}
spec:
  backoffLimit: 100
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/quick created

run 4m
----
4m0s: now

why pod/1
----
2s: CrashLoopBackOff: container main restarts 1s after run 2 ended
4s: CrashLoopBackOff: container main restarts 2s after run 3 ended
7s: CrashLoopBackOff: container main restarts 4s after run 4 ended
12s: CrashLoopBackOff: container main restarts 8s after run 5 ended
21s: CrashLoopBackOff: container main restarts 16s after run 6 ended
38s: CrashLoopBackOff: container main restarts 32s after run 7 ended
1m11s: CrashLoopBackOff: container main restarts 1m0s after run 8 ended
2m12s: CrashLoopBackOff: container main restarts 1m0s after run 9 ended
3m13s: CrashLoopBackOff: container main restarts 1m0s after run 10 ended
