# activeDeadlineSeconds or backoffLimit: which one ends the Job?
#
# kubernetes/website#7722: the documentation says that the deadline "takes
# precedence" over the limit, and people read an order of importance into it.
# There is none: the Job fails by whichever trips first. Here are pods that fail
# after 5.5 s, so that the second one is created at 15 s and fails at 20.5 s.

do fail after 5500ms

# The limit of 1 is passed at 20.5 s, the deadline would be at 60 s.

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

# The deadline passes at 10 s, while the Job waits to make its second pod. No pod
# is active then; the deadline needs none.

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

# Both in one sync: the second pod fails at 20.5 s, which would be looked at a
# second later; but at 21 s the controller wakes up for the deadline and finds
# both. It looks at the limit first (syncJob), so this is BackoffLimitExceeded.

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
