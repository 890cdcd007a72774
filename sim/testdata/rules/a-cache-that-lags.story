# The Job controller acts late if its cache lags.
#
# Controllers read objects from a cache that a watch keeps up to date. In a busy
# cluster, the cache can be seconds behind the API server. Here watchLag delays
# each update by 5s, so the first pods are created 5s after the Job.

do succeed after 10s

apply
apiVersion: jobsim.dev/v1alpha1
kind: Cluster
names: numbered
watchLag: {job-controller: 5s}
steps:
- {at: 7s, scale: job/late, parallelism: 3}
---
apiVersion: batch/v1
kind: Job
metadata: {name: late}
spec:
  completions: 4
  parallelism: 2
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/late created

run 5s
----
5s: now

# At 7s, parallelism is raised to 3. The controller sees that at 12s, and creates
# a third pod.
#
# The first two pods finish at 15s, which the controller sees at 20s. However, it
# updated the Job's status at 18s, and it does not sync the Job until its cache
# shows that update. Otherwise it could create or count pods twice (see the
# feature gate StaleControllerConsistencyJob). The update reaches the cache at
# 23s, and the fourth pod is created one second later.

run events
----
12s: SuccessfulCreate job/late: Created pod: late-00003
12s: Scheduled pod/late-00003: Successfully assigned default/late-00003 to node-1
12s: Pulled pod/late-00003: Container image "busybox:1.36" already present on machine and can be accessed by the pod
12s: Created pod/late-00003: Container created
12s: Started pod/late-00003: Container started
24s: SuccessfulCreate job/late: Created pod: late-00004
24s: Scheduled pod/late-00004: Successfully assigned default/late-00004 to node-1
24s: Pulled pod/late-00004: Container image "busybox:1.36" already present on machine and can be accessed by the pod
24s: Created pod/late-00004: Container created
24s: Started pod/late-00004: Container started
40s: Completed job/late: Job completed
45s: now

pods
----
late-00001: created at 5s, Completed
late-00002: created at 5s, Completed
late-00003: created at 12s, Completed
late-00004: created at 24s, Completed

why job/late
----
5s: spec.parallelism: 0 pods are active, 2 are desired: creating 2
12s: spec.parallelism: 2 pods are active, 3 are desired: creating 1
24s: spec.completions: 1 pod is active, 2 are desired: creating 1
24s: tracking finalizers: 2 succeeded and 0 failed pods are counted: the totals are 2 succeeded and 0 failed
29s: tracking finalizers: pod late-00003 counts as succeeded: the totals are 3 succeeded and 0 failed
40s: spec.completions: 4 successes of 4 required, and no pod is active, so the Job has succeeded
40s: tracking finalizers: pod late-00004 counts as succeeded: the totals are 4 succeeded and 0 failed
