# A NonIndexed Job counts a pod twice if the pod's tracking finalizer is restored.
#
# The Job controller removes the finalizer from a finished pod when it counts the
# pod. It keeps no lasting list of the pods that it has counted. If a user or a
# tool that applies old manifests adds the finalizer back, the pod looks newly
# finished (getNewFinishedPods, trackJobStatusAndRemoveFinalizers). This Job
# therefore reaches three completions with only two pods.

cluster names=numbered
do succeed after 5s

job pi completions=3 parallelism=1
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
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
6s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
6s: tracking finalizers: pod pi-00001 counts as succeeded: the totals are 1 succeeded and 0 failed
9s: tracking finalizers: pod pi-00001 counts as succeeded: the totals are 2 succeeded and 0 failed
12s: spec.completions: 3 successes of 3 required, and no pod is active, so the Job has succeeded
12s: tracking finalizers: pod pi-00002 counts as succeeded: the totals are 3 succeeded and 0 failed
