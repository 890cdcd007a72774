# A flaky task is retried with growing delays.
#
# Suppose that a task succeeds four times in ten. With backoffLimit 10, about one
# Job in 275 fails (0.6 to the power of 11, for 11 failed attempts). The
# controller waits 10s after the first failure, and then 20s, 40s, 80s and so on.
# Each delay counts from the end of the failed run (DefaultJobPodFailureBackOff,
# getRemainingTimeForFailuresCount).
#
# The first Job below fails four times and then succeeds. Each run takes 2s, so
# the pods are created at 0s, 12s, 34s, 76s and 158s, and the Job takes 2m40s.
#
# For comparison, older Kubernetes releases took the delays from the controller's
# work queue. In a recording of four failures and a success on such a release, the
# pods were created at 0s, 7s, 17s, 57s and 217s, and the Job took 3m39s.

do fail after 2s saying "ERROR:root:Task failed" x4, succeed after 2s saying "INFO:root:Task done"

apply
apiVersion: batch/v1
kind: Job
metadata: {name: flaky}
spec:
  backoffLimit: 10
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: python:3.13, command: [python, flaky.py]}]
----
job.batch/flaky created

run
----
2m40s: now

pods
----
flaky-qmc6v: created at 0s, Error
flaky-fm8gt: created at 12s, Error
flaky-dgk6f: created at 34s, Error
flaky-9mn6x: created at 1m16s, Error
flaky-jc7zs: created at 2m38s, Completed

kubectl get jobs
----
NAME    STATUS     COMPLETIONS   DURATION   AGE
flaky   Complete   1/1           2m40s      2m40s

kubectl get pods
----
NAME          READY   STATUS      RESTARTS   AGE
flaky-9mn6x   0/1     Error       0          84s
flaky-dgk6f   0/1     Error       0          2m6s
flaky-fm8gt   0/1     Error       0          2m28s
flaky-jc7zs   0/1     Completed   0          2s
flaky-qmc6v   0/1     Error       0          2m40s

kubectl describe job flaky | grep job-controller
----
  Normal  SuccessfulCreate  2m40s  job-controller  Created pod: flaky-qmc6v
  Normal  SuccessfulCreate  2m28s  job-controller  Created pod: flaky-fm8gt
  Normal  SuccessfulCreate  2m6s   job-controller  Created pod: flaky-dgk6f
  Normal  SuccessfulCreate  84s    job-controller  Created pod: flaky-9mn6x
  Normal  SuccessfulCreate  2s     job-controller  Created pod: flaky-jc7zs
  Normal  Completed         0s     job-controller  Job completed

kubectl logs flaky-qmc6v
----
ERROR:root:Task failed

# "why" shows the delay that the controller chose after each failure.

why job/flaky
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
2s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
2s: tracking finalizers: pod flaky-qmc6v counts as failed: the totals are 0 succeeded and 1 failed
12s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
14s: pod failure back-off: 2 consecutive failures: the next pod is created 20s after the last failure
14s: tracking finalizers: pod flaky-fm8gt counts as failed: the totals are 0 succeeded and 2 failed
34s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
36s: pod failure back-off: 3 consecutive failures: the next pod is created 40s after the last failure
36s: tracking finalizers: pod flaky-dgk6f counts as failed: the totals are 0 succeeded and 3 failed
1m16s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
1m18s: pod failure back-off: 4 consecutive failures: the next pod is created 1m20s after the last failure
1m18s: tracking finalizers: pod flaky-9mn6x counts as failed: the totals are 0 succeeded and 4 failed
2m38s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
2m40s: spec.completions: 1 success of 1 required, and no pod is active, so the Job has succeeded
2m40s: tracking finalizers: pod flaky-jc7zs counts as succeeded: the totals are 1 succeeded and 4 failed

# Now each run succeeds at random, with a probability of 40%. A given seed always
# produces the same results. Seed 8 happens to give four failures and a success
# again.

cluster seed=8

do 40% succeed after 2s saying "INFO:root:Task done" else fail after 2s saying "ERROR:root:Task failed"

apply
apiVersion: batch/v1
kind: Job
metadata: {name: flaky}
spec:
  backoffLimit: 10
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: python:3.13, command: [python, flaky.py]}]
----
job.batch/flaky created

run
----
2m40s: now

pods
----
flaky-62zfg: created at 0s, Error
flaky-gt84x: created at 12s, Error
flaky-x7q8c: created at 34s, Error
flaky-4pknh: created at 1m16s, Error
flaky-j95rf: created at 2m38s, Completed

# With seed 2, the second pod succeeds.
cluster seed=2

do 40% succeed after 2s saying "INFO:root:Task done" else fail after 2s saying "ERROR:root:Task failed"

apply
apiVersion: batch/v1
kind: Job
metadata: {name: flaky}
spec:
  backoffLimit: 10
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: python:3.13, command: [python, flaky.py]}]
----
job.batch/flaky created

run
----
14s: now

pods
----
flaky-cj756: created at 0s, Error
flaky-cnslx: created at 12s, Completed
