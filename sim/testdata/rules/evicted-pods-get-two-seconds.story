# A pod that is evicted at a hard memory threshold gets two seconds to stop.
#
# In such an eviction, which the "evict" command simulates, the kubelet ignores
# terminationGracePeriodSeconds. The containers get SIGTERM, and SIGKILL two
# seconds later. The pod's phase still depends on their exit codes.
#
# The program of the Job "careful" handles SIGTERM and exits with 0, so that Job
# completes. "plain" is terminated by SIGTERM, and "stubborn" ignores SIGTERM and
# is killed, so both of those Jobs fail.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- {job: careful, run: {do: hang, onTerm: {after: 1s, exitCode: 0}}}
- {job: plain, run: hang}
- {job: stubborn, run: {do: hang, onTerm: {ignore: true}}}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: careful}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: plain}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: stubborn}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/careful created
job.batch/plain created
job.batch/stubborn created

run 1m
----
1m0s: now

evict job/careful
----
pod/careful-c9hx9 evicted

evict job/plain
----
pod/plain-xw9md evicted

evict job/stubborn
----
pod/stubborn-c24ph evicted

run 10s events
----
1m0s: Evicted pod/careful-c9hx9: The node was low on resource: memory. 
1m0s: Killing pod/careful-c9hx9: Stopping container main
1m0s: Evicted pod/plain-xw9md: The node was low on resource: memory. 
1m0s: Killing pod/plain-xw9md: Stopping container main
1m0s: Evicted pod/stubborn-c24ph: The node was low on resource: memory. 
1m0s: Killing pod/stubborn-c24ph: Stopping container main
1m1s: BackoffLimitExceeded job/plain: Job has reached the specified backoff limit
1m2s: Completed job/careful: Job completed
1m3s: BackoffLimitExceeded job/stubborn: Job has reached the specified backoff limit
1m10s: now

kubectl get jobs,pods
----
----
NAME                 STATUS     COMPLETIONS   DURATION   AGE
job.batch/careful    Complete   1/1           62s        70s
job.batch/plain      Failed     0/1           70s        70s
job.batch/stubborn   Failed     0/1           70s        70s

NAME                 READY   STATUS      RESTARTS   AGE
pod/careful-c9hx9    0/1     Completed   0          70s
pod/plain-xw9md      0/1     Error       0          70s
pod/stubborn-c24ph   0/1     Error       0          70s
----
----

why job/careful
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
1m2s: spec.completions: 1 success of 1 required, and no pod is active, so the Job has succeeded
1m2s: tracking finalizers: pod careful-c9hx9 counts as succeeded: the totals are 1 succeeded and 0 failed
