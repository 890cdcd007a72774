# A Job with backoffLimit 3 can create four pods.
#
# backoffLimit counts retries, not attempts. With restartPolicy Never, the Job
# fails when it has more failed pods than the limit (exceedsBackoffLimit in
# syncJob). If pods run one at a time and always fail, a limit of 3 results in
# four pods, and the default of 6 results in seven.

do fail after 1s

apply
apiVersion: batch/v1
kind: Job
metadata: {name: three}
spec:
  backoffLimit: 3
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: six}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/three created
job.batch/six created

run
----
10m37s: now

pods job/three
----
three-9tzxz: created at 0s, Error
three-9ncdc: created at 11s, Error
three-fdz7l: created at 32s, Error
three-twt8s: created at 1m13s, Error

# The controller waits 10s after the first failure, and then 20s, 40s, 80s, 160s
# and 320s. Each delay counts from when the failed pod finished (getRemainingTime;
# kubernetes.io/docs/concepts/workloads/controllers/job, "Pod backoff failure
# policy"). Each run takes 1s, so the pods are created at 0s, 11s, 32s, 73s, 154s,
# 315s and 636s.

pods job/six
----
six-9pvhq: created at 0s, Error
six-ds782: created at 11s, Error
six-m5m96: created at 32s, Error
six-w7kkm: created at 1m13s, Error
six-mk5bn: created at 2m34s, Error
six-c9jq7: created at 5m15s, Error
six-hvwgh: created at 10m36s, Error

why job/six
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
1s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
1s: tracking finalizers: pod six-9pvhq counts as failed: the totals are 0 succeeded and 1 failed
11s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
12s: pod failure back-off: 2 consecutive failures: the next pod is created 20s after the last failure
12s: tracking finalizers: pod six-ds782 counts as failed: the totals are 0 succeeded and 2 failed
32s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
33s: pod failure back-off: 3 consecutive failures: the next pod is created 40s after the last failure
33s: tracking finalizers: pod six-m5m96 counts as failed: the totals are 0 succeeded and 3 failed
1m13s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
1m14s: pod failure back-off: 4 consecutive failures: the next pod is created 1m20s after the last failure
1m14s: tracking finalizers: pod six-w7kkm counts as failed: the totals are 0 succeeded and 4 failed
2m34s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
2m35s: pod failure back-off: 5 consecutive failures: the next pod is created 2m40s after the last failure
2m35s: tracking finalizers: pod six-mk5bn counts as failed: the totals are 0 succeeded and 5 failed
5m15s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
5m16s: pod failure back-off: 6 consecutive failures: the next pod is created 5m20s after the last failure
5m16s: tracking finalizers: pod six-c9jq7 counts as failed: the totals are 0 succeeded and 6 failed
10m36s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
10m37s: spec.backoffLimit: 7 pods have failed, more than the limit of 6
10m37s: tracking finalizers: pod six-hvwgh counts as failed: the totals are 0 succeeded and 7 failed

kubectl get jobs
----
NAME    STATUS   COMPLETIONS   DURATION   AGE
six     Failed   0/1           10m        10m
three   Failed   0/1           10m        10m
