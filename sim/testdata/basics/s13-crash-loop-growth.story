# The CrashLoopBackOff delay doubles until it reaches five minutes.
#
# The first time a container fails, the kubelet restarts it immediately. The
# following restarts wait 10s, 20s, 40s, 80s, 160s, and then 300s each (doBackOff,
# initialCrashLoopBackOff and MaxCrashLoopBackOff in the kubelet;
# kubernetes.io/docs/concepts/workloads/pods/pod-lifecycle, "Container restarts").
# CrashLoopBackOff is not a separate error. It means that the kubelet is waiting,
# and its message says for how long.
#
# The delay counts from the end of the failed run. The kubelet keeps it in memory
# for each container of each pod, so a new pod starts without a delay. jobsim's
# kubelet notices an exit immediately, whereas a real kubelet polls about once a
# second.
#
# With OnFailure, restarts count toward backoffLimit, so this Job has a high
# limit.

do fail after 0s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  backoffLimit: 100
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: main, image: perl:5.34}]
----
job.batch/pi created

# The program fails as soon as it starts. It runs twice at 0s, and then the
# kubelet waits 10s. "waiting" prints why a container is waiting.

run 0s
----
0s: now

waiting
----
pi-cwk8l: container main: CrashLoopBackOff: back-off 10s restarting failed container=main pod=pi-cwk8l_default(bff1daed-58ff-4ee6-80d8-469c0f0d8d00)

kubectl get pods
----
NAME       READY   STATUS             RESTARTS     AGE
pi-cwk8l   0/1     CrashLoopBackOff   1 (0s ago)   0s

# The third run fails at 10s, and the delay doubles to 20s.

run 10s
----
10s: now

waiting
----
pi-cwk8l: container main: CrashLoopBackOff: back-off 20s restarting failed container=main pod=pi-cwk8l_default(bff1daed-58ff-4ee6-80d8-469c0f0d8d00)

# After the fourth run, the delay is 40s.

run 20s
----
30s: now

waiting
----
pi-cwk8l: container main: CrashLoopBackOff: back-off 40s restarting failed container=main pod=pi-cwk8l_default(bff1daed-58ff-4ee6-80d8-469c0f0d8d00)

# After the fifth run, it is 80s.

run 40s
----
1m10s: now

waiting
----
pi-cwk8l: container main: CrashLoopBackOff: back-off 1m20s restarting failed container=main pod=pi-cwk8l_default(bff1daed-58ff-4ee6-80d8-469c0f0d8d00)

# After the sixth run, it is 160s.

run 80s
----
2m30s: now

waiting
----
pi-cwk8l: container main: CrashLoopBackOff: back-off 2m40s restarting failed container=main pod=pi-cwk8l_default(bff1daed-58ff-4ee6-80d8-469c0f0d8d00)

# The next delay would be 320s, but it is capped at five minutes.

run 160s
----
5m10s: now

waiting
----
pi-cwk8l: container main: CrashLoopBackOff: back-off 5m0s restarting failed container=main pod=pi-cwk8l_default(bff1daed-58ff-4ee6-80d8-469c0f0d8d00)

# All later delays are five minutes too. "why" lists the kubelet's decisions for
# pod/1, the only pod.

run 10m
----
15m10s: now

why pod/1
----
0s: CrashLoopBackOff: container main restarts 10s after run 2 ended
10s: CrashLoopBackOff: container main restarts 20s after run 3 ended
30s: CrashLoopBackOff: container main restarts 40s after run 4 ended
1m10s: CrashLoopBackOff: container main restarts 1m20s after run 5 ended
2m30s: CrashLoopBackOff: container main restarts 2m40s after run 6 ended
5m10s: CrashLoopBackOff: container main restarts 5m0s after run 7 ended
10m10s: CrashLoopBackOff: container main restarts 5m0s after run 8 ended
15m10s: CrashLoopBackOff: container main restarts 5m0s after run 9 ended

# The BackOff event does not give the delay. Its count grows by one for each wait.
# A real kubelet can sync the pod several times during a wait, so its count can be
# higher.

kubectl describe pod pi-cwk8l | grep Back-off
----
  Warning  BackOff    0s (x8 over 15m)  kubelet            spec.containers{main}: Back-off restarting failed container main in pod pi-cwk8l_default(bff1daed-58ff-4ee6-80d8-469c0f0d8d00)
