# A real kubelet can restart a container later than the nominal back-off.
#
# By default, jobsim's kubelet reacts instantly, so it gives the earliest possible
# times. A real kubelet polls its containers once a second, and adds a random
# jitter of up to 50% to the wait before it retries a pod's sync (completeWork in
# pod_workers.go). With "cadence: true", jobsim's kubelet does the same, and
# derives the jitter from the seed.
#
# This container fails five times and then succeeds. Six runs of 5s and delays of
# 0s, 10s, 20s, 40s and 80s add up to 3m. With polling and jitter, the Job takes
# 3m19s.

do fail after 5s x5, succeed after 5s

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
kubelet: {cadence: true}
---
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: main, image: perl:5.34}]
----
job.batch/pi created

# The second run has failed, and the container is in its back-off. The pod shows
# Error instead of CrashLoopBackOff, because the kubelet computes the status
# before it checks the back-off. It does not sync the pod again until this
# back-off is over.

run 15s
----
15s: now

kubectl get pods
----
NAME       READY   STATUS   RESTARTS      AGE
pi-00001   0/1     Error    1 (10s ago)   15s

# During a back-off of over a minute, the kubelet can sync the pod before the
# back-off is over. That happens at 2m50s, and only then does the pod show
# CrashLoopBackOff. The pod shows Completed at 3m18s, when the kubelet sees the
# container exit. Its phase changes to Succeeded one second later.

kubectl get pods --watch-only
----
NAME       READY   STATUS    RESTARTS      AGE
pi-00001   1/1     Running   2 (14s ago)   24s
pi-00001   0/1     Error     2 (19s ago)   29s
pi-00001   1/1     Running   3 (24s ago)   53s
pi-00001   0/1     Error     3 (29s ago)   58s
pi-00001   1/1     Running   4 (46s ago)   104s
pi-00001   0/1     Error     4 (51s ago)   109s
pi-00001   0/1     CrashLoopBackOff   4 (61s ago)   2m50s
pi-00001   1/1     Running            5 (84s ago)   3m13s
pi-00001   0/1     Completed          5 (89s ago)   3m18s
pi-00001   0/1     Completed          5 (90s ago)   3m19s
pi-00001   0/1     Completed          5 (90s ago)   3m19s

why pod/1
----
10.905s: CrashLoopBackOff: container main restarts 10s after run 2 ended, at the earliest
29.905s: CrashLoopBackOff: container main restarts 20s after run 3 ended, at the earliest
58.905s: CrashLoopBackOff: container main restarts 40s after run 4 ended, at the earliest
1m49.905s: CrashLoopBackOff: container main restarts 1m20s after run 5 ended, at the earliest
3m19.905s: pod phase: the pod has succeeded: 1 container ended with exit code 0

kubectl get jobs
----
NAME   STATUS     COMPLETIONS   DURATION   AGE
pi     Complete   1/1           3m19s      3m19s
