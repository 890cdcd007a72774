# How a crash loop slows down.
#
# A container that fails is restarted at once, the first time. The second restart
# waits 10 s, and each further one twice as long as the one before, up to five
# minutes: 10, 20, 40, 80, 160, 300, 300 … (kubelet: doBackOff,
# initialCrashLoopBackOff, MaxCrashLoopBackOff; kubernetes.io/docs/concepts/
# workloads/pods/pod-lifecycle, "Container restarts"). "CrashLoopBackOff" is not
# an error of its own: it says that the kubelet is waiting, and the message says
# for how long.
#
# The wait is counted from the end of the failed run. It belongs to one container
# of one pod, and is kept in the memory of the kubelet; another pod begins anew.
# (jobsim's kubelet sees the end of a run at once; a real one looks about once a
# second.)
#
# With OnFailure, restarts count against the Job's backoffLimit, so this Job has a
# high one.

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

# The program fails the moment it starts. At 0 s it runs twice; then it waits.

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

# Ten seconds later comes the third run, and fails. Now it waits for twenty,

run 10s
----
10s: now

waiting
----
pi-cwk8l: container main: CrashLoopBackOff: back-off 20s restarting failed container=main pod=pi-cwk8l_default(bff1daed-58ff-4ee6-80d8-469c0f0d8d00)

# then for forty,

run 20s
----
30s: now

waiting
----
pi-cwk8l: container main: CrashLoopBackOff: back-off 40s restarting failed container=main pod=pi-cwk8l_default(bff1daed-58ff-4ee6-80d8-469c0f0d8d00)

# for eighty,

run 40s
----
1m10s: now

waiting
----
pi-cwk8l: container main: CrashLoopBackOff: back-off 1m20s restarting failed container=main pod=pi-cwk8l_default(bff1daed-58ff-4ee6-80d8-469c0f0d8d00)

# for 160,

run 80s
----
2m30s: now

waiting
----
pi-cwk8l: container main: CrashLoopBackOff: back-off 2m40s restarting failed container=main pod=pi-cwk8l_default(bff1daed-58ff-4ee6-80d8-469c0f0d8d00)

# and at last for five minutes, which would have been 320 s but for the cap.

run 160s
----
5m10s: now

waiting
----
pi-cwk8l: container main: CrashLoopBackOff: back-off 5m0s restarting failed container=main pod=pi-cwk8l_default(bff1daed-58ff-4ee6-80d8-469c0f0d8d00)

# All further waits are as long. The same again, as the kubelet decided it:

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

# The events do not name the delay: one row, counted up at each wait. (A real
# kubelet looks at the pod several times while it waits, and counts higher.)

kubectl describe pod pi-cwk8l | grep Back-off
----
  Warning  BackOff    0s (x8 over 15m)  kubelet            spec.containers{main}: Back-off restarting failed container main in pod pi-cwk8l_default(bff1daed-58ff-4ee6-80d8-469c0f0d8d00)
