# A Job fails at activeDeadlineSeconds or backoffLimit, whichever comes first.
#
# The documentation says that the deadline "takes precedence" over the limit,
# which readers take to mean that the deadline always wins
# (kubernetes/website#7722). It does not. In the three Jobs below, each pod fails
# after 5.5s. The first failure is stored as 5s, so after the 10s back-off, a
# second pod would start at 15s and fail at 20.5s.

do fail after 5500ms

# This Job exceeds its backoffLimit of 1 at 20.5s, long before its deadline of
# 60s.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: limit-first}
spec:
  backoffLimit: 1
  activeDeadlineSeconds: 60
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/limit-first created

# This Job reaches its deadline at 10s, during the back-off before its second pod.
# The deadline applies even though no pod is active.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: deadline-first}
spec:
  backoffLimit: 1
  activeDeadlineSeconds: 10
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/deadline-first created

# This Job exceeds both its backoffLimit and its deadline in the same sync. Its
# second pod fails at 20.5s, which would trigger a sync at 21.5s, but the deadline
# triggers a sync at 21s. The controller checks backoffLimit first (syncJob), so
# the reason is BackoffLimitExceeded.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: both}
spec:
  backoffLimit: 1
  activeDeadlineSeconds: 21
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/both created

run
----
21.5s: now

why job/limit-first
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
6.5s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
6.5s: tracking finalizers: pod limit-first-nq9qx counts as failed: the totals are 0 succeeded and 1 failed
15s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
21.5s: spec.backoffLimit: 2 pods have failed, more than the limit of 1
21.5s: tracking finalizers: pod limit-first-qjmnd counts as failed: the totals are 0 succeeded and 2 failed

why job/deadline-first
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
6.5s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
6.5s: tracking finalizers: pod deadline-first-xfvc4 counts as failed: the totals are 0 succeeded and 1 failed
10s: spec.activeDeadlineSeconds: the Job has been active for 10s, and 10s is the limit, so the Job fails

why job/both
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
6.5s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
6.5s: tracking finalizers: pod both-fkqn5 counts as failed: the totals are 0 succeeded and 1 failed
15s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
21s: spec.backoffLimit: 2 pods have failed, more than the limit of 1
21s: tracking finalizers: pod both-frw4j counts as failed: the totals are 0 succeeded and 2 failed

kubectl get jobs
----
NAME             STATUS   COMPLETIONS   DURATION   AGE
both             Failed   0/1           21s        21s
deadline-first   Failed   0/1           21s        21s
limit-first      Failed   0/1           21s        21s

kubectl events --types=Warning
----
LAST SEEN   TYPE      REASON                 OBJECT               MESSAGE
11s         Warning   DeadlineExceeded       Job/deadline-first   Job was active longer than specified deadline
0s          Warning   BackoffLimitExceeded   Job/both             Job has reached the specified backoff limit
0s          Warning   BackoffLimitExceeded   Job/limit-first      Job has reached the specified backoff limit
