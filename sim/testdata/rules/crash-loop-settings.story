# A kubelet can be configured with shorter CrashLoopBackOff delays.
#
# By default, the delay doubles from 10s to 5m. The kubelet setting
# crashLoopBackOff.maxContainerRestartPeriod lowers the maximum to as little as 1s
# (KEP-4603). The feature gate ReduceDefaultCrashLoopBackOffDecay makes the delay
# double from 1s to 1m (newCrashLoopBackOff).
#
# With either setting, the back-off still resets 600s after the last restart. That
# threshold used to be twice the maximum delay, but is now a constant
# (HasExpiredFunc in kubelet.go).

# "crashloop" sets the initial delay and the maximum delay.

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

# With a maximum of 1m, the delays are 10s, 20s, 40s, 60s and 60s. Run 7 then
# takes 300s. That is more than twice the maximum, but it does not reset the
# delay.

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

# With the feature gate's values, the delays are 1s, 2s, 4s, 8s, 16s, 32s, and
# then 60s each.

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
