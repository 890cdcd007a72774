# A real kubelet is later than its back-offs say.
#
# jobsim's kubelet reacts at the very instant, so its times are the earliest there can be. A
# real one asks for its containers once a second, and adds up to half of each wait by chance
# (pod_workers.go: completeWork). With cadence: true jobsim's does so too, from the seed.
#
# This container fails five times, each after 5 s. Without the cadence it would be done
# after 3m0s: six runs, and waits of 0, 10, 20, 40 and 80 s.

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

# The second run has failed, and the container waits. The pod does not say so: a kubelet makes
# the status before it finds the back-off, and looks again only when that is over.

run 15s
----
15s: now

kubectl get pods
----
NAME       READY   STATUS   RESTARTS      AGE
pi-00001   0/1     Error    1 (10s ago)   15s

# A wait of more than a minute takes two looks, and the first of them shows CrashLoopBackOff.
# At the end the phase comes a second after the container was seen to end.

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
