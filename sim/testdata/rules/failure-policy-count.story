# The action Count exempts a failure from the later rules of a podFailurePolicy.
#
# The first matching rule applies, and Count handles the failure as if there were
# no policy. Here exit code 137, which an OOM kill produces, is retried up to
# backoffLimit. Any other non-zero exit code fails the Job immediately. The first
# two pods exit with 137, and the third exits with 2.

do
apiVersion: jobsim.dev/v1alpha1
kind: Workload
rules:
- run: {sequence: [exit 137 after 1s, exit 137 after 1s, exit 2 after 1s]}
----

apply
apiVersion: batch/v1
kind: Job
metadata: {name: careful}
spec:
  backoffLimit: 6
  podFailurePolicy:
    rules:
    - action: Count
      onExitCodes: {operator: In, values: [137]}
    - action: FailJob
      onExitCodes: {operator: NotIn, values: [0]}
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/careful created

until done
----
33s: now

pods job/careful
----
careful-c9hx9: created at 0s, Error
careful-hjlwv: created at 11s, Error
careful-ts5zj: created at 32s, Error

why job/careful
----
0s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
1s: pod failure back-off: 1 consecutive failure: the next pod is created 10s after the last failure
1s: tracking finalizers: pod careful-c9hx9 counts as failed: the totals are 0 succeeded and 1 failed
11s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
12s: pod failure back-off: 2 consecutive failures: the next pod is created 20s after the last failure
12s: tracking finalizers: pod careful-hjlwv counts as failed: the totals are 0 succeeded and 2 failed
32s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
33s: spec.podFailurePolicy: Container main for pod default/careful-ts5zj failed with exit code 2 matching FailJob rule at index 1
33s: tracking finalizers: pod careful-ts5zj counts as failed: the totals are 0 succeeded and 3 failed

# Without the Count rule, the first exit code 137 fails the Job.

apply
apiVersion: batch/v1
kind: Job
metadata: {name: strict}
spec:
  backoffLimit: 6
  podFailurePolicy:
    rules:
    - action: FailJob
      onExitCodes: {operator: NotIn, values: [0]}
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: busybox:1.36}]
----
job.batch/strict created

until done
----
34s: now

why job/strict
----
33s: spec.parallelism: 0 pods are active, 1 is desired: creating 1
34s: spec.podFailurePolicy: Container main for pod default/strict-7gkjd failed with exit code 137 matching FailJob rule at index 0
34s: tracking finalizers: pod strict-7gkjd counts as failed: the totals are 0 succeeded and 1 failed
