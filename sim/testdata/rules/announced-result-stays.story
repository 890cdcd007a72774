# Once a Job has FailureTarget or SuccessCriteriaMet, its outcome cannot change.
#
# Each sync first checks whether the Job already has SuccessCriteriaMet or
# FailureTarget, in that order. Only if it has neither does the controller check
# backoffLimit, then the deadline, and finally whether the Job has succeeded
# (syncJob). Editing a Job while its last pods terminate therefore does not affect
# its outcome.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run:
    attempts:
    - {attempts: 1, run: fail after 5s}
    - {attempts: 2-, run: {do: hang, onTerm: {after: 20s}}}
----

# This Job has two pods and a backoffLimit of 0. The first pod fails at 5s, and
# the second pod takes 20s to stop.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: doomed}
spec:
  backoffLimit: 0
  completions: 2
  parallelism: 2
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/doomed created

run 10s
----
10s: now

# The Job got FailureTarget at 6s. Now a user raises backoffLimit to 6, and adds a
# deadline that passes at 15s. The Job still fails, and the reason is still
# BackoffLimitExceeded.

edit job/doomed
spec: {backoffLimit: 6, activeDeadlineSeconds: 15}
----
job.batch/doomed edited

run events
----
27s: BackoffLimitExceeded job/doomed: Job has reached the specified backoff limit
27s: now

show job/doomed spec.backoffLimit status.conditions
----
spec.backoffLimit: 6
status.conditions:
  - lastProbeTime: "2026-01-01T00:00:06Z"
    lastTransitionTime: "2026-01-01T00:00:06Z"
    message: Job has reached the specified backoff limit
    reason: BackoffLimitExceeded
    status: "True"
    type: FailureTarget
  - lastProbeTime: "2026-01-01T00:00:27Z"
    lastTransitionTime: "2026-01-01T00:00:27Z"
    message: Job has reached the specified backoff limit
    reason: BackoffLimitExceeded
    status: "True"
    type: Failed

why job/doomed
----
0s: spec.parallelism: 0 pods are active, 2 are desired: creating 2
6s: spec.backoffLimit: 1 pod has failed, more than the limit of 0
6s: FailureTarget: the Job fails: deleting 1 active pod
6s: tracking finalizers: 0 succeeded and 2 failed pods are counted: the totals are 0 succeeded and 2 failed
6s: FailureTarget: the Job will fail after 1 terminating pod has ended

# Edits cannot change the outcome of a Job with SuccessCriteriaMet either.

cluster

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run:
    attempts:
    - {attempts: 1, run: {do: hang, onTerm: {after: 25s}}}
    - {attempts: 2-, run: succeed after 5s}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: blessed}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/blessed created

# The first pod is deleted, which counts as a failure, and takes 25s to stop. The
# second pod succeeds at 15s.

run 0s
----
0s: now

kubectl delete pod -l job-name=blessed
----
pod "blessed-2c7s2" deleted from default namespace

run 20s
----
20s: now

kubectl get jobs,pods
----
----
NAME                STATUS               COMPLETIONS   DURATION   AGE
job.batch/blessed   SuccessCriteriaMet   1/1           20s        20s

NAME                READY   STATUS        RESTARTS   AGE
pod/blessed-2c7s2   1/1     Terminating   0          20s
pod/blessed-62m9s   0/1     Completed     0          10s
----
----

# The Job already exceeds this new backoffLimit and this new deadline, but it
# still completes.
edit job/blessed
spec: {backoffLimit: 0, activeDeadlineSeconds: 1}
----
job.batch/blessed edited

run events
----
26s: Completed job/blessed: Job completed
26s: now

kubectl get jobs,pods
----
----
NAME                STATUS     COMPLETIONS   DURATION   AGE
job.batch/blessed   Complete   1/1           26s        26s

NAME                READY   STATUS      RESTARTS   AGE
pod/blessed-62m9s   0/1     Completed   0          16s
----
----

why job/blessed
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
1s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
1s: tracking finalizers: pod blessed-2c7s2 counts as failed: the totals are 0 succeeded and 1 failed
10s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
16s: spec.completions: 1 success of 1 required, and no pod is active, so the Job has succeeded
16s: tracking finalizers: pod blessed-62m9s counts as succeeded: the totals are 1 succeeded and 1 failed
16s: SuccessCriteriaMet: the Job will complete after 1 terminating pod has ended
