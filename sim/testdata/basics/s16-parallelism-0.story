# Setting parallelism to 0 pauses a Job.
#
# The controller creates no pods, and deletes the active pods without counting
# them as failed. Finished pods remain, and still count. The newer way to pause a
# Job is spec.suspend (KEP-2232), which also stops and resets the timer for
# activeDeadlineSeconds.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run:
    attempts:
    - {attempts: 1-2, run: succeed after 10s}
    - {attempts: 3-, run: succeed after 30s}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: batch}
spec:
  parallelism: 2
  completions: 6
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/batch created

run 20s
----
20s: now

kubectl get jobs,pods
----
----
NAME              STATUS    COMPLETIONS   DURATION   AGE
job.batch/batch   Running   2/6           20s        20s

NAME              READY   STATUS      RESTARTS   AGE
pod/batch-9ngtp   0/1     Completed   0          20s
pod/batch-dzp94   1/1     Running     0          9s
pod/batch-n4m7q   0/1     Completed   0          20s
pod/batch-ts2zf   1/1     Running     0          9s
----
----

# Two pods have succeeded, and two are running. Pause the Job.

edit job/batch
spec: {parallelism: 0}
----
job.batch/batch edited

run 1h
----
1h0m20s: now

kubectl get jobs,pods
----
----
NAME              STATUS    COMPLETIONS   DURATION   AGE
job.batch/batch   Running   2/6           60m        60m

NAME              READY   STATUS      RESTARTS   AGE
pod/batch-9ngtp   0/1     Completed   0          60m
pod/batch-n4m7q   0/1     Completed   0          60m
----
----

show job/batch status
----
status:
  ready: 0
  startTime: "2026-01-01T00:00:00Z"
  succeeded: 2
  terminating: 0
  uncountedTerminatedPods: {}

# The two running pods were deleted, and count as neither failed nor succeeded.
# The Job made no progress for an hour. Now resume it.

edit job/batch
spec: {parallelism: 2}
----
job.batch/batch edited

run
----
1h1m22s: now

kubectl get jobs,pods
----
----
NAME              STATUS     COMPLETIONS   DURATION   AGE
job.batch/batch   Complete   6/6           61m        61m

NAME              READY   STATUS      RESTARTS   AGE
pod/batch-9ngtp   0/1     Completed   0          61m
pod/batch-dxzx6   0/1     Completed   0          31s
pod/batch-hb4kw   0/1     Completed   0          62s
pod/batch-ldmpv   0/1     Completed   0          31s
pod/batch-n4m7q   0/1     Completed   0          61m
pod/batch-nq4h7   0/1     Completed   0          62s
----
----

why job/batch
----
0s: spec.parallelism: 0 pods are active, 2 are desired: creating 2
11s: spec.parallelism: 0 pods are active, 2 are desired: creating 2
11s: tracking finalizers: 2 succeeded and 0 failed pods are counted: the totals are 2 succeeded and 0 failed
20s: spec.parallelism: 2 pods are active, 0 are desired: deleting 2
21s: spec.parallelism: parallelism is 0, so no pod is created
1h0m20s: spec.parallelism: 0 pods are active, 2 are desired: creating 2
1h0m51s: spec.parallelism: 0 pods are active, 2 are desired: creating 2
1h0m51s: tracking finalizers: 2 succeeded and 0 failed pods are counted: the totals are 4 succeeded and 0 failed
1h1m22s: spec.completions: 6 successes of 6 required, and no pod is active, so the Job has succeeded
1h1m22s: tracking finalizers: 2 succeeded and 0 failed pods are counted: the totals are 6 succeeded and 0 failed
