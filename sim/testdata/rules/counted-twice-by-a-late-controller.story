# A pod whose finalizer is restored can count twice, even if the cache lags.
#
# The Job controller remembers the pods from which it has removed the tracking
# finalizer, so that a stale cache cannot make it count them again. It forgets
# each pod once the cache shows the removal (finalizerRemovalObserved in
# updatePod). If someone adds the finalizer back after that, a NonIndexed Job
# counts the pod again.
#
# Here pi-00001 is counted at 6.2s and at 8.4s, so two pods give three
# completions. counted-twice.story shows the same result without a lagging cache.

do succeed after 5s

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
watchLag: {job-controller: 100ms}
---
apiVersion: batch/v1
kind: Job
metadata: {name: pi}
spec:
  completions: 3
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/pi created

run 8s
----
8s: now

kubectl patch pod pi-00001 -p '{"metadata":{"finalizers":["batch.kubernetes.io/job-tracking"]}}'
----
pod/pi-00001 patched

run 1m
----
1m8s: now

kubectl get jobs,pods
----
----
NAME           STATUS     COMPLETIONS   DURATION   AGE
job.batch/pi   Complete   3/3           12s        68s

NAME           READY   STATUS      RESTARTS   AGE
pod/pi-00001   0/1     Completed   0          68s
pod/pi-00002   0/1     Completed   0          62s
----
----

why job/pi
----
100ms: spec.parallelism: 0 pods are active, 1 is desired: creating 1
6.2s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
6.2s: tracking finalizers: pod pi-00001 counts as succeeded: the totals are 1 succeeded and 0 failed
8.4s: tracking finalizers: pod pi-00001 counts as succeeded: the totals are 2 succeeded and 0 failed
12.3s: spec.completions: 3 successes of 3 required, and no pod is active, so the Job has succeeded
12.3s: tracking finalizers: pod pi-00002 counts as succeeded: the totals are 3 succeeded and 0 failed
